import type { MaintenanceApi, MemberApi, MemberList } from '../../adapters/etcd/member-api.ts';
import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import type { SourceApi } from '../../adapters/etcd/source-api.ts';
import type { VoterStatus } from '../../model/agent-observed-state.ts';
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import { type EtcdId, type Member, votersOf } from '../../model/member.ts';
import type { LeaderReport, VotersReport } from '../../model/member-list-query-result.ts';
import { type ClusterNames, clientUrlOf, peerUrlOf } from '../../model/member-names-and-urls.ts';
import { type MigrationRecord, trustedSourceUrls } from '../../model/migration/migration-record.ts';
import { withSourceMembers } from '../../model/migration/source-members.ts';
import { withAbortScope } from '../../runtime/abort-signals.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { TlsSettings } from '../tls/tls-settings.ts';
import { contactMembers } from './contact-members.ts';
import type { AddressBook } from './host-name-resolver.ts';

export type VotersSurveyDeps = {
  readonly members: MemberApi;
  readonly maintenance: MaintenanceApi;
  readonly peers: PeerHttp;
  /** Needed only for queries during a live migration. */
  readonly source?: Pick<SourceApi, 'confirmQuorum'>;
  readonly addresses: AddressBook;
  readonly clock: Clock;
  readonly names: ClusterNames;
  readonly ordinal: number;
  readonly channel?: TlsSettings['channel'];
};

/** Which members to query, and which responses to trust. */
export type VotersQuery = {
  /** The ordinals to query for the member list. A voter queries only itself. */
  readonly ordinals: readonly number[];
  /** Only responses from this cluster are trusted. Null trusts any cluster, which is safe only for the local etcd. */
  readonly clusterId: EtcdId | null;
  /** Whether to also connect to the peer port of every listed member. */
  readonly contacts: boolean;
  /** The live migration in progress. Its source is queried too, unless only the local etcd is. */
  readonly migration?: MigrationRecord | undefined;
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
    const behind = answers.find(({ isBehind }) => isBehind);
    return behind === undefined
      ? localReport(deps, query, answers, signal)
      : { kind: 'silent', why: behind.why, isSourceBehind: true };
  }
  const { clusterId } = trusted.list;
  const members = markSource(deps, query, trusted.list.members);
  const statuses = answers.flatMap((answer) =>
    answer.status?.clusterId === clusterId ? [answer.status] : [],
  );
  return {
    kind: 'linearizable',
    clusterId,
    members: await contactMembers(deps, members, query.contacts, signal),
    leader: leaderAmong(members, statuses),
    observedAtMs: deps.clock.nowMs(),
  };
}

function markSource(
  { names }: VotersSurveyDeps,
  { migration }: VotersQuery,
  members: readonly Member[],
): readonly Member[] {
  return migration === undefined ? members : withSourceMembers(names, migration.members, members);
}

type MemberAnswer = {
  /** Negative for a member of a migration's source. */
  readonly ordinal: number;
  readonly list: MemberList | undefined;
  readonly status: EtcdStatus | undefined;
  readonly why: string;
  /** Set for a source that has a quorum, but not the revision that it had reached. */
  readonly isBehind?: boolean;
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
    const queries = [
      ...query.ordinals.map((ordinal) =>
        queryMember(deps, ordinal, clientUrlOf(deps.names, ordinal), querySignal),
      ),
      ...queryTlsMembers(deps, query, querySignal),
      ...querySource(deps, query, querySignal),
    ];
    const requests = queries.map(async (pending) => {
      const answer = await pending;
      answers.push(answer);
      if (isConclusive(answer, query) && answers.length < requests.length) {
        stop();
      }
    });
    await Promise.all(requests);
    return answers;
  });
}

/** While TLS is being disabled, a member that joins may find only voters that still require it. */
function queryTlsMembers(
  deps: VotersSurveyDeps,
  { ordinals }: VotersQuery,
  signal: AbortSignal,
): readonly Promise<MemberAnswer>[] {
  if (deps.channel !== 'either' || deps.names.clientScheme === 'https') {
    return [];
  }
  const names = { ...deps.names, clientScheme: 'https' } as const;
  return ordinals
    .filter((ordinal) => ordinal !== deps.ordinal)
    .map(async (ordinal) => ({
      ...(await queryMember(deps, ordinal, clientUrlOf(names, ordinal), signal)),
      why: '',
    }));
}

function querySource(
  deps: VotersSurveyDeps,
  query: VotersQuery,
  signal: AbortSignal,
): readonly Promise<MemberAnswer>[] {
  const { migration, ordinals } = query;
  if (migration === undefined || ordinals.includes(deps.ordinal)) {
    return [];
  }

  return trustedSourceUrls(migration).map(async (clientUrl) => {
    const rejected = (why: string): MemberAnswer => ({
      ordinal: -1,
      list: undefined,
      status: undefined,
      why,
    });
    // etcd 3.4 always returns its local member list, which is current only after a linearizable read.
    const read = migration.minor === 4 ? await deps.source?.confirmQuorum(clientUrl, signal) : undefined;
    if (read?.kind === 'unknown') {
      return rejected(read.why);
    }

    const answer = await queryMember(deps, -1, clientUrl, signal);
    const { revision } = answer.status ?? {};
    if (revision === undefined) {
      return rejected(answer.why || `${clientUrl} did not report its status`);
    }
    if (revision >= migration.revision || migration.lost !== undefined) {
      return answer;
    }

    const why = `${clientUrl} is at revision ${revision}, but the source had reached ${migration.revision}`;
    // A lagging member can report an earlier revision until a linearizable read has passed.
    const again = isTrusted(answer.list, query)
      ? await deps.maintenance.status(clientUrl, signal)
      : undefined;
    const isBehind = again?.kind === 'answered' && (again.value.revision ?? revision) < migration.revision;
    return { ...rejected(why), isBehind };
  });
}

async function queryMember(
  deps: VotersSurveyDeps,
  ordinal: number,
  clientUrl: string,
  signal: AbortSignal,
): Promise<MemberAnswer> {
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
      const members = await contactMembers(
        deps,
        markSource(deps, query, answer.value.members),
        false,
        signal,
      );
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
  const { raftTerm, revision, dbSizeBytes } = latest;
  return { id: leader.id, clientUrl, raftIndex, raftTerm, revision, dbSizeBytes };
}

/**
 * Returns the status of each responding voter. Skips voters whose peer port does not respond. With `flushes`, each
 * voter first finishes its compaction and updates its size in use.
 */
export async function statusesOfVoters(
  { maintenance }: { readonly maintenance: MaintenanceApi },
  voters: VotersReport,
  flushes: boolean,
  signal: AbortSignal,
): Promise<ReadonlyMap<EtcdId, VoterStatus>> {
  const statuses = new Map<EtcdId, VoterStatus>();
  if (voters.kind !== 'linearizable') {
    return statuses;
  }
  const answering = votersOf(voters.members).filter((voter) => voter.contact.kind === 'answers');
  await Promise.all(
    answering.map(async ({ id, clientUrls: [clientUrl] }) => {
      if (clientUrl === undefined) {
        return;
      }
      const flush = flushes ? await maintenance.flushCompaction(clientUrl, signal) : undefined;
      const answer = await maintenance.status(clientUrl, signal);
      if (answer.kind === 'answered') {
        statuses.set(id, {
          ...answer.value,
          ...(flush?.kind === 'unknown' ? { flushError: flush.why } : {}),
        });
      }
    }),
  );
  return statuses;
}
