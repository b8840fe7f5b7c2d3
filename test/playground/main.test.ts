import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runProgram, SOURCES } from '../support/run-program.ts';

test('`quorate` has the commands of the product and the commands for local clusters', async () => {
  const { code, stdout, stderr } = await runProgram(SOURCES, ['--help']);
  assert.deepEqual([code, stderr], [0, '']);
  const commands = [...stdout.matchAll(/^ {2}([a-z]+) .*/gm)].map(([, name]) => name);
  assert.equal(
    commands.join(' '),
    'demo up status scale kill wipe form backup restore recover down ctl agent operator etcd bench help',
  );
});
