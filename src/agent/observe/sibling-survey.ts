import { type Known, unknown } from '../../model/known.ts';
import { etcdIdOfHex } from '../../model/member.ts';
import { type ClusterNames, hostOf, memberNameOf } from '../../model/naming.ts';
import type { Sibling, SiblingAgent, SiblingPod } from '../../model/sibling.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import type { ClusterApi } from '../kubernetes/cluster-api.ts';
import type { TlsSettings } from '../tls/tls-settings.ts';
import type { AgentAddress, AgentHttp, AgentReportStatus } from './agent-http.ts';

export type SiblingSurveyDeps = {
  readonly api: ClusterApi;
  readonly agents: AgentHttp;
  readonly names: ClusterNames;
  readonly agentPort: number;
  readonly channel: TlsSettings['channel'];
  readonly agentTlsPort: number;
  readonly ordinal: number;
};

export type SiblingQuestion = {
  readonly ordinals: readonly number[];
  readonly pods: boolean;
  readonly agents: boolean;
  readonly reach: boolean;
};

/** Asks the API and the agents about the other Pods of the set. */
export async function surveySiblings(
  deps: SiblingSurveyDeps,
  question: SiblingQuestion,
  signal: AbortSignal,
): Promise<readonly Sibling[]> {
  return Promise.all(question.ordinals.map((ordinal) => surveySibling(deps, ordinal, question, signal)));
}

async function surveySibling(
  deps: SiblingSurveyDeps,
  ordinal: number,
  question: SiblingQuestion,
  signal: AbortSignal,
): Promise<Sibling> {
  const pod: Known<SiblingPod> = question.pods
    ? await deps.api.readPod(memberNameOf(deps.names, ordinal), signal)
    : unknown('the API was not asked');
  if (!question.agents || (pod.known && pod.value.kind === 'absent')) {
    return { ordinal, pod, agent: { kind: 'silent' } };
  }
  let agent: SiblingAgent = { kind: 'silent' };
  for (const address of addressesOf(deps, ordinal, pod)) {
    agent = await askAgent(deps, address, { ordinal, pod }, question.reach, signal);
    if (agent.kind === 'answers') {
      break;
    }
  }
  return { ordinal, pod, agent };
}

/** The API knows a Pod's address before DNS does, and asking DNS too early caches its "no" (F7). */
function addressesOf(
  deps: SiblingSurveyDeps,
  ordinal: number,
  pod: Known<SiblingPod>,
): readonly AgentAddress[] {
  const address = pod.known && pod.value.kind === 'present' ? pod.value.address : '';
  const name = hostOf(deps.names, ordinal);
  const host = address === '' ? name : urlHostOf(address);
  const plain = { origin: `http://${host}:${deps.agentPort}` };
  const secure = { origin: `https://${host}:${deps.agentTlsPort}`, serverName: name };
  switch (deps.channel) {
    case 'plain':
      return [plain];
    case 'either':
      // A sibling that is there already answers nobody who shows nothing.
      return [secure, plain];
    case 'tls':
      return [secure];
  }
}

async function askAgent(
  { agents, ordinal }: SiblingSurveyDeps,
  address: AgentAddress,
  asked: Pick<Sibling, 'ordinal' | 'pod'>,
  reach: boolean,
  signal: AbortSignal,
): Promise<SiblingAgent> {
  const report = await agents.status(address, signal);
  if (report.kind === 'silent') {
    return report;
  }
  const { decision, hasData, data, etcd, room, diskPace } = report.status;
  const runsCluster = etcdIdOfHex(etcd.clusterId ?? '');
  const asks = reach && decision.stage === 'serving';
  return {
    kind: 'answers',
    stage: decision.stage,
    decides: decision.kind,
    hasData,
    isEmpty: isOf(report.status, asked) && saysEmpty(report.status),
    etcdVersion: etcd.version,
    canReachMe: asks ? await agents.canReach(address, ordinal, signal) : 'unasked',
    ...(room === undefined ? {} : { room }),
    ...(diskPace === undefined ? {} : { diskPace }),
    ...(runsCluster === undefined ? {} : { runsCluster }),
    ...(data == null ? {} : { hasDataOf: data.clusterId }),
  };
}

/** An address may have gone on to another Pod, whose volume says nothing of the one that is meant. */
function isOf(status: AgentReportStatus, { ordinal, pod }: Pick<Sibling, 'ordinal' | 'pod'>): boolean {
  const podUid = pod.known && pod.value.kind === 'present' ? pod.value.podUid : undefined;
  return status.ordinal === ordinal && (podUid === undefined || status.podUid === podUid);
}

/** Agents of 0.1 do not say it: their volume is empty if it has an ID and no data, since only what was read has one. */
function saysEmpty({ isEmpty, volumeId, hasData }: AgentReportStatus): boolean {
  return isEmpty ?? (volumeId !== null && !hasData);
}
