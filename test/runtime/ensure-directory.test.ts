import assert from 'node:assert/strict';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ensureDirectory } from '../../src/runtime/ensure-directory.ts';
import { temporaryFolder } from '../support/local-cluster-fixture.ts';

const MODE = 0o700;

test('creates a directory and its parents, and accepts an existing directory', (t) => {
  const path = join(temporaryFolder(t), 'a', 'b', 'c');
  ensureDirectory(path, MODE);
  ensureDirectory(path, MODE);
  assert.equal(statSync(path).isDirectory(), true);
  assert.equal(statSync(path).mode & 0o777, MODE);
});

test('fails if the directory cannot be created', (t) => {
  const file = join(temporaryFolder(t), 'file');
  writeFileSync(file, '');
  assert.throws(() => ensureDirectory(file, MODE), { code: 'EEXIST' });
  assert.throws(() => ensureDirectory(join(file, 'below'), MODE), { code: 'EEXIST' });
  assert.throws(() => ensureDirectory('/proc/no/such/folder', MODE), { code: 'ENOENT' });
});
