import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { createLocalDirectoryStore } from '../../../src/adapters/backup-store/local-directory-store.ts';
import { resolveBackupPath } from '../../../src/jobs/restore/choose-snapshot-and-changes.ts';

const STEM = 'shop/demo/c1/snapshots/0000000000000000007-20260301T120000Z';

test('a backup is found by the path that its status shows, by a relative path, or by its directory', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'quorate-pick-'));
  t.after(() => rmSync(root, { recursive: true }));
  mkdirSync(dirname(join(root, STEM)), { recursive: true });
  writeFileSync(join(root, `${STEM}.json`), '{}');
  const resolve = (name: string) =>
    resolveBackupPath(createLocalDirectoryStore(root), { kind: 'named', name }, t.signal);

  for (const path of [`${STEM}.db.zst`, join(root, `${STEM}.db.zst`)]) {
    assert.deepEqual(await resolve(path), { kind: 'named', name: `${STEM}.db.zst` });
  }
  for (const path of ['shop/demo', 'shop/demo/', join(root, 'shop/demo')]) {
    assert.deepEqual(await resolve(path), { kind: 'newest', folder: 'shop/demo/' });
  }
  await assert.rejects(resolve('s3://elsewhere/shop/demo/'), { code: 'BACKUP_MISSING' });
});
