/** Decides whether clients may be sent to a member. */

import { refusalIn } from '../../adapters/etcd/classify-error.ts';
import type { Answer, MemberApi } from '../../adapters/etcd/member-api.ts';
import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import {
  type ClusterNames,
  hostOf,
  ordinalOfMember,
  peerUrlOf,
  type Scheme,
} from '../../model/member-names-and-urls.ts';
import type { AddressBook } from '../observe/host-name-resolver.ts';

/** Whether the member is ready, and a clause that explains why or why not. */
type Readiness = { readonly ready: boolean; readonly why: string };

/**
 * Checks readiness. A member is ready if it is a voter of a formed cluster and a linearizable read through it succeeds
 * now.
 */
export async function checkMemberReadiness(
  status: AgentStatus,
  members: MemberApi,
  clientUrl: string,
  signal: AbortSignal,
): Promise<Readiness> {
  const { decision, etcd } = status;
  if (decision.stage !== 'serving' || etcd.state !== 'running' || etcd.isLearner) {
    return { ready: false, why: `${decision.reason}: ${decision.message}` };
  }
  const list = await members.listMembers(clientUrl, true, signal);
  return list.kind === 'answered'
    ? { ready: true, why: 'the member is a voter and a linearizable read succeeded' }
    : { ready: false, why: `linearizable read failed: ${list.why}` };
}

/**
 * Returns whether clients may be sent to an etcd that gave this response on its client port. An etcd that rejects its
 * agent also counts as serving: a user enabled authentication manually, and the agent cannot change that.
 */
export function canAcceptClients(answer: Answer<unknown>, isDefragDue: boolean): boolean {
  if (answer.kind === 'answered') {
    return !isDefragDue;
  }
  const refusal = refusalIn(answer.why);
  return refusal !== undefined && refusal !== 'not-reached';
}

type ReachDeps = {
  readonly peers: Pick<PeerHttp, 'localMembers'>;
  readonly addresses: Pick<AddressBook, 'addressOf'>;
  readonly names: ClusterNames;
  /** During a change of scheme, a member may listen with either scheme. */
  readonly schemes: readonly Scheme[];
};

/**
 * Returns whether this Pod can connect to the etcd of `ordinal`. The DNS name may resolve to the wrong etcd: to a
 * cluster other than this member's `clusterId` (F35), or to another member of this cluster (F34).
 */
export async function canReach(
  { peers, addresses, names, schemes }: ReachDeps,
  clusterId: string | null,
  ordinal: number,
  signal: AbortSignal,
): Promise<boolean> {
  const answers = await Promise.all(
    schemes.map((peerScheme) => peers.localMembers(peerUrlOf({ ...names, peerScheme }, ordinal), signal)),
  );
  const lists = answers.flatMap((answer) => (answer.kind === 'answered' ? [answer.value] : []));
  const list = lists.find((each) => each.clusterId === clusterId);
  if (list === undefined) {
    return false;
  }
  const listed = list.members.flatMap((member) => ordinalOfMember(names, member) ?? []);
  const others = listed.filter((other) => other !== ordinal);
  const [targetAddress, ...otherAddresses] = await Promise.all(
    [ordinal, ...others].map((each) => addresses.addressOf(hostOf(names, each), signal)),
  );
  return targetAddress !== undefined && !otherAddresses.includes(targetAddress);
}
