import assert from 'node:assert/strict';
import { type RealApiClient, valueAt } from '../support/real-api-server-client.ts';

/** A reconcile starts within a second of its trigger. */
const DELETED_MS_MAX = 20_000;

/** Waits until the object at `path` is gone or terminating. No controller runs that would remove its finalizers. */
export async function untilDeleted(client: RealApiClient, path: string): Promise<void> {
  const deadline = AbortSignal.timeout(DELETED_MS_MAX);
  for (;;) {
    const { status, body } = await client.send('GET', path);
    if (status === 404 || valueAt(body, 'metadata.deletionTimestamp') !== undefined) {
      return;
    }
    assert.ok(!deadline.aborted, `${path} still exists`);
  }
}
