import { spawn } from 'node:child_process';

/** A command to run. `file` is resolved with the PATH of `environment`. */
type Command = {
  readonly file: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly cwd?: string;
  /** After this time the command and its children are killed. */
  readonly timeoutMs: number;
};

/** The result of a command. `output` is the end of its combined stdout and stderr. */
export type CommandResult =
  | { readonly kind: 'exited'; readonly code: number | null; readonly output: string }
  | { readonly kind: 'timed-out'; readonly output: string }
  /** `reason` is the system error code, such as ENOENT if the program does not exist. */
  | { readonly kind: 'not-started'; readonly reason: string };

/** Enough for the error messages at the end of a failed build. */
const OUTPUT_CHARS_MAX = 64 * 1024;

/**
 * Runs a command in its own process group, so that a timeout or an abort also kills its children, such as the compilers
 * that `go build` starts.
 *
 * @throws the signal's reason if the signal aborts, after the command has exited
 */
export async function runCommand(command: Command, signal: AbortSignal): Promise<CommandResult> {
  signal.throwIfAborted();
  const timeout = AbortSignal.timeout(command.timeoutMs);
  const child = spawn(command.file, command.args, {
    cwd: command.cwd,
    env: command.environment,
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  let output = '';
  const appendOutput = (chunk: string): void => {
    output = (output + chunk).slice(-OUTPUT_CHARS_MAX);
  };
  child.stdout.setEncoding('utf8').on('data', appendOutput);
  child.stderr.setEncoding('utf8').on('data', appendOutput);
  const kill = (): void => killGroup(child.pid);
  const stop = AbortSignal.any([signal, timeout]);
  stop.addEventListener('abort', kill, { once: true });
  const { promise, resolve } = Promise.withResolvers<CommandResult>();
  child.once('error', (error) => resolve({ kind: 'not-started', reason: systemCodeOf(error) }));
  child.once('close', (code) => resolve({ kind: 'exited', code, output }));
  const result = await promise;
  stop.removeEventListener('abort', kill);
  signal.throwIfAborted();
  return timeout.aborted ? { kind: 'timed-out', output } : result;
}

/** Sends SIGKILL to the process group that `pid` leads, if the group still exists. */
export function killGroup(pid: number | undefined): void {
  if (pid === undefined) {
    return;
  }
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // ESRCH: all processes of the group have exited.
  }
}

function systemCodeOf(error: Error): string {
  return 'code' in error && typeof error.code === 'string' ? error.code : error.message;
}
