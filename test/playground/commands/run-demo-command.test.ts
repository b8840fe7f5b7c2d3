import assert from 'node:assert/strict';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { cleanUpKilledDemos, makeDemoFolder } from '../../../src/playground/commands/run-demo-command.ts';
import { pathsOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import { takeSupervisorLock } from '../../../src/playground/local/supervisor-processes.ts';
import { temporaryFolder } from '../../support/local-cluster-fixture.ts';
import { runProgram, SOURCES } from '../../support/run-program.ts';

test('an invalid command line prints one line, exits with 2 and creates nothing', async (t) => {
  const temporary = temporaryFolder(t);
  const cases: readonly (readonly [readonly string[], RegExp])[] = [
    [['--size', '0'], /^quorate demo: option '--size <n>' argument '0' is invalid\. .*\b1 to 9\b.*\n$/],
    [['--etcd', '3.4.1'], /^quorate demo: --etcd "3\.4\.1" .*supported.*3\.6\.x.*\n$/],
    [['--etcd', 'all'], /^quorate demo: --etcd "all" .*supported.*3\.6\.x.*\n$/],
    [['--steps', 'form,jump'], /^quorate demo: --steps step 2, "jump": .*form, scale:N.*\n$/],
    [['--steps', 'form,kill:5'], /^quorate demo: --steps step 2, "kill:5": .*ordinal.* 2\.\n$/],
    [
      ['--json', '/no/such/folder/x.json'],
      /^quorate demo: --json "\/no\/such\/folder\/x\.json" cannot be written: .*\n$/,
    ],
    [['--seed', '-1'], /^quorate demo: option '--seed <k>' argument '-1' is invalid\. .*\n$/],
    [['--stpes', 'form'], /^quorate demo: unknown option '--stpes' \(Did you mean --steps\?\)\n$/],
    [['more'], /^quorate demo: too many arguments for 'demo'\. Expected 0 arguments but got 1.*\n$/],
  ];
  for (const [args, expected] of cases) {
    const { code, stdout, stderr } = await runProgram(SOURCES, ['demo', ...args], { TMPDIR: temporary });
    assert.match(stderr, expected);
    assert.deepEqual([code, stdout], [2, '']);
  }
  assert.deepEqual(readdirSync(temporary), []);
});

test('the help describes the steps', async () => {
  const { code, stdout } = await runProgram(SOURCES, ['demo', '--help']);
  assert.equal(code, 0);
  assert.match(stdout, /^ {2}wipe:MEMBER +\S.*volume/m);
});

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
