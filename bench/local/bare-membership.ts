/**
 * Changes the membership of bare etcd in the fastest order that is safe.
 *
 * - To add members: add as many learners at once as etcd allows, start each after the previous one answers on its
 *   peer port, and promote each as soon as it has caught up.
 * - To remove members: transfer leadership to a remaining member, then remove the highest ordinal first.
 * - To replace a member: remove it, then add it again. A lost member never starts with its old ID.
 */
import type { ChangeOutcome, MemberList } from '../../src/adapters/etcd/member-api.ts';
import type { EtcdId } from '../../src/model/member.ts';
import { clientUrlOf, peerUrlOf } from '../../src/model/member-names-and-urls.ts';
import { poll } from '../harness/poll.ts';
import type { BareCluster } from './bare-cluster.ts';
import { idOf, makeMemberLeader, waitForLeaderAmong } from './leadership.ts';
import { memberOf } from './member-list.ts';

/** A new learner catches up within tens of milliseconds, and a retry costs one round trip. */
const RETRY_MS = 20;

/** Adds the members in `ordinals`, which must have no data, and waits until all of them are voters. */
export async function joinBare(
  cluster: BareCluster,
  ordinals: readonly number[],
  signal: AbortSignal,
): Promise<void> {
  const rest = [...ordinals];
  while (rest.length > 0) {
    await joinBatch(cluster, rest.splice(0, cluster.ground.maxLearners), signal);
  }
}

/** Removes the members whose ordinal is `size` or higher. Their processes then exit on their own. */
export async function shrinkBare(cluster: BareCluster, size: number, signal: AbortSignal): Promise<void> {
  const { names, access } = cluster;
  const staying = cluster.ordinals.filter((ordinal) => ordinal < size);
  const leaving = cluster.ordinals.filter((ordinal) => ordinal >= size).reverse();
  cluster.serve(staying);
  if ((await waitForLeaderAmong(cluster, cluster.ordinals, signal)) >= size) {
    await makeMemberLeader(cluster, cluster.ordinals, 0, signal);
  }
  const leader = await waitForLeaderAmong(cluster, staying, signal);
  for (const ordinal of leaving) {
    const id = await poll(RETRY_MS, signal, () => idOf(cluster, ordinal, leader, signal));
    await retryChange(
      cluster,
      leader,
      () => access.members.remove(clientUrlOf(names, leader), id, signal),
      (list) => memberOf(list, names, ordinal) === undefined,
      signal,
    );
  }
}

/** Kills a member, deletes its data, and waits until its replacement is a voter. */
export async function replaceBare(
  cluster: BareCluster,
  ordinal: number,
  id: EtcdId,
  signal: AbortSignal,
): Promise<void> {
  const { names, access } = cluster;
  await cluster.killAndWipe(ordinal);
  const leader = await waitForLeaderAmong(cluster, cluster.ordinals, signal);
  await retryChange(
    cluster,
    leader,
    () => access.members.remove(clientUrlOf(names, leader), id, signal),
    (list) => memberOf(list, names, ordinal)?.id !== id,
    signal,
  );
  await joinBare(cluster, [ordinal], signal);
}

async function joinBatch(
  cluster: BareCluster,
  ordinals: readonly number[],
  signal: AbortSignal,
): Promise<void> {
  const { names, access } = cluster;
  const before = cluster.ordinals;
  const leader = await waitForLeaderAmong(cluster, before, signal);
  const leaderUrl = clientUrlOf(names, leader);
  for (const ordinal of ordinals) {
    await retryChange(
      cluster,
      leader,
      () => access.members.addLearner(leaderUrl, peerUrlOf(names, ordinal), signal),
      (list) => memberOf(list, names, ordinal) !== undefined,
      signal,
    );
  }
  const listed = [...before, ...ordinals];
  for (const ordinal of ordinals) {
    await cluster.startAndWaitForPeerPort({ ordinal, state: 'existing', listed }, signal);
  }
  for (const ordinal of ordinals) {
    const id = await poll(RETRY_MS, signal, () => idOf(cluster, ordinal, leader, signal));
    await retryChange(
      cluster,
      leader,
      () => access.members.promote(leaderUrl, id, signal),
      (list) => memberOf(list, names, ordinal)?.isLearner === false,
      signal,
    );
  }
  cluster.serve(cluster.ordinals);
}

/** Repeats `change` until it succeeds, or until the member list shows that an unconfirmed attempt was applied. */
async function retryChange(
  { names, access }: BareCluster,
  through: number,
  change: () => Promise<ChangeOutcome>,
  isDone: (list: MemberList) => boolean,
  signal: AbortSignal,
): Promise<void> {
  await poll(RETRY_MS, signal, async () => {
    if ((await change()).kind === 'done') {
      return true;
    }
    const seen = await access.members.listMembers(clientUrlOf(names, through), true, signal);
    return seen.kind === 'answered' && isDone(seen.value);
  });
}
