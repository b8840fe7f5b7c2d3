import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decryptStream, encryptStream } from '../../../src/jobs/backup-format/encryption.ts';
import { seededBytes } from '../../support/test-seed.ts';
import { allOf, flipped, inChunks } from '../byte-fixtures.ts';

const KEY = seededBytes(32);
const SEGMENT_BYTES = 65_536;
/** The plaintext size of the first segment, which also holds the header, and of each later segment. */
const FIRST_BYTES = SEGMENT_BYTES - 40 - 16;
const NEXT_BYTES = SEGMENT_BYTES - 16;

/** Made by Tink 2.9.0 (tink-go): AES256-GCM-HKDF, SHA-256, segments of 64 KiB, no associated data. */
const MADE_BY_TINK = {
  key: Buffer.from(Array.from({ length: 32 }, (_, at) => at)),
  sealed:
    'KAGP9f7uFM2jO2AthzuBjbPskNAgSRw73BqvcpBpbRvD4cgUYaJ7msIarijLCZ971wEe9ByhvAV6Q9TylCuv/Ca06poZeqiVpnE=',
  plain: 'a snapshot of etcd',
};

const seal = (plain: Uint8Array): Promise<Buffer> => allOf(encryptStream(inChunks(plain), KEY));
const open = (sealed: Uint8Array, key: Uint8Array = KEY): Promise<Buffer> =>
  allOf(decryptStream(inChunks(sealed), key));

describe('encryption', () => {
  it('round-trips data of any length', async () => {
    for (const length of [0, 1, FIRST_BYTES, FIRST_BYTES + 1, FIRST_BYTES + NEXT_BYTES, 3 * SEGMENT_BYTES]) {
      const plain = seededBytes(length);
      assert.deepEqual(await open(await seal(plain)), plain, `${length} bytes`);
    }
  });

  it('decrypts data that Tink encrypted', async () => {
    const { key, sealed, plain } = MADE_BY_TINK;
    assert.equal((await open(Buffer.from(sealed, 'base64'), key)).toString(), plain);
  });

  it('never produces the same ciphertext twice', async () => {
    const plain = seededBytes(100);
    assert.notDeepEqual(await seal(plain), await seal(plain));
  });

  it('rejects a modification at any position', async () => {
    const sealed = await seal(seededBytes(2 * SEGMENT_BYTES));
    for (const at of [0, 1, 33, 39, 40, 500, SEGMENT_BYTES - 1, SEGMENT_BYTES, sealed.length - 1]) {
      await assert.rejects(open(flipped(sealed, at)), { code: 'BACKUP_UNDECIPHERABLE' }, `byte ${at}`);
    }
  });

  it('rejects truncation, even at a segment boundary, and reordered segments', async () => {
    const sealed = await seal(seededBytes(3 * SEGMENT_BYTES));
    const second = sealed.subarray(SEGMENT_BYTES, 2 * SEGMENT_BYTES);
    const third = sealed.subarray(2 * SEGMENT_BYTES, 3 * SEGMENT_BYTES);
    const swapped = Buffer.concat([
      sealed.subarray(0, SEGMENT_BYTES),
      third,
      second,
      sealed.subarray(3 * SEGMENT_BYTES),
    ]);
    const cuts = [0, 20, 40, SEGMENT_BYTES, 2 * SEGMENT_BYTES, sealed.length - 1];
    for (const damaged of [...cuts.map((end) => sealed.subarray(0, end)), swapped]) {
      await assert.rejects(open(damaged), { code: 'BACKUP_UNDECIPHERABLE' });
    }
  });

  it('reports a wrong key', async () => {
    await assert.rejects(open(await seal(seededBytes(100)), seededBytes(32)), /key is wrong/);
  });
});
