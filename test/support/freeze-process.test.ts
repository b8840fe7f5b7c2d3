import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { it } from 'node:test';
import { freezeProcess } from './freeze-process.ts';

it('returns when the process has stopped or exited', async (t) => {
  const busy = spawn('sh', ['-c', 'while :; do echo; done']);
  t.after(() => busy.kill('SIGKILL'));
  const { pid, stdout } = busy;
  assert.ok(pid !== undefined);
  await once(stdout, 'data');
  freezeProcess(pid);
  busy.kill('SIGKILL');
  // The process is dead, but has not been reaped yet.
  freezeProcess(pid);
  await once(busy, 'exit');
  assert.throws(() => freezeProcess(pid), { code: 'ESRCH' });
});
