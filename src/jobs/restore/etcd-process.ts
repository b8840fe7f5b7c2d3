/** Runs a temporary etcd as a child process. It does not fsync, so use it only on data that can be rebuilt. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';

export const HOST = '127.0.0.1';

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
