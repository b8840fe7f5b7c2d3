/** Checks the member list that marks the end of a step. */
import type { MemberList } from '../../src/adapters/etcd/member-api.ts';
import type { EtcdId, Member } from '../../src/model/member.ts';
import { type ClusterNames, clientUrlOf, peerUrlOf } from '../../src/model/member-names-and-urls.ts';
import { signalWithTimeout } from '../../src/runtime/abort-signals.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import type { EtcdAccess } from './etcd-access.ts';

export type DesiredMembers = {
  readonly size: number;
  /** The ID of a member that lost its disk and must no longer be listed. */
  readonly without: EtcdId | null;
};

/** Returns whether the list contains exactly the members 0 to `size` - 1, all of them voters. */
export function matchesDesiredMembers(
  list: MemberList,
  names: ClusterNames,
  { size, without }: DesiredMembers,
): boolean {
  const desired = ordinalsBelow(size).map((ordinal) => peerUrlOf(names, ordinal));
  const urls = list.members.map((member) => member.peerUrls.join());
  return (
    list.members.every((member) => !member.isLearner && member.id !== without) &&
    urls.sort().join() === desired.sort().join()
  );
}

export function memberOf(list: MemberList, names: ClusterNames, ordinal: number): Member | undefined {
  const peerUrl = peerUrlOf(names, ordinal);
  return list.members.find((member) => member.peerUrls.includes(peerUrl));
}

/** Detects changes that have no notification, such as a call that was applied although its response was lost. */
const POLL_MS = 250;

/**
 * Waits until the member with ordinal `through` returns a linearizable member list that matches `desired`.
 *
 * `watchChanges` is called before each request, and returns a function that waits for the next change. That function
 * may resolve early but not late, and must stop when its signal is aborted.
 *
 * @throws Error with the last observed list if `signal` is aborted
 */
export async function waitForDesiredMemberList(
  access: Pick<EtcdAccess, 'members'>,
  names: ClusterNames,
  desired: DesiredMembers,
  through: number,
  watchChanges: () => (signal: AbortSignal) => Promise<unknown>,
  signal: AbortSignal,
): Promise<void> {
  let seen = 'no list was received';
  while (!signal.aborted) {
    const next = watchChanges();
    const answer = await access.members.listMembers(clientUrlOf(names, through), true, signal);
    if (answer.kind === 'answered' && matchesDesiredMembers(answer.value, names, desired)) {
      return;
    }
    seen = answer.kind === 'answered' ? describe(answer.value) : answer.why;
    await next(signalWithTimeout(signal, POLL_MS)).catch(() => undefined);
  }
  throw new Error(`the member list did not reach the desired state; last result: ${seen}`);
}

function describe(list: MemberList): string {
  return list.members
    .map((member) => `${member.peerUrls.join('+')}${member.isLearner ? ' (learner)' : ''}`)
    .join(', ');
}
