/** All generated test input derives from one seed, so that a commit gets the same input on every machine. */
import { createCipheriv, createHash } from 'node:crypto';
import { createPrng } from '../simulation/prng.ts';

const text = process.env['QUORATE_TEST_SEED'] ?? '1';
if (!/^\d{1,9}$/.test(text)) {
  throw new Error(`QUORATE_TEST_SEED is "${text}". Set it to a whole number of at most nine digits.`);
}

export const TEST_SEED = Number(text);

/** Replaces `Math.random`. Each test file runs in its own process, and so has its own sequence. */
export const seededRandom: () => number = createPrng(TEST_SEED).next;

const keyStream = createCipheriv('aes-256-ctr', createHash('sha256').update(text).digest(), Buffer.alloc(16));

/** Replaces `randomBytes` for test data: the bytes are incompressible, and differ from call to call. */
export function seededBytes(length: number): Buffer {
  return keyStream.update(Buffer.alloc(length));
}
