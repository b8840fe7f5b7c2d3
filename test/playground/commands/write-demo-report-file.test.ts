import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { unwritableReason, writeReport } from '../../../src/playground/commands/write-demo-report-file.ts';
import { temporaryFolder } from '../../support/local-cluster-fixture.ts';

test('replaces a file completely and leaves no temporary file', (t) => {
  const folder = temporaryFolder(t);
  const path = join(folder, 'report.json');
  writeFileSync(path, 'a longer previous text');
  assert.equal(unwritableReason(path), undefined);
  writeReport(path, 'now');
  assert.equal(readFileSync(path, 'utf8'), 'now');
  assert.deepEqual(readdirSync(folder), ['report.json']);
});

test('writes to a special file', () => {
  assert.equal(unwritableReason('/dev/null'), undefined);
  writeReport('/dev/null', 'gone');
});

test('detects an unwritable path in advance', (t) => {
  const folder = temporaryFolder(t);
  mkdirSync(join(folder, 'sub'));
  assert.equal(unwritableReason(join(folder, 'new.json')), undefined);
  assert.match(unwritableReason(join(folder, 'sub')) ?? '', /is a directory/);
  assert.match(unwritableReason(join(folder, 'none', 'x.json')) ?? '', /ENOENT/);
});

test('leaves no partial file if the write fails', (t) => {
  const folder = temporaryFolder(t);
  assert.throws(() => writeReport(join(folder, 'none', 'x.json'), 'text'), /ENOENT/);
  assert.deepEqual(readdirSync(folder), []);
});
