import { type Known, unknown } from '../../model/known-or-unknown-value.ts';
import { etcdIdOfHex } from '../../model/member.ts';
import { type ClusterNames, hostOf, memberNameOf } from '../../model/member-names-and-urls.ts';
import type { PeerLinks } from '../../model/peer-links.ts';
import type { Sibling, SiblingAgent, SiblingPod } from '../../model/peer-pod-state.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import type { KubernetesClient } from '../kubernetes/kubernetes-client-interface.ts';
import type { TlsSettings } from '../tls/tls-settings.ts';
import type { AgentAddress, AgentHttp, AgentReportStatus } from './peer-agent-http-client.ts';

export type SiblingSurveyDeps = {
  readonly api: Pick<KubernetesClient, 'readPod'>;
  readonly agents: AgentHttp;
  readonly names: ClusterNames;
  readonly agentPort: number;
  readonly channel: TlsSettings['channel'];
  readonly agentTlsPort: number;
  readonly ordinal: number;
};

export type SiblingQuery = {
  readonly ordinals: readonly number[];
  readonly pods: boolean;
  readonly agents: boolean;
  readonly reach: boolean;
};

/** Queries the Kubernetes API and the other agents about the other Pods of the StatefulSet. */
export async function queryOtherPods(
  deps: SiblingSurveyDeps,
  query: SiblingQuery,
  signal: AbortSignal,
): Promise<readonly Sibling[]> {
  return Promise.all(query.ordinals.map((ordinal) => surveySibling(deps, ordinal, query, signal)));
}

async function surveySibling(
  deps: SiblingSurveyDeps,
  ordinal: number,
  query: SiblingQuery,
  signal: AbortSignal,
): Promise<Sibling> {
  const pod: Known<SiblingPod> = query.pods
    ? await deps.api.readPod(memberNameOf(deps.names, ordinal), signal)
    : unknown('the Kubernetes API was not queried');
  if (!query.agents || (pod.known && pod.value.kind === 'absent')) {
    return { ordinal, pod, agent: { kind: 'silent' } };
  }
  let agent: SiblingAgent = { kind: 'silent' };
  for (const address of addressesOf(deps, ordinal, pod)) {
    agent = await queryAgent(deps, address, { ordinal, pod }, query.reach, signal);
    if (agent.kind === 'answers') {
      break;
    }
  }
  return { ordinal, pod, agent };
}

/** A serving voter, and the address at which its agent has responded. */
export type LinkedVoter = PeerLinks & { readonly ordinal: number; readonly address: AgentAddress };

/** Returns the raft connections of another member. A member whose Pod is also stopping is not asked. */
export async function queryLinks(
  deps: SiblingSurveyDeps,
  ordinal: number,
  signal: AbortSignal,
): Promise<LinkedVoter | 'stopping' | undefined> {
  const pod = await deps.api.readPod(memberNameOf(deps.names, ordinal), signal);
  const present = pod.known && pod.value.kind === 'present' ? pod.value : undefined;
  if (present?.deleting) {
    return 'stopping';
  }

  const addresses = present?.running ? addressesOf(deps, ordinal, pod) : [];
  const reports = addresses.map(async (address) => {
    const links = await deps.agents.links(address, signal);
    return links && { ...links, ordinal, address };
  });
  return (await Promise.all(reports)).find(Boolean);
}

/**
 * Returns the addresses to try. Prefers the Pod IP: the API has it before DNS does, and an early DNS query caches a
 * negative response (F7).
 */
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
      // An agent that has already switched to TLS rejects clients without a certificate.
      return [secure, plain];
    case 'tls':
      return [secure];
  }
}

async function queryAgent(
  { agents, ordinal }: SiblingSurveyDeps,
  address: AgentAddress,
  target: Pick<Sibling, 'ordinal' | 'pod'>,
  reach: boolean,
  signal: AbortSignal,
): Promise<SiblingAgent> {
  const report = await agents.status(address, signal);
  if (report.kind === 'silent') {
    return report;
  }

  const { decision, hasData, data, etcd, room, diskPace, copiedAtIndex, verifiedAtIndex } = report.status;
  const leaderId = etcdIdOfHex(etcd.leaderId ?? '');
  const runsCluster = etcdIdOfHex(etcd.clusterId ?? '');
  const checksReach = reach && decision.stage === 'serving';
  return {
    kind: 'answers',
    stage: decision.stage,
    decides: decision.kind,
    hasData,
    isEmpty: isFromPod(report.status, target) && reportsEmpty(report.status),
    etcdVersion: etcd.version,
    canReachMe: checksReach ? await agents.canReach(address, ordinal, signal) : 'unasked',
    ...(decision.reason === 'PeersUnreachable' ? { findsNoVoter: true } : {}),
    room,
    diskPace,
    ...(leaderId && { leaderId }),
    ...(copiedAtIndex && { copiedAtIndex }),
    ...(verifiedAtIndex && { verifiedAtIndex }),
    runsCluster,
    ...(data == null ? {} : { hasDataOf: data.clusterId }),
  };
}

/**
 * Returns whether the status is from the expected Pod. The address may now belong to another Pod with another volume.
 */
function isFromPod(status: AgentReportStatus, { ordinal, pod }: Pick<Sibling, 'ordinal' | 'pod'>): boolean {
  const podUid = pod.known && pod.value.kind === 'present' ? pod.value.podUid : undefined;
  return status.ordinal === ordinal && (podUid === undefined || status.podUid === podUid);
}

/**
 * Returns whether the volume is empty. Agents of version 0.1 do not report `isEmpty`. For them, a volume with an ID and
 * no data is empty, because only a volume that was read has an ID.
 */
function reportsEmpty({ isEmpty, volumeId, hasData }: AgentReportStatus): boolean {
  return isEmpty ?? (volumeId !== null && !hasData);
}
