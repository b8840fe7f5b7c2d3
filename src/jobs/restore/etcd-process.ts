/** An etcd of our own, as a child process on this machine, for data that can be made again. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';

export const HOST = '127.0.0.1';

class EtcdEndedError extends Error {
  readonly code = 'DATA_UNUSABLE';
}

type EtcdProcess = {
  /** Rejects should the process end before it is stopped; never resolves. */
  readonly failed: Promise<never>;
  /** Resolves once the process is gone. */
  stop(): Promise<void>;
};

/** Starts `program` on a finished data directory; it ends with `signal`, and with us. */
export function startEtcd(
  program: string,
  dataDirectory: string,
  flags: Readonly<Record<string, string | number | boolean>>,
  signal: AbortSignal,
  environment: Readonly<Record<string, string>> = {},
): EtcdProcess {
  const all = {
    name: 'm0',
    'data-dir': dataDirectory,
    'unsafe-no-fsync': true,
    'log-level': 'error',
    ...flags,
  };
  const child = spawn(
    program,
    Object.entries(all).map(([name, value]) => `--${name}=${value}`),
    // etcd reads ETCD_* variables as flags.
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
  // Told by whoever stops it.
  closed.catch(() => undefined);
  let isStopped = false;
  const { promise: failed, reject } = Promise.withResolvers<never>();
  failed.catch(() => undefined);
  child.once('close', (code, killedBy) => {
    if (!isStopped) {
      reject(
        new EtcdEndedError(
          `etcd has ended on this data (${killedBy ?? `exit code ${code}`}): its log says why`,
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

/** One that is free now: etcd takes no port 0 whose number anybody could learn. */
export async function freePort(): Promise<number> {
  const server = createServer().listen(0, HOST);
  await once(server, 'listening');
  const address = server.address();
  server.close();
  await once(server, 'close');
  return typeof address === 'object' && address !== null ? address.port : 0;
}
