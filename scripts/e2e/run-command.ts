import { spawnSync } from 'node:child_process';

export type CommandOutcome = { readonly code: number; readonly stdout: string; readonly stderr: string };

export type CommandOptions = { readonly input?: string; readonly timeoutMs?: number };

/** The default timeout. Setup commands that take longer specify their own. */
const COMMAND_MS_MAX = 120_000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

/** Runs a program to completion. If the program cannot be started, `stderr` contains the error. */
export function runCommand(words: readonly string[], options: CommandOptions = {}): CommandOutcome {
  const [program = '', ...args] = words;
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    encoding: 'utf8',
    timeout: options.timeoutMs ?? COMMAND_MS_MAX,
    maxBuffer: OUTPUT_BYTES_MAX,
    ...(options.input === undefined ? {} : { input: options.input }),
  });
  return {
    code: status ?? 1,
    stdout: stdout ?? '',
    stderr: error === undefined ? (stderr ?? '') : `${stderr ?? ''}${error.message}\n`,
  };
}

/** Runs a program that must succeed, and returns its stdout. @throws Error with the command and its output */
export function mustRun(words: readonly string[], options: CommandOptions = {}): string {
  const { code, stdout, stderr } = runCommand(words, options);
  if (code !== 0) {
    const output = `${stdout.slice(-OUTPUT_TAIL_CHARS_MAX)}${stderr.slice(-OUTPUT_TAIL_CHARS_MAX)}`.trim();
    throw new Error(`${words.join(' ')} exited with code ${code}: ${output}`);
  }
  return stdout;
}

/** Only the end of a failed command's output is relevant. */
const OUTPUT_TAIL_CHARS_MAX = 2_000;
