import { freePort, HOST, startEtcd } from './etcd-process.ts';
import type { PrivateEtcd } from './private-etcd.ts';

const NOBODY = `http://${HOST}:1`;

/** A private etcd as a child process on this machine; `program` is its binary. */
export function spawnedEtcd(program: string): PrivateEtcd {
  return spawned(program, {}, {});
}

/**
 * The same for the data of a member whose cluster is lost: it leaves the other members out. Until it has done so it dials
 * them, and one that came back would take it for the member that it is made of; so it is told to dial by way of `proxy`,
 * where nobody listens. (Loopback addresses it dials all the same: there whoever starts it has stopped the others.)
 */
export function loneEtcd(
  program: string,
  { minor, maxLearners }: { readonly minor: number; readonly maxLearners: number },
  proxy: string = NOBODY,
): PrivateEtcd {
  const flags = {
    // It judges again whatever changed the membership: under another limit it takes what was refused, or ends.
    ...(minor >= 6 ? { 'max-learners': maxLearners } : {}),
    'force-new-cluster': true,
    // Whatever the member held fits in here, too.
    'quota-backend-bytes': -1,
    // It tells of each of its closed ports as of an error when it is stopped.
    'log-level': 'panic',
  };
  return spawned(program, flags, { HTTP_PROXY: proxy, HTTPS_PROXY: proxy });
}

function spawned(
  program: string,
  more: Readonly<Record<string, boolean | number | string>>,
  environment: Readonly<Record<string, string>>,
): PrivateEtcd {
  return {
    run: async (dataDirectory, signal) => {
      signal.throwIfAborted();
      const metricsUrl = `http://${HOST}:${await freePort()}`;
      const flags = {
        'listen-metrics-urls': metricsUrl,
        // Sockets in its own folder: nobody else has to find them.
        'listen-client-urls': 'unix://client:1',
        'advertise-client-urls': 'unix://client:1',
        'listen-peer-urls': 'unix://m0:1',
        // Its log is applied once, and never sent to anybody.
        'snapshot-count': 1_000_000_000,
        ...more,
      };
      return { metricsUrl, ...startEtcd(program, dataDirectory, flags, signal, environment) };
    },
  };
}
