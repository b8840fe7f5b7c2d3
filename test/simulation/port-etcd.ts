/** The simulated etcd adapters of one agent: client ports, peer ports, and the metrics endpoint of the local etcd. */

import type { Answer, MaintenanceApi, MemberApi, MemberList } from '../../src/adapters/etcd/member-api.ts';
import type { PeerHttp } from '../../src/adapters/etcd/peer-http.ts';
import type { EtcdPerformanceApi } from '../../src/adapters/etcd/read-performance-metrics.ts';
import type { SourceApi } from '../../src/adapters/etcd/source-api.ts';
import type { BootStatus, BootStatusApi } from '../../src/adapters/etcd/startup-status-reader.ts';
import type { PeerContact } from '../../src/model/member-list-query-result.ts';
import { sendRequest } from './agent-requests.ts';
import type { Agent } from './agent-state.ts';
import { resolve } from './dns-model.ts';
import { linearizableList } from './etcd-calls.ts';
import { canExchange, type EtcdProc } from './etcd-state.ts';
import { canDial } from './network.ts';
import { contactAt, type Reached, reachEtcd, statusOf } from './reach-etcd.ts';
import { ordinalOf, SOURCE_ORDINALS, type World } from './world.ts';

/** The timeouts of the real adapters. */
const LIST_MS_MAX = 1_000;
const STATUS_MS_MAX = 500;
const HASH_MS_MAX = 60_000;
const PEER_MS_MAX = 400;
const METRICS_MS_MAX = 500;

type Unknown = Extract<Answer<never>, { kind: 'unknown' }>;

const LATE: Unknown = { kind: 'unknown', why: '4 DEADLINE_EXCEEDED' };
const UNAVAILABLE: Unknown = { kind: 'unknown', why: '14 UNAVAILABLE' };
const NOT_FOR_LEARNERS: Unknown = { kind: 'unknown', why: 'etcdserver: rpc not supported for learner' };

/**
 * Returns the response from a client port, or undefined for no response. A port that is not open yet never responds.
 */
function atClientPort<T>(reached: Reached, answer: (proc: EtcdProc) => T): T | Unknown | undefined {
  if (typeof reached !== 'object') {
    return reached === 'silent' ? undefined : UNAVAILABLE;
  }
  return reached.isClientOpen ? answer(reached) : undefined;
}

export function createListApi(world: World, agent: Agent): Pick<MemberApi, 'listMembers'> {
  const listOf = (proc: EtcdProc, linearizable: boolean): Answer<MemberList> | undefined => {
    const { clusterId, membership } = proc.dir;
    if (!linearizable) {
      return { kind: 'answered', value: { clusterId, members: membership.members } };
    }
    if (membership.members.some(({ id, isLearner }) => id === proc.id && isLearner)) {
      return NOT_FOR_LEARNERS;
    }
    const members = linearizableList(world, proc);
    return members === undefined ? undefined : { kind: 'answered', value: { clusterId, members } };
  };
  return {
    listMembers: (url, linearizable, signal) =>
      sendRequest<Answer<MemberList>>(
        world,
        agent,
        signal,
        () => atClientPort(reachEtcd(world, agent, url), (proc) => listOf(proc, linearizable)),
        LATE,
        LIST_MS_MAX,
      ),
  };
}

export function createMaintenanceApi(world: World, agent: Agent): MaintenanceApi {
  const call = <T>(
    url: string,
    signal: AbortSignal,
    msMax: number,
    answer: (proc: EtcdProc) => T,
  ): Promise<Answer<T>> =>
    sendRequest<Answer<T>>(
      world,
      agent,
      signal,
      () => atClientPort(reachEtcd(world, agent, url), (proc) => ({ kind: 'answered', value: answer(proc) })),
      LATE,
      msMax,
    );
  return {
    status: (url, signal) => call(url, signal, STATUS_MS_MAX, (proc) => statusOf(world, proc)),
    // Voters always report equal hashes, because other checks compare their logs.
    revision: (url, signal) => call(url, signal, HASH_MS_MAX, () => 1n),
    hashKv: (url, _revision, signal) =>
      call(url, signal, HASH_MS_MAX, () => ({ hash: 1, revision: 1n, compactRevision: 1n })),
    flushCompaction: (url, signal) => call(url, signal, HASH_MS_MAX, () => undefined),
    defragment: (url, signal) => call(url, signal, HASH_MS_MAX, () => undefined),
    raiseSpaceAlarm: (url, _memberId, signal) => call(url, signal, HASH_MS_MAX, () => undefined),
    disarmAlarms: (url, _alarm, signal) => call(url, signal, HASH_MS_MAX, () => undefined),
  };
}

export function createPeerHttp(world: World, agent: Agent): PeerHttp {
  const contactOf = (peerUrl: string): PeerContact => {
    const address = resolve(world.dns, ordinalOf(peerUrl) ?? -1);
    return address === undefined ? { kind: 'unresolved' } : contactAt(world, agent.pod.node, address);
  };
  return {
    contact: (peerUrl, signal) => {
      const answer = (): PeerContact | undefined => {
        const contact = contactOf(peerUrl);
        return contact.kind === 'silent' ? undefined : contact;
      };
      return sendRequest<PeerContact>(world, agent, signal, answer, { kind: 'silent' }, PEER_MS_MAX);
    },
    requestTransfer: async () => undefined,
    clusterVersion: async () => world.version,
    wasRemoved: (peerUrl, { memberId }, signal) => {
      const answer = (): { readonly value?: boolean } => {
        const reached = reachEtcd(world, agent, peerUrl);
        const { members = [], removed } = typeof reached === 'object' ? reached.dir.membership : {};
        return removed === undefined || members.some(({ id }) => id === memberId)
          ? {}
          : { value: removed.has(memberId) };
      };
      return sendRequest(world, agent, signal, answer, {}, PEER_MS_MAX).then(({ value }) => value);
    },
    localMembers: (peerUrl, signal) => {
      const answer = (): Answer<MemberList> | undefined => {
        const reached = reachEtcd(world, agent, peerUrl);
        if (typeof reached !== 'object') {
          return reached === 'silent' ? undefined : UNAVAILABLE;
        }
        const { clusterId, membership } = reached.dir;
        return { kind: 'answered', value: { clusterId, members: membership.members } };
      };
      return sendRequest<Answer<MemberList>>(world, agent, signal, answer, LATE, PEER_MS_MAX);
    },
  };
}

/** Models the metrics endpoint of the local etcd, which is available as soon as etcd serves its peers. */
export function createBootStatusApi(world: World, agent: Agent): BootStatusApi {
  const read = (): BootStatus | undefined => {
    const { etcd } = agent.pod;
    if (etcd.kind !== 'serving') {
      return { kind: 'silent' };
    }
    if (etcd.proc.isPaused) {
      return undefined;
    }
    const status = statusOf(world, etcd.proc);
    const publishing = etcd.proc.isClientOpen ? {} : { isPublishing: true as const };
    return status.isLearner
      ? { kind: 'learner', status: { ...status, leaderId: null, version: '', raftTerm: 0n, ...publishing } }
      : { kind: 'alive', hasLeader: status.leaderId !== null };
  };
  return {
    read: (signal) => sendRequest<BootStatus>(world, agent, signal, read, { kind: 'silent' }, METRICS_MS_MAX),
  };
}

/** The source of a migration has no authentication, and keeps two streams open to each peer that it can dial. */
export function createSourceApi(world: World, agent: Agent): SourceApi {
  const canReachAgent = (proc: EtcdProc): boolean =>
    SOURCE_ORDINALS.includes(proc.ordinal) &&
    !proc.isPaused &&
    canDial(world.network, proc.node, agent.pod.node);
  return {
    checkAccess: async () => ({ kind: 'granted', isAuthEnabled: false }),
    confirmQuorum: async (url, signal) => {
      const list = await createListApi(world, agent).listMembers(url, true, signal);
      return list.kind === 'answered' ? { ...list, value: undefined } : list;
    },
    countPeerConnections: async () => 2 * world.etcd.procs.filter(canReachAgent).length,
  };
}

/** Only migrations need counters. Every member that can exchange messages with the local etcd answers its heartbeats. */
export function createPerformanceApi(world: World, { pod }: Agent): EtcdPerformanceApi {
  const receivedBytes = new Map<string, number>();
  return {
    read: async () => {
      const { etcd } = pod;
      if (world.kube.api.migration === undefined || etcd.kind !== 'serving') {
        return undefined;
      }
      for (const { id } of world.etcd.procs.filter((other) => canExchange(world, etcd.proc, other))) {
        receivedBytes.set(id, world.nowMs);
      }
      return { syncs: 0, syncSeconds: 0, lateHeartbeats: 0, receivedBytes: new Map(receivedBytes) };
    },
  };
}
