/** Node reports coverage only for the files that were loaded. This test loads them all, so that an untested file counts. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { runProgram } from '../support/run-program.ts';
import { readSources } from './source-files.ts';

const ROOT = join(import.meta.dirname, '..', '..');
/** These files run their program when they are loaded. A child process adds to the coverage too. */
const PROGRAMS = ['src/main.ts', 'src/job-main.ts', 'src/plugin/main.ts'];

test('every source file can be loaded', async () => {
  const files = readSources('src').map(({ path }) => path);
  for (const file of files.filter((each) => !PROGRAMS.includes(each))) {
    await import(join(ROOT, file));
  }
  assert.equal(process.exitCode, undefined);
});

test('every program starts', async () => {
  const outcomes = await Promise.all(PROGRAMS.map((file) => runProgram(join(ROOT, file), ['--help'])));
  // A Job has no help, and fails without its config.
  assert.deepEqual(
    outcomes.map(({ code }) => code),
    [0, 1, 0],
  );
});
