import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';

/** A linter normally checks the objects of one file in a second or two. */
const LINTER_TIMEOUT_MS = 120_000;

/** Runs a linter on `input`, and returns its stdout. The exit status is ignored, because it only indicates findings. */
export async function runLinter(program: string, args: readonly string[], input: string): Promise<string> {
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'pipe'], timeout: LINTER_TIMEOUT_MS });
  child.stdin.end(input);
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (stdout.trim() === '') {
    throw new Error(`${program} produced no report: ${stderr.trim()}`);
  }
  return stdout;
}
