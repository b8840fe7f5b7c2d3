/**
 * Runs programs for the scripts. Unlike `src/runtime/run-external-command.ts`, it keeps stdout complete and separate from
 * stderr, and leaves the program in the terminal's process group, so that Ctrl-C reaches it.
 */
import { spawnSync } from 'node:child_process';

export type CommandOutcome = { readonly code: number; readonly stdout: string; readonly stderr: string };

export type CommandOptions = { readonly input?: string; readonly cwd?: string; readonly timeoutMs?: number };

/** The default timeout. Setup commands that take longer specify their own. */
const COMMAND_MS_MAX = 120_000;
/** The tools of a release download packages, and a mirror can be slow. */
const TOOL_MS_MAX = 10 * 60_000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

/** Runs a program to completion. If the program cannot be started, `stderr` contains the error. */
export function runCommand(words: readonly string[], options: CommandOptions = {}): CommandOutcome {
  const [program = '', ...args] = words;
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    encoding: 'utf8',
    timeout: options.timeoutMs ?? COMMAND_MS_MAX,
    maxBuffer: OUTPUT_BYTES_MAX,
    cwd: options.cwd,
    input: options.input,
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

/** Works like `mustRun`, for a slow tool that runs in `cwd`. */
export function runTool(program: string, args: readonly string[], cwd: string): string {
  return mustRun([program, ...args], { cwd, timeoutMs: TOOL_MS_MAX });
}

/**
 * Runs a linter on `input`, and returns its report. The exit status is ignored, because it only indicates findings.
 * @throws Error if there is no report
 */
export function runLinter(program: string, args: readonly string[], input: string): string {
  const { stdout, stderr } = runCommand([program, ...args], { input });
  if (stdout.trim() === '') {
    throw new Error(`${program} produced no report: ${stderr.trim()}`);
  }
  return stdout;
}

/** Only the end of a failed command's output is relevant. */
const OUTPUT_TAIL_CHARS_MAX = 2_000;
