import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { readWalBacklog } from '../../../src/adapters/volume/filesystem-member-volume.ts';

const hex = (number: number) => number.toString(16).padStart(16, '0');

async function backlogOf(indexes: { wal?: number[]; snap?: number[] }) {
  using data = mkdtempDisposableSync(join(tmpdir(), 'wal-backlog-'));
  for (const [kind, list] of Object.entries(indexes)) {
    const directory = join(data.path, 'member', kind);
    mkdirSync(directory, { recursive: true });
    for (const name of ['0.tmp', ...list.map((index, at) => `${hex(at)}-${hex(index)}.${kind}`)]) {
      writeFileSync(join(directory, name), '');
    }
  }
  return await readWalBacklog(data.path);
}

it('counts the WAL segments that start after the last snapshot', async () => {
  const wal = [0, 100, 200, 300];
  assert.deepEqual(await backlogOf({ wal, snap: [50, 150] }), { snapshotIndex: 150n, segments: 2 });
  assert.deepEqual(await backlogOf({ wal, snap: [] }), { snapshotIndex: 0n, segments: 3 });
});

it('reports no backlog if the snapshot is in the last segment, or if there is no WAL', async () => {
  assert.equal(await backlogOf({ wal: [0, 100], snap: [100] }), undefined);
  assert.equal(await backlogOf({}), undefined);
});
