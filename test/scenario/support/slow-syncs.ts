import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { realpathSync } from 'node:fs';
import type { TestContext } from 'node:test';

/** The reason to skip tests that need slow disks, or false if they can run. */
export const NO_SLOW_SYNCS = hasStrace() ? false : 'delaying disk syncs requires strace';

function hasStrace(): boolean {
  try {
    execFileSync('strace', ['--version'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

/**
 * Delays each fdatasync of the process `pid` by `delayMs`, or only the calls for `file`. The delay ends with the test,
 * or with a call of the returned function.
 */
export function delaySyncs(
  t: Pick<TestContext, 'after'>,
  pid: number,
  delayMs: number,
  file?: string,
): () => Promise<void> {
  const inject = ['-e', 'trace=fdatasync', '-e', `inject=fdatasync:delay_enter=${delayMs}ms`];
  const only = file === undefined ? [] : ['-P', realpathSync(file)];
  const tracer = spawn('strace', ['-f', '-qq', '-o', '/dev/null', ...inject, ...only, '-p', String(pid)]);
  const ended = once(tracer, 'exit');

  const stop = async (): Promise<void> => {
    tracer.kill('SIGKILL');
    await ended;
  };
  t.after(stop);
  return stop;
}
