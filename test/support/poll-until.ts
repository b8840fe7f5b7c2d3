import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';

/** The limit counts attempts, not time. It amounts to about 30 s if each attempt returns immediately. */
const ATTEMPTS_MAX = 6_000;
const PAUSE_MS = 5;

/**
 * Calls `probe` until it returns a value other than undefined.
 * @throws AssertionError if it never does
 */
export async function untilDefined<T>(probe: () => Promise<T | undefined>): Promise<T> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const value = await probe();
    if (value !== undefined) {
      return value;
    }
    await delay(PAUSE_MS);
  }
  assert.fail(`the condition was not met after ${ATTEMPTS_MAX} attempts`);
}

/** Calls `holds` until it returns true, with the same limit of attempts. */
export async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  await untilDefined(async () => (await holds()) || undefined);
}
