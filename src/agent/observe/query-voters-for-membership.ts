import type { MaintenanceApi, MemberApi, MemberList } from '../../adapters/etcd/member-api.ts';
import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import type { EtcdId, Member } from '../../model/member.ts';
import type {
  ContactedMember,
  LeaderReport,
  PeerContact,
  VotersReport,
} from '../../model/member-list-query-result.ts';
import { type ClusterNames, clientUrlOf, peerUrlOf } from '../../model/member-names-and-urls.ts';
import { withAbortScope } from '../../runtime/abort-signals.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { AddressBook } from './host-name-resolver.ts';

export type VotersSurveyDeps = {
  readonly members: MemberApi;
  readonly maintenance: MaintenanceApi;
  readonly peers: PeerHttp;
  readonly addresses: AddressBook;
  readonly clock: Clock;
  readonly names: ClusterNames;
  readonly ordinal: number;
};

/** Which members to query, and which responses to trust. */
export type VotersQuery = {
  /** The ordinals to query for the member list. A voter queries only itself. */
  readonly ordinals: readonly number[];
  /** Only responses from this cluster are trusted. Null trusts any cluster, which is safe only for the local etcd. */
  readonly clusterId: EtcdId | null;
  /** Whether to also connect to the peer port of every listed member. */
  readonly contacts: boolean;
};

/** Queries the voters for the cluster's membership. */
export async function surveyVoters(
  deps: VotersSurveyDeps,
  query: VotersQuery,
  signal: AbortSignal,
): Promise<VotersReport> {
  const answers = await queryMembers(deps, query, signal);
  const trusted =
    answers.find((answer) => isConclusive(answer, query)) ??
    answers.find((answer) => isTrusted(answer.list, query));
  if (trusted?.list === undefined) {
    return localReport(deps, query, answers, signal);
  }
  const { clusterId, members } = trusted.list;
  const statuses = answers.flatMap((answer) =>
    answer.status?.clusterId === clusterId ? [answer.status] : [],
  );
  return {
    kind: 'linearizable',
    clusterId,
    members: await contactAll(deps, members, query.contacts, signal),
    leader: leaderAmong(members, statuses),
    observedAtMs: deps.clock.nowMs(),
  };
}

type MemberAnswer = {
  readonly ordinal: number;
  readonly list: MemberList | undefined;
  readonly status: EtcdStatus | undefined;
  readonly why: string;
};

/**
 * Queries all members in parallel, and returns the responses in order of arrival. The first conclusive response aborts
 * the rest.
 */
function queryMembers(
  deps: VotersSurveyDeps,
  query: VotersQuery,
  signal: AbortSignal,
): Promise<readonly MemberAnswer[]> {
  return withAbortScope(signal, async (querySignal, stop) => {
    const answers: MemberAnswer[] = [];
    const requests = query.ordinals.map(async (ordinal) => {
      const answer = await queryMember(deps, ordinal, querySignal);
      answers.push(answer);
      if (isConclusive(answer, query) && answers.length < requests.length) {
        stop();
      }
    });
    await Promise.all(requests);
    return answers;
  });
}

async function queryMember(
  deps: VotersSurveyDeps,
  ordinal: number,
  signal: AbortSignal,
): Promise<MemberAnswer> {
  const clientUrl = clientUrlOf(deps.names, ordinal);
  const [list, status] = await Promise.all([
    deps.members.listMembers(clientUrl, true, signal),
    deps.maintenance.status(clientUrl, signal),
  ]);
  return {
    ordinal,
    list: list.kind === 'answered' ? list.value : undefined,
    status: status.kind === 'answered' ? status.value : undefined,
    why: list.kind === 'answered' ? '' : list.why,
  };
}

/** A linearizable list and a known leader are conclusive, so there is no need to wait for members that are down. */
function isConclusive(answer: MemberAnswer, query: VotersQuery): boolean {
  return isTrusted(answer.list, query) && answer.status !== undefined && answer.status.leaderId !== null;
}

function isTrusted(list: MemberList | undefined, query: VotersQuery): boolean {
  return list !== undefined && (query.clusterId === null || list.clusterId === query.clusterId);
}

/**
 * Falls back to the local lists of individual members if no quorum confirmed a list. A local list does not prove that a
 * member is absent.
 */
async function localReport(
  deps: VotersSurveyDeps,
  query: VotersQuery,
  answers: readonly MemberAnswer[],
  signal: AbortSignal,
): Promise<VotersReport> {
  // High ordinals are queried just in case. They fail first, and usually have no Pod, so their errors would mislead.
  const byOrdinal = answers.toSorted((a, b) => a.ordinal - b.ordinal);
  const why = byOrdinal.find((answer) => answer.why !== '')?.why ?? 'there is no member to query';
  const lists = await Promise.all(
    query.ordinals.map(async (ordinal) => {
      const peerUrl = peerUrlOf(deps.names, ordinal);
      return { peerUrl, answer: await deps.peers.localMembers(peerUrl, signal) };
    }),
  );
  let foreign: VotersReport | undefined;
  for (const { peerUrl, answer } of lists) {
    if (answer.kind === 'unknown') {
      continue;
    }
    if (isTrusted(answer.value, query)) {
      const members = await contactAll(deps, answer.value.members, false, signal);
      return { kind: 'local-list', clusterId: answer.value.clusterId, members, why };
    }
    foreign ??= { kind: 'foreign', clusterId: answer.value.clusterId, from: peerUrl };
  }
  return foreign ?? { kind: 'silent', why };
}

function leaderAmong(members: readonly Member[], statuses: readonly EtcdStatus[]): LeaderReport | null {
  const latest = statuses
    .filter((status) => status.leaderId !== null)
    .toSorted((a, b) => Number(b.raftTerm - a.raftTerm))[0];
  const leader = members.find((member) => member.id === latest?.leaderId);
  const clientUrl = leader?.clientUrls[0];
  if (latest === undefined || leader === undefined || clientUrl === undefined) {
    return null;
  }
  const raftIndex = statuses.map((status) => status.raftIndex).toSorted((a, b) => Number(b - a))[0] ?? 0n;
  return { id: leader.id, clientUrl, raftIndex, raftTerm: latest.raftTerm };
}

/** The contact of a member that was not dialed. `silent` prevents any decision that depends on contacts. */
const NOT_DIALED: PeerContact = { kind: 'silent' };

async function contactAll(
  deps: VotersSurveyDeps,
  members: readonly Member[],
  dial: boolean,
  signal: AbortSignal,
): Promise<readonly ContactedMember[]> {
  if (!dial) {
    return members.map((member) => ({ ...member, contact: NOT_DIALED }));
  }
  const hosts = await Promise.all(members.map((member) => addressOfMember(deps, member, signal)));
  return Promise.all(
    members.map(async (member, position) => {
      const contact = await contactMember(deps, member, position, hosts, signal);
      return { ...member, contact };
    }),
  );
}

async function addressOfMember(
  deps: VotersSurveyDeps,
  member: Member,
  signal: AbortSignal,
): Promise<string | undefined> {
  const peerUrl = member.peerUrls[0];
  return peerUrl === undefined ? undefined : deps.addresses.addressOf(new URL(peerUrl).hostname, signal);
}

/**
 * Connects to a member's peer port. Peer names must resolve to distinct addresses: 23 of 23 joins failed when one name
 * resolved to the wrong member (F34).
 */
async function contactMember(
  deps: VotersSurveyDeps,
  member: Member,
  position: number,
  addresses: readonly (string | undefined)[],
  signal: AbortSignal,
): Promise<PeerContact> {
  const address = addresses[position];
  const peerUrl = member.peerUrls[0];
  if (address === undefined || peerUrl === undefined) {
    return { kind: 'unresolved' };
  }
  const duplicate = addresses.findIndex((other, index) => index !== position && other === address);
  if (duplicate >= 0) {
    return {
      kind: 'misdirected',
      why: `the URL resolves to ${address}, the same address as another member's peer URL`,
    };
  }
  return deps.peers.contact(peerUrl, signal);
}
