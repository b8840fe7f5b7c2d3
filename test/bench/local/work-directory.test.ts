import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { cleanUpKilledBenchmarks, createWorkDirectory } from '../../../bench/local/work-directory.ts';
import { SUPERVISOR_MARK } from '../../../src/playground/local/supervisor-processes.ts';

function createParentDirectory(t: TestContext): string {
  const parent = mkdtempSync(join(tmpdir(), 'quorate-'));
  t.after(() => rmSync(parent, { recursive: true, force: true }));
  return parent;
}

test('keeps the directory of a running benchmark', async (t) => {
  const parent = createParentDirectory(t);
  const folder = createWorkDirectory(parent);
  await cleanUpKilledBenchmarks(parent, t.signal);
  assert.ok(existsSync(folder.path));
  await folder.remove();
  assert.ok(!existsSync(folder.path));
});

test('kills the processes and deletes the directory of a killed benchmark', async (t) => {
  const parent = createParentDirectory(t);
  const left = join(parent, 'quorate-bench-left');
  mkdirSync(join(left, 'product-1'), { recursive: true });
  // No running process has this PID and start time.
  writeFileSync(join(left, 'bench.json'), JSON.stringify({ pid: 1, startTicks: 0 }));
  const orphans = [left, join(left, 'product-1')].map((folder) =>
    spawn('sleep', ['600'], { env: { ...process.env, [SUPERVISOR_MARK]: `1:0:${folder}` }, stdio: 'ignore' }),
  );
  const ended = orphans.map((orphan) => once(orphan, 'exit'));
  await cleanUpKilledBenchmarks(parent, t.signal);
  assert.deepEqual(await Promise.all(ended), [
    [null, 'SIGKILL'],
    [null, 'SIGKILL'],
  ]);
  assert.ok(!existsSync(left));
});

test('ignores directories that have no lock file or a different name', async (t) => {
  const parent = createParentDirectory(t);
  mkdirSync(join(parent, 'quorate-bench-unlocked'));
  mkdirSync(join(parent, 'something-else'));
  await cleanUpKilledBenchmarks(parent, t.signal);
  assert.ok(existsSync(join(parent, 'quorate-bench-unlocked')));
  assert.ok(existsSync(join(parent, 'something-else')));
});
