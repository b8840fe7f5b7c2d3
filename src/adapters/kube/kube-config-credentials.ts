import { unlessAborted } from '../../runtime/abort-signals.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { ApiCredentials, Credentials } from './api-credentials.ts';
import type { KubeConfigSource } from './kube-config-files.ts';

type CredentialsFound =
  | { readonly kind: 'found'; readonly credentials: ApiCredentials }
  /** The kubeconfig is missing or cannot be used. `why` says what failed and what to do. */
  | { readonly kind: 'unusable'; readonly why: string };

/**
 * Finds the API server and the credentials. @kubernetes/client-node is loaded on demand, because it takes a second to
 * load if it is not bundled.
 */
export async function findCredentials(
  source: KubeConfigSource,
  nowMs: () => number,
): Promise<CredentialsFound> {
  const { loadContext, UnusableKubeConfigError } = await import('./kube-config-files.ts');
  const { credentialsReader } = await import('./kube-config-users.ts');
  try {
    const { name, namespace, cluster } = loadContext(source);
    // If the current context changes later, the credentials of another cluster must not be sent to this server.
    const load = () => credentialsReader({ ...source, context: name });
    const read = cacheCredentials({ load, readCredentials: (reader) => reader(), nowMs });
    return {
      kind: 'found',
      credentials: { server: cluster.server, proxy: cluster.proxyUrl, namespace, read },
    };
  } catch (error) {
    const prefix = error instanceof UnusableKubeConfigError ? '' : 'failed to load the kubeconfig: ';
    return { kind: 'unusable', why: `${prefix}${errorText(error)}` };
  }
}

type CacheOptions<Config> = {
  /** Loads the configuration, bypassing any cache. */
  readonly load: () => Config;
  /** Returns the credentials of this configuration. This may read files and run plugins, so it can be slow. */
  readonly readCredentials: (config: Config) => Promise<Credentials>;
  readonly nowMs: () => number;
};

/**
 * Credentials are cached so that files and plugins are not read for every call. The kubelet renews tokens long before
 * they expire.
 */
const CACHE_MS = 10_000;
/** The configuration is reloaded at most once in this time, even if many calls are rejected at once. */
const RELOAD_INTERVAL_MS = 2_000;
/** A plugin may wait for a person or a remote server. After this time, it is considered stuck. */
const READ_MS_MAX = 60_000;

/** Returns a function that reads credentials through a cache. Concurrent callers share one read. */
export function cacheCredentials<Config>(options: CacheOptions<Config>): ApiCredentials['read'] {
  const { load, readCredentials, nowMs } = options;
  let config: Config | undefined;
  let loadedAtMs = Number.NEGATIVE_INFINITY;
  let latest: Reading | undefined;

  const start = (): Reading => {
    const reading: Reading = { credentials: read(), untilMs: nowMs() + READ_MS_MAX };
    reading.credentials.then(
      () => {
        reading.untilMs = nowMs() + CACHE_MS;
      },
      () => {
        // The next caller tries again.
        reading.untilMs = Number.NEGATIVE_INFINITY;
      },
    );
    return reading;
  };

  const read = async (): Promise<Credentials> => {
    if (config === undefined) {
      config = load();
      loadedAtMs = nowMs();
    }
    return readCredentials(config);
  };

  return (after, signal) => {
    if (after === 'refusal' && nowMs() - loadedAtMs >= RELOAD_INTERVAL_MS) {
      config = undefined;
      latest = undefined;
    }
    if (latest === undefined || nowMs() >= latest.untilMs) {
      latest = start();
    }
    // A hanging plugin keeps running after `signal` fires, and the next caller waits for the same run.
    return unlessAborted(latest.credentials, signal);
  };
}

type Reading = { readonly credentials: Promise<Credentials>; untilMs: number };
