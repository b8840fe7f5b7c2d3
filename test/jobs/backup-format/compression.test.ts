import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { zstdCompressSync } from 'node:zlib';
import {
  compressStream,
  decompressStream,
  isDecompressionError,
} from '../../../src/jobs/backup-format/compression.ts';
import { allOf } from '../byte-fixtures.ts';

const PLAIN = Buffer.alloc(200_000, 'etcd');
/** Node writes this empty frame if the last bytes and the end of the stream arrive together. */
const WITH_EMPTY_FRAME = Buffer.concat([zstdCompressSync(PLAIN), zstdCompressSync(Buffer.alloc(0))]);

/** Simulates a store that signals the end of the stream after zstd has finished decompressing. */
async function* endingLate(chunks: readonly Buffer[], onEnd: () => void): AsyncGenerator<Buffer> {
  yield* chunks;
  await delay(10);
  onEnd();
}

describe('decompression', () => {
  it('reads its source to the end, even after an empty frame, for any chunk boundary', async (t) => {
    for (let cut = 0; cut <= WITH_EMPTY_FRAME.length; cut++) {
      const onEnd = t.mock.fn();
      const chunks = [WITH_EMPTY_FRAME.subarray(0, cut), WITH_EMPTY_FRAME.subarray(cut)];
      assert.ok(PLAIN.equals(await allOf(decompressStream(endingLate(chunks, onEnd)))), `cut at ${cut}`);
      assert.equal(onEnd.mock.callCount(), 1, `cut at ${cut}`);
    }
  });

  it('fails with an error that its source throws at the very end', async () => {
    const source = endingLate([WITH_EMPTY_FRAME], () => assert.fail('another hash'));
    await assert.rejects(allOf(decompressStream(source)), /another hash/);
  });

  it('fails if the input is not zstd data', async () => {
    await assert.rejects(allOf(decompressStream(endingLate([PLAIN, PLAIN], () => {}))), isDecompressionError);
  });

  it('releases its source when the reader stops', async () => {
    const released = Promise.withResolvers<number>();
    async function* source(): AsyncGenerator<Buffer> {
      let count = 0;
      try {
        for (; count < 100; count++) {
          yield zstdCompressSync(Buffer.alloc(10_000_000));
        }
      } finally {
        released.resolve(count);
      }
    }
    for await (const _ of decompressStream(source())) {
      break;
    }
    assert.ok((await released.promise) < 100);
  });
});

describe('compression', () => {
  it('passes an error to a reader that starts after its source has failed', async () => {
    const failed = Promise.withResolvers<void>();
    const compressed = compressStream(
      endingLate([], () => {
        failed.resolve();
        assert.fail('denied');
      }),
    );
    await failed.promise;
    await new Promise((resolve) => setImmediate(resolve));
    await assert.rejects(allOf(compressed), /denied/);
  });
});
