import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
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
