/**
 * Reads the settings of an end-to-end run from the environment: KUBECONFIG, a command that loads images, and a few
 * options.
 */
import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';

/** `auth` is TLS plus etcd authentication. */
export const SECURITY_MODES = ['plain', 'tls', 'auth'] as const;

export type SecurityMode = (typeof SECURITY_MODES)[number];

export type E2eSettings = {
  /** A `kubectl` that matches the cluster's version. */
  readonly kubectl: string;
  /** Called as `… NAME:TAG DIRECTORY --entrypoint JSON --user UID`. If undefined, the nodes pull all images. */
  readonly loadImage: readonly string[] | undefined;
  /** An image that the nodes have or can pull. If undefined, the image is built here and loaded into the nodes. */
  readonly image: string | undefined;
  /** The repository for an image that is built here, without a tag. */
  readonly repository: string;
  /** Whether the nodes pull the etcd images from their registry, even though `loadImage` is set. */
  readonly nodesPullEtcd: boolean;
  /**
   * `in-cluster` installs the operator from its manifest. `host` runs a local process for each test, which needs a
   * route to the Pods.
   */
  readonly operator: 'in-cluster' | 'host';
  /** Called as `… NODE stop|start|cut|heal`. If undefined, no test stops or partitions a node. */
  readonly nodectl: readonly string[] | undefined;
  /** A command that restarts the API server and then exits. If undefined, no test restarts the API server. */
  readonly restartApi: readonly string[] | undefined;
  /**
   * The API server's audit log, written with `scripts/rbac/audit-policy.yaml`. If undefined, RBAC permissions are not
   * checked.
   */
  readonly auditLog: string | undefined;
  /** Leaves the CustomResourceDefinitions unchanged, for a shared cluster that uses another version of them. */
  readonly keepDefinitions: boolean;
  /** How many test files run in parallel. */
  readonly filesAtOnce: number;
  /** The security mode of clusters, unless a test sets its own. */
  readonly security: SecurityMode;
  /** Skips the cleanup of the cluster at the end of the run. */
  readonly keep: boolean;
  /** Where failed tests save their diagnostics. Defaults to a new temporary directory. */
  readonly artefacts: string | undefined;
};

/** Two cores can run two clusters at a time. */
const FILES_AT_ONCE_DEFAULT = 2;

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the settings in `environment`, or one sentence for each invalid setting. */
export function readSettings(
  environment: Environment,
  hasManifest: boolean,
): E2eSettings | { readonly problems: readonly string[] } {
  const text = (name: string): string | undefined => environment[`QUORATE_E2E_${name}`] || undefined;
  const loadImage = commandOf(text('LOAD_IMAGE'));
  const image = text('IMAGE');
  const operator = text('OPERATOR') ?? (hasManifest ? 'in-cluster' : 'host');
  const artefacts = text('ARTEFACTS');
  const auditLog = text('AUDIT_LOG');
  const filesAtOnce = Number(text('FILES_AT_ONCE') ?? FILES_AT_ONCE_DEFAULT);
  const security = SECURITY_MODES.find((mode) => mode === (text('SECURITY') ?? 'plain'));
  const problems = [
    ...kubeconfigProblems(environment['KUBECONFIG']),
    ...(loadImage === undefined && image === undefined
      ? [
          'QUORATE_E2E_LOAD_IMAGE is not set: set it to a command that loads an image into every node, such as scripts/e2e/load-into-kind, or set QUORATE_E2E_IMAGE to an image that the nodes can pull',
        ]
      : []),
    ...(operator === 'in-cluster' && !hasManifest
      ? ['QUORATE_E2E_OPERATOR is in-cluster, but there is no manifests/install.yaml: run `make manifests`']
      : []),
    ...(operator === 'in-cluster' || operator === 'host'
      ? []
      : [`QUORATE_E2E_OPERATOR is "${operator}"; it must be in-cluster or host`]),
    ...optionProblems({ filesAtOnce, security }, text),
    ...pathProblems({ QUORATE_E2E_ARTEFACTS: artefacts, QUORATE_E2E_AUDIT_LOG: auditLog }),
  ];
  if (problems.length > 0 || security === undefined || (operator !== 'in-cluster' && operator !== 'host')) {
    return { problems };
  }
  return {
    kubectl: text('KUBECTL') ?? 'kubectl',
    loadImage,
    image,
    repository: text('IMAGE_REPOSITORY') ?? 'quorate',
    nodesPullEtcd: text('PULL_ETCD') === '1',
    operator,
    nodectl: commandOf(text('NODECTL')),
    restartApi: commandOf(text('API_RESTART')),
    auditLog,
    keepDefinitions: text('KEEP_CRDS') === '1',
    filesAtOnce,
    security,
    keep: text('KEEP') === '1',
    artefacts,
  };
}

/** Requires an explicit KUBECONFIG, so that tests never run in whichever cluster kubectl happens to point to. */
function kubeconfigProblems(kubeconfig: string | undefined): readonly string[] {
  if (kubeconfig === undefined || kubeconfig === '') {
    return ['KUBECONFIG is not set: set it to the kubeconfig of a cluster that the tests can use'];
  }
  return kubeconfig.split(':').some((path) => existsSync(path))
    ? []
    : [`KUBECONFIG names no file that exists: ${kubeconfig}`];
}

function pathProblems(paths: Environment): readonly string[] {
  return Object.entries(paths).flatMap(([name, path]) =>
    path === undefined || isAbsolute(path) ? [] : [`${name} is "${path}"; it must be an absolute path`],
  );
}

/** Splits a program and its arguments at whitespace. No shell is involved, so quoting is not supported. */
function commandOf(text: string | undefined): readonly string[] | undefined {
  const words = text?.split(/\s+/).filter((word) => word !== '') ?? [];
  return words.length === 0 ? undefined : words;
}

function optionProblems(
  { filesAtOnce, security }: { readonly filesAtOnce: number; readonly security: SecurityMode | undefined },
  text: (name: string) => string | undefined,
): readonly string[] {
  return [
    ...(Number.isInteger(filesAtOnce) && filesAtOnce >= 1
      ? []
      : [`QUORATE_E2E_FILES_AT_ONCE is "${text('FILES_AT_ONCE')}"; it must be a whole number of at least 1`]),
    ...(security === undefined
      ? [`QUORATE_E2E_SECURITY is "${text('SECURITY')}"; it must be ${SECURITY_MODES.join(', ')}`]
      : []),
  ];
}
