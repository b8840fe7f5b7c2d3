import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { request } from 'undici';

/** A `quorate operator` process that runs from the bundle with the arguments of its Deployment. */
export type OperatorProcess = AsyncDisposable & {
  readonly pid: number;
  /** Returns the body of `/metrics`. */
  metrics(): Promise<string>;
  /** Sends SIGTERM and waits until the process has exited. */
  stop(): Promise<void>;
};

export type OperatorProcessOptions = {
  /** An empty directory. */
  readonly folder: string;
  readonly server: { readonly url: string; readonly ca: string; readonly token: string };
  /** The address of the metrics endpoint, such as `127.141.7.10:8080`. */
  readonly metricsAddress: string;
  readonly program: string;
  /** Node flags. */
  readonly flags: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
};

const SCRAPE_MS_MAX = 30_000;
/** The grace period between SIGTERM and SIGKILL. Writing a profile can take a while. */
const STOP_MS_MAX = 20_000;

export function startOperatorProcess(options: OperatorProcessOptions): OperatorProcess {
  const child = spawn(
    process.execPath,
    [...options.flags, options.program, 'operator', ...argumentsOf(options)],
    {
      env: { PATH: process.env['PATH'], ...options.environment },
      stdio: ['ignore', 'ignore', 'inherit'],
      cwd: options.folder,
    },
  );
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  child.once('exit', () => process.off('exit', kill));
  return {
    pid: child.pid ?? 0,
    metrics: async () => {
      const signal = AbortSignal.timeout(SCRAPE_MS_MAX);
      // Use a new connection each time, because the server may close a kept-alive connection just as it is reused.
      const response = await request(`http://${options.metricsAddress}/metrics`, { signal, reset: true });
      return response.body.text();
    },
    stop: () => stopProcess(child, 'SIGTERM'),
    [Symbol.asyncDispose]: () => stopProcess(child, 'SIGKILL'),
  };
}

/** Writes a kubeconfig, and returns the arguments from `manifests/install.yaml` with local paths and addresses. */
function argumentsOf({ folder, server, metricsAddress }: OperatorProcessOptions): readonly string[] {
  const kubeconfig = join(folder, 'kubeconfig');
  const ca = Buffer.from(server.ca).toString('base64');
  const config = {
    'current-context': 'here',
    contexts: [{ name: 'here', context: { cluster: 'c', user: 'u' } }],
    clusters: [{ name: 'c', cluster: { server: server.url, 'certificate-authority-data': ca } }],
    users: [{ name: 'u', user: { token: server.token } }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config), { mode: 0o600 });
  return [
    `--kubeconfig=${kubeconfig}`,
    '--agent-image=quorate:bench',
    '--workers=8',
    '--log-level=info',
    `--metrics-bind-address=${metricsAddress}`,
    '--health-probe-bind-address=0',
  ];
}

async function stopProcess(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) {
    return;
  }
  const ended = once(child, 'exit');
  child.kill(signal);
  const timer = setTimeout(() => child.kill('SIGKILL'), STOP_MS_MAX);
  await ended.finally(() => clearTimeout(timer));
}
