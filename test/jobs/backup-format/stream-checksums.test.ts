import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it } from 'node:test';
import { verifySnapshotStream } from '../../../src/jobs/backup-format/stream-checksums.ts';
import { allOf, aSnapshot, flipped, inChunks } from '../byte-fixtures.ts';

describe('snapshot verification', () => {
  it('passes a complete snapshot unchanged, in chunks of any size', async () => {
    const snapshot = aSnapshot(5_000);
    for (const chunkBytes of [1, 31, 32, 33, 4_999, 9_999]) {
      assert.deepEqual(await allOf(verifySnapshotStream(inChunks(snapshot, chunkBytes))), snapshot);
    }
  });

  it('reports the size and hash of the snapshot, including its trailing hash', async () => {
    const snapshot = aSnapshot(5_000);
    const digests: unknown[] = [];
    await allOf(verifySnapshotStream(inChunks(snapshot, 33), (digest) => digests.push(digest)));
    const sha256 = createHash('sha256').update(snapshot).digest('hex');
    assert.deepEqual(digests, [{ bytes: snapshot.length, sha256 }]);
  });

  it('rejects a snapshot that was truncated or modified in transit', async () => {
    const snapshot = aSnapshot(5_000);
    const damaged = [
      Buffer.alloc(0),
      snapshot.subarray(0, 20),
      snapshot.subarray(0, 32),
      snapshot.subarray(0, -1),
      snapshot.subarray(0, -32),
      flipped(snapshot, 0),
      flipped(snapshot, 4_999),
      flipped(snapshot, snapshot.length - 1),
    ];
    for (const each of damaged) {
      await assert.rejects(allOf(verifySnapshotStream(inChunks(each))), { code: 'SNAPSHOT_DAMAGED' });
    }
  });
});
