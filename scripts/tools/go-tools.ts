/** The programs that are built from their Go modules, each at a pinned version. */

export type GoTool = {
  /** The name of the binary. */
  readonly name: string;
  /** The import path of the main package. */
  readonly package: string;
  readonly version: string;
  /** Go build tags. */
  readonly tags?: string;
};

/** A program at the root of a module that has `replace` directives, which `go install PACKAGE@VERSION` rejects. */
export type GoModuleTool = {
  /** The name of the binary, which is the last element of the module path. */
  readonly name: string;
  readonly module: string;
  readonly version: string;
  /** The value of GOTOOLCHAIN. Go downloads that release as a module. */
  readonly toolchain: string;
};

/** A program whose Go module is in this repository. */
export type OwnGoTool = {
  /** The name of the binary, which is the last element of the module path. */
  readonly name: string;
  /** Relative to the repository root. */
  readonly folder: string;
};

/** Renders the chart, from which install.yaml is generated. */
export const HELM: GoTool = { name: 'helm', package: 'helm.sh/helm/v4/cmd/helm', version: 'v4.3.1' };

/** The previous major version of Helm, which applies objects and waits for them differently. */
export const HELM_3: GoTool = { name: 'helm', package: 'helm.sh/helm/v3/cmd/helm', version: 'v3.22.1' };

/** Validates objects against the Kubernetes API schemas. */
export const KUBECONFORM: GoTool = {
  name: 'kubeconform',
  package: 'github.com/yannh/kubeconform/cmd/kubeconform',
  version: 'v0.8.0',
};

/** Checks manifests against best practices. */
export const KUBE_SCORE: GoTool = {
  name: 'kube-score',
  package: 'github.com/zegl/kube-score/cmd/kube-score',
  version: 'v1.20.0',
};

/** Checks the GitHub workflows. */
export const ACTIONLINT: GoTool = {
  name: 'actionlint',
  package: 'github.com/rhysd/actionlint/cmd/actionlint',
  version: 'v1.7.12',
};

const PROMETHEUS_VERSION = 'v0.316.0';

/**
 * Tests alert rules against time series. Built without the service discovery for a dozen cloud providers, which it does
 * not need.
 */
export const PROMTOOL: GoTool = {
  name: 'promtool',
  package: 'github.com/prometheus/prometheus/cmd/promtool',
  version: PROMETHEUS_VERSION,
  tags: 'remove_all_sd',
};

/**
 * Monitors clusters on a real Kubernetes, with only Kubernetes service discovery. The module lacks the web UI, but has
 * the API.
 */
export const PROMETHEUS: GoTool = {
  name: 'prometheus',
  package: 'github.com/prometheus/prometheus/cmd/prometheus',
  version: PROMETHEUS_VERSION,
  tags: 'remove_all_sd,enable_kubernetes_sd',
};

/** An S3 server that is backed by a directory, and supports checksums, multipart uploads and conditional writes. */
export const VERSITYGW: GoTool = {
  name: 'versitygw',
  package: 'github.com/versity/versitygw/cmd/versitygw',
  version: 'v1.8.0',
};

/** A Google Cloud Storage emulator. */
export const FAKE_GCS: GoTool = {
  name: 'fake-gcs-server',
  package: 'github.com/fsouza/fake-gcs-server',
  version: 'v1.56.1',
};

/** Checks whether a history of client operations is linearizable. `check-history.ts` runs it. */
export const LINEARIZABILITY: OwnGoTool = {
  name: 'linearizability',
  folder: 'test/scenario/linearizability',
};

/** The Go client of the recipes in the manual. */
export const GO_CLIENT: OwnGoTool = { name: 'go-client', folder: 'test/e2e/applications/go-client' };

export const COREDNS: OwnGoTool = { name: 'coredns', folder: 'test/e2e/applications/coredns' };

const FLUX_TOOLCHAIN = 'go1.27.3';

/** The Flux controller that installs, upgrades and rolls back HelmReleases. */
export const FLUX_HELM_CONTROLLER: GoModuleTool = {
  name: 'helm-controller',
  module: 'github.com/fluxcd/helm-controller',
  version: 'v1.7.3',
  toolchain: FLUX_TOOLCHAIN,
};

/** The Flux controller that downloads charts from Helm repositories. */
export const FLUX_SOURCE_CONTROLLER: GoModuleTool = {
  name: 'source-controller',
  module: 'github.com/fluxcd/source-controller',
  version: 'v1.10.3',
  toolchain: FLUX_TOOLCHAIN,
};

/** Runs the controllers of cert-manager for CA and self-signed Issuers. Its go.mod pins the version. */
export const CERT_MANAGER: OwnGoTool = { name: 'cert-manager', folder: 'test/e2e/support/cert-manager' };
