import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { cleanUpKilledDemos, makeDemoFolder } from '../../../src/playground/commands/run-demo-command.ts';
import { pathsOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import { takeSupervisorLock } from '../../../src/playground/local/supervisor-processes.ts';
import { temporaryFolder } from '../../support/local-cluster-fixture.ts';

test('removes the directories of killed demos, and no others', async (t) => {
  const parent = temporaryFolder(t);
  const killed = makeDemoFolder(parent, false);
  // PID 1 exists, but has a different start time.
  writeFileSync(pathsOf(killed).lockFile, JSON.stringify({ pid: 1, startTicks: -1 }));
  const kept = makeDemoFolder(parent, true);
  writeFileSync(pathsOf(kept).lockFile, JSON.stringify({ pid: 1, startTicks: -1 }));
  const ended = makeDemoFolder(parent, false);
  const running = makeDemoFolder(parent, false);
  takeSupervisorLock(pathsOf(running).lockFile, running);
  await cleanUpKilledDemos(parent, t.signal);
  assert.deepEqual(
    [killed, kept, ended, running].map((folder) => existsSync(folder)),
    [false, true, true, true],
  );
});
