/** Runs a temporary etcd as a child process. It does not fsync, so use it only on data that can be rebuilt. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { createHttpClient, type HttpClient } from '../../runtime/http-client.ts';

/**
 * An isolated etcd in the target version of the data, which only this process connects to. Its data lists two voters,
 * one of which does not exist. Without a quorum, etcd applies the entries in its WAL and cannot do anything else, such
 * as expire a lease.
 */
export type PrivateEtcd = {
  /** Starts etcd on `dataDirectory`. No client port is needed. */
  run(dataDirectory: string, signal: AbortSignal): Promise<RunningPrivateEtcd>;
};

/** The base URLs of the metrics and the peer listener, which use plain HTTP on a loopback address. */
type PrivateEtcdUrls = { readonly metricsUrl: string; readonly peerUrl: string };

type RunningPrivateEtcd = PrivateEtcdUrls & EtcdProcess;

/** Starts etcd, runs `use`, and stops etcd. Rejects as soon as etcd exits unexpectedly. */
export async function withPrivateEtcd<T>(
  etcd: PrivateEtcd,
  dataDirectory: string,
  use: (http: HttpClient, urls: PrivateEtcdUrls, signal: AbortSignal) => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const running = await etcd.run(dataDirectory, signal);
  const http = createHttpClient();
  const scope = new AbortController();
  try {
    const combined = AbortSignal.any([signal, scope.signal]);
    return await Promise.race([use(http, running, combined), running.failed]);
  } finally {
    scope.abort();
    await running.stop();
    await http.close();
  }
}

export const HOST = '127.0.0.1';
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

class EtcdExitedError extends Error {
  readonly code = 'DATA_UNUSABLE';
}

export type EtcdProcess = {
  /** Rejects if the process exits before `stop` is called. Never resolves. */
  readonly failed: Promise<never>;
  /** Stops the process, and resolves when it has exited. */
  stop(): Promise<void>;
};

/** Starts `program` on a complete data directory. The child is killed when `signal` fires or this process exits. */
export function startEtcd(
  program: string,
  dataDirectory: string,
  flags: Readonly<Record<string, string | number | boolean>>,
  signal: AbortSignal,
  environment: Readonly<Record<string, string>> = {},
): EtcdProcess {
  const allFlags = {
    name: 'm0',
    'data-dir': dataDirectory,
    'unsafe-no-fsync': true,
    'log-level': 'error',
    ...flags,
  };
  const child = spawn(
    program,
    Object.entries(allFlags).map(([name, value]) => `--${name}=${value}`),
    // Do not pass on the environment, because etcd reads ETCD_* variables as flags.
    {
      cwd: dataDirectory,
      env: { PATH: process.env['PATH'], ...environment },
      stdio: ['ignore', 'ignore', 'inherit'],
    },
  );

  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  signal.addEventListener('abort', kill, { once: true });
  const closed = once(child, 'close').finally(() => {
    process.off('exit', kill);
    signal.removeEventListener('abort', kill);
  });
  // `stop` reports this error.
  closed.catch(() => undefined);

  let isStopped = false;
  const { promise: failed, reject } = Promise.withResolvers<never>();
  failed.catch(() => undefined);
  child.once('close', (code, killedBy) => {
    if (!isStopped) {
      reject(
        new EtcdExitedError(
          `etcd exited unexpectedly while running on the data being restored (${killedBy ?? `exit code ${code}`}); check the etcd log for the cause`,
        ),
      );
    }
  });

  return {
    failed,
    stop: async () => {
      isStopped = true;
      child.kill();
      await closed;
    },
  };
}

/**
 * Returns a port that is currently free. etcd cannot be given port 0, because it does not reveal the port that it gets.
 */
export async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, HOST);
  await once(server, 'listening');
  const address = server.address();
  server.close();
  await once(server, 'close');
  return typeof address === 'object' && address !== null ? address.port : 0;
}
