import type { MemberApi } from '../../adapters/etcd/member-api.ts';
import type { ActionResult } from './action-result.ts';

/** etcd writes concurrent proposals with one disk sync. */
const PROPOSALS_AT_ONCE = 50;

/** Proposes `count` no-op raft entries through the member at `clientUrl`, and stops at the first failure. */
export async function proposeNoOpEntries(
  members: Pick<MemberApi, 'flushChanges'>,
  clientUrl: string,
  count: number,
  signal: AbortSignal,
): Promise<ActionResult> {
  for (let left = count; left > 0; left -= PROPOSALS_AT_ONCE) {
    const length = Math.min(left, PROPOSALS_AT_ONCE);
    const written = await Promise.all(Array.from({ length }, () => members.flushChanges(clientUrl, signal)));
    if (written.includes(false)) {
      return { kind: 'failed', why: 'etcd did not acknowledge a no-op raft entry' };
    }
  }
  return { kind: 'done' };
}
