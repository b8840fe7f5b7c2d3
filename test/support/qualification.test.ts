/** A qualification passes only if every part of every group has passed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  continueQualification,
  remainingOf,
  verdictOf,
  withResult,
} from '../../scripts/test-groups/qualification.ts';
import type { StepResult } from '../../scripts/test-groups/run-group.ts';
import { filesOfStep } from '../../scripts/test-groups/test-group.ts';

const STEP = { suite: 'e2e', files: ['a', 'b'], env: { CAMPAIGN_SEED: '1' } } as const;
const GROUP = { name: 'shard', description: '', budgetMinutes: 1, steps: [STEP] };
const [A, B] = ['test/e2e/a.test.ts', 'test/e2e/b.test.ts'];
const BOTH = [A, B].map((file) => ({ file, isPassed: true }));
const PASSED = [A, B].map((file) => ({ file, name: 'x', verdict: 'passed', seconds: 0 }) as const);

function after(result: Partial<StepResult>, allowedSkips: readonly string[] = []) {
  const whole = { step: STEP, seconds: 60, records: PASSED, problems: [], files: BOTH, ...result };
  return withResult(continueQualification('first', { seed: 1 }), GROUP.name, whole, allowedSkips);
}

test('an interrupted run resumes with the files that have not ended', () => {
  const record = after({ files: BOTH.slice(0, 1), problems: ['interrupted'], isInterrupted: true });
  assert.equal(verdictOf(GROUP, record), 'NOT RUN');
  assert.deepEqual(remainingOf(GROUP, record).steps, [{ ...STEP, files: ['b'] }]);
});

test('an interruption does not erase a failure', () => {
  const records = [{ file: A, name: 'x', verdict: 'failed', seconds: 0, failure: 'wrong' }] as const;
  const record = after({ records, files: [], problems: ['interrupted'], isInterrupted: true });
  assert.equal(verdictOf(GROUP, continueQualification('first', record)), 'FAILED');
});

test('a group that is named as affected later loses only its results of other commits', () => {
  const later = continueQualification('second', after({}));
  assert.equal(verdictOf(GROUP, later), 'passed');
  assert.equal(verdictOf(GROUP, continueQualification('second', later, ['shard'])), 'NOT RUN');
  assert.equal(verdictOf(GROUP, continueQualification('first', after({}), ['shard'])), 'passed');
});

test('a failed file is repeated only on a later commit, and its failure stays in the report', () => {
  const record = after({
    files: [
      { file: A, isPassed: true },
      { file: B, isPassed: false },
    ],
    problems: ['exited'],
  });
  assert.deepEqual([verdictOf(GROUP, record), remainingOf(GROUP, record).steps], ['FAILED', []]);

  const later = continueQualification('second', record);
  assert.deepEqual(remainingOf(GROUP, later).steps, [{ ...STEP, files: ['b'] }]);
  assert.match(later.failures.join(), /^first shard: .*b.test.ts: exited$/);
  assert.deepEqual(remainingOf(GROUP, continueQualification('second', record, ['shard'])).steps, [STEP]);
});

test('a file that has changed since it passed is repeated', () => {
  const changedSince = (commit: string) => (commit === 'first' ? [B] : []);
  const later = continueQualification('second', after({}), [], changedSince);
  assert.deepEqual(remainingOf(GROUP, later).steps, [{ ...STEP, files: ['b'] }]);
});

test('a file without tests fails', () => {
  assert.match(
    after({ records: PASSED.slice(0, 1) }).failures.join(),
    /b.test.ts: the file has run no test$/,
  );
});

test('a unit test file fails its step if it has no tests, or has exited early', () => {
  const step = { suite: 'unit', files: ['a', 'b'] } as const;
  const files = filesOfStep(step).map((file) => ({ file, isPassed: true }));
  const records = files.map(({ file }) => ({ file, name: 'x', verdict: 'passed', seconds: 0 }) as const);
  const failuresAfter = (result: object) => after({ step, files, records, ...result }).failures.join();
  assert.equal(failuresAfter({}), '');
  assert.match(failuresAfter({ records: records.slice(0, 1) }), /b.test.ts: the file has run no test$/);
  assert.match(failuresAfter({ files: files.slice(0, 1) }), /b.test.ts: the file has not ended$/);
});

test('a skipped test fails unless its file is listed', () => {
  const skipped = { file: A, name: 'y', verdict: 'skipped', seconds: 0, skipReason: 'no root' } as const;
  const records = [...PASSED, skipped];
  assert.equal(verdictOf(GROUP, after({ records })), 'FAILED');
  assert.equal(verdictOf(GROUP, after({ records }, [A])), 'passed');
});

test('a step fails if its time ran out, or if it failed outside its files', () => {
  assert.equal(verdictOf(GROUP, after({ files: [], problems: ['timed out'] })), 'FAILED');
  assert.equal(verdictOf(GROUP, after({ problems: ['a call was denied'] })), 'FAILED');
});
