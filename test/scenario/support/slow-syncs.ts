import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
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

/** Delays each fdatasync of the process `pid` by `delayMs` until the test ends. */
export function delaySyncs(t: TestContext, pid: number, delayMs: number): void {
  const inject = `inject=fdatasync:delay_exit=${delayMs * 1_000}`;
  const tracer = spawn('strace', ['-f', '-qq', '-o', '/dev/null', '-e', inject, '-p', String(pid)]);
  const ended = once(tracer, 'exit');
  t.after(async () => {
    tracer.kill();
    await ended;
  });
}
