/** Collects the facts about the source of a live migration that the checks need. Changes nothing. */

import type { EtcdId, Member } from '../../model/member.ts';
import type { SourceReport, SurveyedMember, SurveyedSource } from '../../model/migration/source-report.ts';
import type { MaintenanceApi, MemberApi, MemberList } from './member-api.ts';
import type { PeerHttp } from './peer-http.ts';
import type { SourceApi } from './source-api.ts';

export type SurveyDeps = {
  readonly source: SourceApi;
  readonly members: Pick<MemberApi, 'listMembers'>;
  readonly maintenance: Pick<MaintenanceApi, 'status'>;
  readonly peers: Pick<PeerHttp, 'localMembers'>;
};

/** Every endpoint must respond, and all must belong to one cluster. `isIncluded` selects the members to report. */
export async function surveySource(
  deps: SurveyDeps,
  endpoints: readonly string[],
  isIncluded: (member: Member) => boolean,
  signal: AbortSignal,
): Promise<SourceReport> {
  const answers = await Promise.all(endpoints.map((endpoint) => listAt(deps, endpoint, signal)));
  const lists = answers.filter((answer) => 'list' in answer);
  const [first] = lists;
  const failure = answers.find((answer) => 'why' in answer);
  if (failure !== undefined || first === undefined) {
    return failure ?? { kind: 'unreachable', why: 'no endpoint is specified' };
  }

  const { clusterId, members } = first.list;
  const other = lists.find(({ list }) => list.clusterId !== clusterId);
  if (other !== undefined) {
    return {
      kind: 'unreachable',
      why: `${first.endpoint} and ${other.endpoint} belong to different clusters`,
    };
  }

  const surveyed = members
    .filter(isIncluded)
    .map((member) => surveyMember(deps, { member, clusterId, endpoint: first.endpoint }, signal));
  return {
    kind: 'surveyed',
    clusterId,
    isAuthEnabled: first.isAuthEnabled,
    members: await Promise.all(surveyed),
  };
}

type Listed = { readonly endpoint: string; readonly list: MemberList; readonly isAuthEnabled: boolean };

async function listAt(
  { source, members }: SurveyDeps,
  endpoint: string,
  signal: AbortSignal,
): Promise<Listed | Exclude<SourceReport, SurveyedSource>> {
  const access = await source.checkAccess(endpoint, signal);
  if (access.kind !== 'granted') {
    return { kind: access.kind, why: `${endpoint}: ${access.why}` };
  }
  const read = await source.confirmQuorum(endpoint, signal);
  const list = read.kind === 'unknown' ? read : await members.listMembers(endpoint, true, signal);
  return list.kind === 'unknown'
    ? { kind: 'unreachable' as const, why: `${endpoint}: ${list.why}` }
    : { endpoint, list: list.value, isAuthEnabled: access.isAuthEnabled };
}

type Subject = { readonly member: Member; readonly clusterId: EtcdId; readonly endpoint: string };

async function surveyMember(
  deps: SurveyDeps,
  subject: Subject,
  signal: AbortSignal,
): Promise<SurveyedMember> {
  const {
    name,
    isLearner,
    peerUrls: [peerUrl = ''],
  } = subject.member;
  const [status, peer] = await Promise.all([
    findStatus(deps, subject, signal),
    deps.peers.localMembers(peerUrl, signal),
  ]);
  const isOther = peer.kind === 'answered' && peer.value.clusterId !== subject.clusterId;
  const peerProblem =
    peer.kind === 'unknown' ? peer.why : isOther ? 'it belongs to another cluster' : undefined;
  return { name, isLearner, peerUrl, status, ...(peerProblem === undefined ? {} : { peerProblem }) };
}

async function findStatus(
  { maintenance }: SurveyDeps,
  subject: Subject,
  signal: AbortSignal,
): Promise<SurveyedMember['status']> {
  const problems: string[] = [];
  for (const clientUrl of candidateUrls(subject)) {
    // The first call also connects and checks the password, which can use up its deadline on a busy member.
    const first = await maintenance.status(clientUrl, signal);
    const answer = first.kind === 'answered' ? first : await maintenance.status(clientUrl, signal);
    if (answer.kind === 'answered' && answer.value.memberId === subject.member.id) {
      const { version, revision = 0n, dbSizeBytes, errors } = answer.value;
      return { clientUrl, version, revision: Number(revision), dbSizeBytes, errors: [...errors] };
    }
    problems.push(`${clientUrl}: ${answer.kind === 'unknown' ? answer.why : 'another member responds'}`);
  }
  return { problem: problems[0] ?? 'it has no URL' };
}

/**
 * Returns the URLs that may lead to a member. Members often advertise a wildcard address, or a Service that also leads
 * to other members, so the host of the peer URL comes first.
 */
function candidateUrls({ member, endpoint }: Subject): readonly string[] {
  const host = URL.parse(member.peerUrls[0] ?? '')?.hostname;
  const { protocol, port } = new URL(endpoint);
  const isLocal = (url: string): boolean =>
    /^(0\.0\.0\.0|localhost|\[::1?\])$/.test(URL.parse(url)?.hostname ?? 'localhost');
  const advertised = member.clientUrls.filter((url) => !isLocal(url));
  const onPeerHost = advertised.filter((url) => new URL(url).hostname === host);
  return [
    ...new Set([
      ...onPeerHost,
      ...(host === undefined ? [] : [`${protocol}//${host}:${port}`]),
      ...advertised,
    ]),
  ];
}
