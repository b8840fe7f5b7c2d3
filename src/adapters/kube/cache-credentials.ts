import { unlessAborted } from '../../runtime/abort-signals.ts';
import type { ApiCredentials, Credentials } from './api-credentials.ts';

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
