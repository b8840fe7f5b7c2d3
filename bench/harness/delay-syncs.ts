import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { realpathSync } from 'node:fs';

/** Delays each fdatasync of the process `pid`, or only the calls for `file`, until the returned function is called. */
export function startDelayingSyncs(pid: number, delayMs: number, file?: string): () => Promise<void> {
  const inject = ['-e', 'trace=fdatasync', '-e', `inject=fdatasync:delay_enter=${delayMs}ms`];
  const only = file === undefined ? [] : ['-P', realpathSync(file)];
  const tracer = spawn('strace', ['-f', '-qq', '-o', '/dev/null', ...inject, ...only, '-p', String(pid)]);
  const ended = once(tracer, 'exit');
  // If strace is missing, the returned function reports that.
  ended.catch(() => undefined);

  return async () => {
    tracer.kill('SIGKILL');
    await ended;
  };
}
