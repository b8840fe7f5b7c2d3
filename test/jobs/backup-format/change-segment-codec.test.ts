import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Change } from '../../../src/jobs/backup-format/change-segment-codec.ts';
import {
  ChangesUnreadableError,
  decodeChanges,
  encodeChange,
  encodeHeader,
} from '../../../src/jobs/backup-format/change-segment-codec.ts';
import type { EtcdId } from '../../../src/model/member.ts';
import fc from '../../support/fast-check.ts';
import { inChunks } from '../byte-fixtures.ts';

const ID = 'cdf818194e3a8c32' as EtcdId;
/** Generates objects with a prototype, like object literals. */
const plain = { noNullPrototype: true } as const;
const bytes = fc.uint8Array({ maxLength: 300 }).map((array) => Buffer.from(array));
const lease = fc.bigInt({ min: 0n, max: 2n ** 63n - 1n });
const change: fc.Arbitrary<Change> = fc.record(
  {
    revision: fc.bigInt({ min: 1n, max: 2n ** 63n - 1n }),
    seenAtMs: fc.integer({ min: 0 }),
    events: fc.array(
      fc.oneof(
        fc.record({ kind: fc.constant('put' as const), key: bytes, value: bytes, lease }, plain),
        fc.record({ kind: fc.constant('delete' as const), key: bytes }, plain),
      ),
      { maxLength: 4 },
    ),
    leases: fc.array(fc.record({ id: lease, ttlSeconds: lease }, plain), { maxLength: 2 }),
  },
  plain,
);

function encoded(changes: readonly Change[]): Buffer {
  return Buffer.concat([encodeHeader(ID), ...changes.map(encodeChange)]);
}

describe('stored changes', () => {
  it('are decoded unchanged, for any chunk size', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(change, { maxLength: 5 }),
        fc.integer({ min: 1, max: 900 }),
        async (changes, size) => {
          const read = await Array.fromAsync(decodeChanges(inChunks(encoded(changes), size), ID));
          assert.deepEqual(read, changes);
        },
      ),
    );
  });

  it('are rejected if they are truncated, empty, or from another cluster', async () => {
    const event = { kind: 'delete', key: Buffer.from('key') } as const;
    const complete = encoded([{ revision: 2n, seenAtMs: 0, events: [event], leases: [] }]);
    const assertRejected = (part: Buffer, id = ID): Promise<void> =>
      assert.rejects(Array.fromAsync(decodeChanges(inChunks(part), id)), ChangesUnreadableError);
    await assertRejected(complete.subarray(0, -1));
    await assertRejected(Buffer.alloc(0));
    await assertRejected(complete, 'a1' as EtcdId);
    await assertRejected(Buffer.from('no changes at all'));
  });
});
