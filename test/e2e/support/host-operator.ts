import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import type { OperatorControl } from './operator-control.ts';

export type HostOperatorOptions = {
  /** The path of the bundled program. */
  readonly program: string;
  readonly image: string;
  readonly namespaces: readonly string[];
  readonly logFile: string;
};

/** The operator only has to release its Lease and exit. If that takes longer, it is stuck. */
const STOP_MS_MAX = 20_000;

/** Runs an operator for a few namespaces as a local process, with the current KUBECONFIG. */
export function hostOperator(options: HostOperatorOptions): OperatorControl {
  let running: { readonly child: ChildProcess; readonly ended: Promise<void> } | undefined;
  let crash: string | undefined;
  const terminate = async (signal: NodeJS.Signals): Promise<void> => {
    const ending = running;
    running = undefined;
    if (ending !== undefined) {
      ending.child.kill(signal);
      const stuck = setTimeout(() => ending.child.kill('SIGKILL'), STOP_MS_MAX);
      await ending.ended.finally(() => clearTimeout(stuck));
    }
  };
  return {
    start: async (flags = []) => {
      if (running !== undefined) {
        return;
      }
      const child = launch(options, flags);
      const { promise: ended, resolve } = Promise.withResolvers<void>();
      const instance = { child, ended };
      child.once('error', (error) => {
        crash = `the process could not be started: ${error.message}`;
        resolve();
      });
      child.once('exit', (code, signal) => {
        if (running === instance) {
          running = undefined;
          crash = `the process exited unexpectedly with ${code ?? signal}`;
        }
        resolve();
      });
      running = instance;
    },
    moveOffNodes: async () => undefined,
    stop: () => terminate('SIGTERM'),
    kill: () => terminate('SIGKILL'),
    log: async () => readFileSync(options.logFile, 'utf8'),
    findCrash: async () => crash,
  };
}

function launch(
  { program, image, namespaces, logFile }: HostOperatorOptions,
  flags: readonly string[],
): ChildProcess {
  const [first = ''] = namespaces;
  const args = [
    'operator',
    `--namespaces=${namespaces.join(',')}`,
    `--lease-namespace=${first}`,
    `--agent-image=${image}`,
    '--metrics-bind-address=0',
    '--health-probe-bind-address=0',
    ...flags,
  ];
  const log = openSync(logFile, 'a');
  const child = spawn(process.execPath, [program, ...args], { stdio: ['ignore', log, log] });
  closeSync(log);
  return child;
}
