import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { zstdCompressSync } from 'node:zlib';
import { decompressed, isDecompressionError } from '../../../src/jobs/format/compression.ts';
import { allOf } from '../some-bytes.ts';

const PLAIN = Buffer.alloc(200_000, 'etcd');
/** As Node writes it where the last bytes and the end come together. */
const WITH_EMPTY_FRAME = Buffer.concat([zstdCompressSync(PLAIN), zstdCompressSync(Buffer.alloc(0))]);

/** A store that is slower to say that it has no more than zstd is to unpack. */
async function* endingLate(chunks: readonly Buffer[], onEnd: () => void): AsyncGenerator<Buffer> {
  yield* chunks;
  await delay(10);
  onEnd();
}

describe('what is decompressed', () => {
  it('is read to its end, behind an empty frame too, wherever its chunks are cut', async (t) => {
    for (let cut = 0; cut <= WITH_EMPTY_FRAME.length; cut++) {
      const onEnd = t.mock.fn();
      const chunks = [WITH_EMPTY_FRAME.subarray(0, cut), WITH_EMPTY_FRAME.subarray(cut)];
      assert.ok(PLAIN.equals(await allOf(decompressed(endingLate(chunks, onEnd)))), `cut at ${cut}`);
      assert.equal(onEnd.mock.callCount(), 1, `cut at ${cut}`);
    }
  });

  it('fails with what its source finds at its very end', async () => {
    const source = endingLate([WITH_EMPTY_FRAME], () => assert.fail('another hash'));
    await assert.rejects(allOf(decompressed(source)), /another hash/);
  });

  it('fails where it is no zstd', async () => {
    await assert.rejects(allOf(decompressed(endingLate([PLAIN, PLAIN], () => {}))), isDecompressionError);
  });

  it('lets go of its source when the reader stops', async () => {
    const released = Promise.withResolvers<number>();
    async function* source(): AsyncGenerator<Buffer> {
      let given = 0;
      try {
        for (; given < 100; given++) {
          yield zstdCompressSync(Buffer.alloc(10_000_000));
        }
      } finally {
        released.resolve(given);
      }
    }
    for await (const _ of decompressed(source())) {
      break;
    }
    assert.ok((await released.promise) < 100);
  });
});
