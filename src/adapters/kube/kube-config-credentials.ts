import { existsSync } from 'node:fs';
import { delimiter } from 'node:path';
import type { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import { errorText } from '../../runtime/error-text.ts';
import type { ApiCredentials, Credentials, TlsIdentity } from './api-credentials.ts';
import { cacheCredentials } from './cache-credentials.ts';

/** Where to load the kubeconfig from. */
type KubeConfigSource =
  /**
   * The first that exists of `KUBECONFIG`, `~/.kube/config` and the Pod's ServiceAccount. `context` defaults to the
   * current context.
   */
  | { readonly kind: 'usual'; readonly context?: string }
  | { readonly kind: 'file'; readonly path: string; readonly context?: string }
  /** The ServiceAccount of the Pod whose file system is at `root`. `root` is empty for this process's own Pod. */
  | { readonly kind: 'service-account'; readonly root: string };

type CredentialsFound =
  | { readonly kind: 'found'; readonly credentials: ApiCredentials }
  /** The kubeconfig is missing or cannot be used. `why` says what failed and what to do. */
  | { readonly kind: 'unusable'; readonly why: string };

/**
 * Finds the API server and the credentials with @kubernetes/client-node: certificates, tokens, rotating token files and
 * exec plugins. Only one file of the library is loaded, on demand. In a bundle without the unused parts (proxies,
 * OpenID, the generated client), it costs 4 MB and 10 ms; with them, 18 MB. The entire library, unbundled, costs 130 MB
 * and one second.
 */
export async function findCredentials(
  source: KubeConfigSource,
  nowMs: () => number,
): Promise<CredentialsFound> {
  try {
    const { KubeConfig } = await import('@kubernetes/client-node/dist/config.js');
    const load = (): KubeConfig => loadFrom(source, () => new KubeConfig());
    const config = load();
    const unusable = whyUnusable(config);
    if (unusable !== undefined) {
      return { kind: 'unusable', why: unusable };
    }
    return {
      kind: 'found',
      credentials: {
        server: config.getCurrentCluster()?.server ?? '',
        namespace: config.getContextObject(config.getCurrentContext())?.namespace,
        read: cacheCredentials({ load, readCredentials, nowMs }),
      },
    };
  } catch (error) {
    return { kind: 'unusable', why: `failed to load the kubeconfig: ${errorText(error)}` };
  }
}

function loadFrom(source: KubeConfigSource, create: () => KubeConfig): KubeConfig {
  const config = create();
  switch (source.kind) {
    case 'usual':
      loadDefault(config, create);
      break;
    case 'file':
      config.loadFromFile(source.path);
      break;
    case 'service-account':
      config.loadFromCluster(source.root);
      break;
  }
  if ('context' in source && source.context !== undefined) {
    config.setCurrentContext(source.context);
  }
  return config;
}

/**
 * Merges the files in `KUBECONFIG` as kubectl does: the first value wins, and missing files are skipped. The library
 * would use the current context of the last file, so the plugin could act on a different cluster than kubectl.
 */
function loadDefault(config: KubeConfig, create: () => KubeConfig): void {
  const paths = (process.env['KUBECONFIG'] ?? '').split(delimiter).filter((path) => existsSync(path));
  if (paths.length === 0) {
    config.loadFromDefault();
    return;
  }
  const files = paths.map((path) => {
    const file = create();
    file.loadFromFile(path);
    return file;
  });
  // The library looks up entries by name and returns the first match.
  config.loadFromOptions({
    clusters: files.flatMap(({ clusters }) => clusters),
    contexts: files.flatMap(({ contexts }) => contexts),
    users: files.flatMap(({ users }) => users),
    currentContext: files.find(({ currentContext }) => currentContext)?.currentContext ?? '',
  });
}

/** The server that the library assumes if it finds no kubeconfig (2.0.1, `loadFromDefault`). */
const GUESSED_SERVER = 'http://localhost:8080';

function whyUnusable(config: KubeConfig): string | undefined {
  const cluster = config.getCurrentCluster();
  if (cluster === null) {
    const context = config.getCurrentContext();
    if (config.getContexts().length > 0 && config.getContextObject(context) === null) {
      const names = config.getContexts().map(({ name }) => name);
      return `the kubeconfig has no context "${context}"; available contexts: ${names.join(', ')}`;
    }
    return `the current kubeconfig context "${context}" has no cluster; select a context with kubectl config use-context`;
  }
  if (cluster.server === GUESSED_SERVER && cluster.name === 'cluster') {
    return 'there is no kubeconfig: KUBECONFIG is not set, ~/.kube/config does not exist, and the process is not running in a Pod';
  }
  return cluster.proxyUrl === undefined
    ? undefined
    : 'the kubeconfig specifies a proxy (proxy-url), which is not supported; use a direct connection';
}

/** Returns the credentials of this configuration. This reads files, and runs the exec plugin if there is one. */
async function readCredentials(config: KubeConfig): Promise<Credentials> {
  const options: HttpsOptions = {};
  await config.applyToHTTPSOptions(options);
  const tls: TlsIdentity = {
    ...pem('ca', options.ca),
    ...pem('cert', options.cert),
    ...pem('key', options.key),
    ...(options.servername === undefined ? {} : { servername: options.servername }),
    ...(options.rejectUnauthorized === undefined ? {} : { rejectUnauthorized: options.rejectUnauthorized }),
  };
  const password =
    typeof options.auth === 'string'
      ? { authorization: `Basic ${Buffer.from(options.auth).toString('base64')}` }
      : {};
  return { headers: { ...password, ...headersOf(options.headers) }, tls };
}

type HttpsOptions = Parameters<KubeConfig['applyToHTTPSOptions']>[0];

function pem(field: 'ca' | 'cert' | 'key', value: unknown): TlsIdentity {
  if (Buffer.isBuffer(value)) {
    return { [field]: value.toString('utf8') };
  }
  return typeof value === 'string' ? { [field]: value } : {};
}

/** Normalizes the headers. A token file may end with a newline, which a header must not contain. */
function headersOf(headers: unknown): Readonly<Record<string, string>> {
  const pairs = typeof headers === 'object' && headers !== null ? Object.entries(headers) : [];
  return Object.fromEntries(
    pairs.flatMap(([name, value]) => (typeof value === 'string' ? [[name.toLowerCase(), value.trim()]] : [])),
  );
}
