import { findFreePort, HOST, startEtcd } from './etcd-process.ts';
import type { PrivateEtcd } from './temporary-etcd.ts';

const UNREACHABLE_PROXY = `http://${HOST}:1`;

/** Returns a private etcd that runs the binary `program` as a child process. */
export function createPrivateEtcd(program: string): PrivateEtcd {
  return createChildEtcd(program, {}, {});
}

/**
 * Returns a private etcd for the data of a surviving member, which removes the other members from the membership. Until
 * then, etcd dials those members, and a member that has come back would mistake this etcd for the survivor. To prevent
 * that, etcd dials through `proxy`, an address on which nothing listens. Loopback addresses bypass the proxy, so for a
 * local cluster the caller must first stop the other members.
 */
export function createSurvivorEtcd(
  program: string,
  { minor, maxLearners }: { readonly minor: number; readonly maxLearners: number },
  proxy: string = UNREACHABLE_PROXY,
): PrivateEtcd {
  const flags = {
    // etcd validates all membership changes again. With a different limit, it would accept a rejected change or exit.
    ...(minor >= 6 ? { 'max-learners': maxLearners } : {}),
    'force-new-cluster': true,
    // The only voter elects itself after one to two election timeouts.
    'heartbeat-interval': 10,
    'election-timeout': 100,
    // At shutdown, etcd logs an error for each listener that it closes.
    'log-level': 'panic',
  };
  return createChildEtcd(program, flags, { HTTP_PROXY: proxy, HTTPS_PROXY: proxy });
}

function createChildEtcd(
  program: string,
  extraFlags: Readonly<Record<string, boolean | number | string>>,
  environment: Readonly<Record<string, string>>,
): PrivateEtcd {
  return {
    run: async (dataDirectory, signal) => {
      signal.throwIfAborted();
      const [metricsUrl = '', peerUrl = ''] = (await Promise.all([findFreePort(), findFreePort()])).map(
        (port) => `http://${HOST}:${port}`,
      );
      const flags = {
        'listen-metrics-urls': metricsUrl,
        'listen-peer-urls': peerUrl,
        // Use a Unix socket in the data directory, because no other process needs to connect.
        'listen-client-urls': 'unix://client:1',
        'advertise-client-urls': 'unix://client:1',
        // The WAL is applied once and is never replicated, so raft snapshots are unnecessary.
        'snapshot-count': 1_000_000_000,
        // Disable the quota, so that all data fits.
        'quota-backend-bytes': -1,
        ...extraFlags,
      };
      return { metricsUrl, peerUrl, ...startEtcd(program, dataDirectory, flags, signal, environment) };
    },
  };
}
