/** Programs that are built from their Go modules, each at one version. */

export type GoTool = {
  /** Of the program. */
  readonly name: string;
  /** Package of its main function. */
  readonly package: string;
  readonly version: string;
  /** Of its build. */
  readonly tags?: string;
};

/** A program whose Go module lies in this repository. */
export type OwnGoTool = {
  /** Of the program: the last part of its module's path. */
  readonly name: string;
  /** From the root of the repository. */
  readonly folder: string;
};

/** Renders the chart, of which install.yaml is made. */
export const HELM: GoTool = { name: 'helm', package: 'helm.sh/helm/v4/cmd/helm', version: 'v4.3.1' };

/** Compares objects with the schemas of the Kubernetes API. */
export const KUBECONFORM: GoTool = {
  name: 'kubeconform',
  package: 'github.com/yannh/kubeconform/cmd/kubeconform',
  version: 'v0.8.0',
};

/** Looks for what is allowed and yet unwise. */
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

/** Tries alerts on series. It needs nothing of what finds targets in a dozen clouds. */
export const PROMTOOL: GoTool = {
  name: 'promtool',
  package: 'github.com/prometheus/prometheus/cmd/promtool',
  version: PROMETHEUS_VERSION,
  tags: 'remove_all_sd',
};

/** Watches clusters on a real Kubernetes, and finds targets nowhere else. Its module lacks the web pages, not the API. */
export const PROMETHEUS: GoTool = {
  name: 'prometheus',
  package: 'github.com/prometheus/prometheus/cmd/prometheus',
  version: PROMETHEUS_VERSION,
  tags: 'remove_all_sd,enable_kubernetes_sd',
};

/** An S3 server over a folder, which honours checksums, multipart uploads and conditions. */
export const VERSITYGW: GoTool = {
  name: 'versitygw',
  package: 'github.com/versity/versitygw/cmd/versitygw',
  version: 'v1.8.0',
};

/** A server of Google Cloud Storage's protocol. */
export const FAKE_GCS: GoTool = {
  name: 'fake-gcs-server',
  package: 'github.com/fsouza/fake-gcs-server',
  version: 'v1.56.1',
};

/** Says whether what clients saw can have happened in one order; `check-history.ts` runs it. */
export const LINEARIZABILITY: OwnGoTool = {
  name: 'linearizability',
  folder: 'test/scenario/linearizability',
};
