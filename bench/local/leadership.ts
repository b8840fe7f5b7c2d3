/** Finds the leader of a cluster and transfers leadership. */

import type { EtcdId } from '../../src/model/member.ts';
import { clientUrlOf } from '../../src/model/member-names-and-urls.ts';
import { findLeader } from '../../src/playground/demo/choose-member.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import { poll } from '../harness/poll.ts';
import { memberOf } from './member-list.ts';
import type { TestCluster } from './test-cluster.ts';

type ClusterHandle = Pick<TestCluster, 'names' | 'access'>;

/** An election takes 1 to 2 s, and a poll takes about 1 ms. */
const POLL_MS = 20;

/**
 * Waits until one of `ordinals` is the leader, and returns its ordinal.
 *
 * @throws the abort reason if `signal` is aborted first
 */
export async function waitForLeaderAmong(
  { names, access }: ClusterHandle,
  ordinals: readonly number[],
  signal: AbortSignal,
): Promise<number> {
  const among = ordinals.map((ordinal) => ({ ordinal, clientUrl: clientUrlOf(names, ordinal) }));
  return poll(POLL_MS, signal, () => findLeader(among, access.maintenance, signal));
}

/**
 * Transfers leadership to the member with `ordinal`.
 *
 * @throws the abort reason if `signal` is aborted first
 */
export async function makeMemberLeader(
  cluster: ClusterHandle,
  ordinals: readonly number[],
  ordinal: number,
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    const leader = await waitForLeaderAmong(cluster, ordinals, signal);
    if (leader === ordinal) {
      return;
    }
    const target = await idOf(cluster, ordinal, leader, signal);
    if (target !== undefined) {
      await cluster.access.members.moveLeader(clientUrlOf(cluster.names, leader), target, signal);
    }
    await pause(POLL_MS, signal);
  }
}

/** Returns the ID of member `ordinal` according to member `through`, or undefined if the ID is not known. */
export async function idOf(
  { names, access }: ClusterHandle,
  ordinal: number,
  through: number,
  signal: AbortSignal,
): Promise<EtcdId | undefined> {
  const answer = await access.members.listMembers(clientUrlOf(names, through), true, signal);
  return answer.kind === 'answered' ? memberOf(answer.value, names, ordinal)?.id : undefined;
}
