/** Pure functions for a fake agent's next step and status. They are a condensed version of `src/agent/decide`. */
import { createHash } from 'node:crypto';
import type { Stage } from '../../src/model/agent-decision.ts';
import type { Reason } from '../../src/model/agent-decision-reasons.ts';
import type { AgentStatus } from '../../src/model/agent-status.ts';
import type { FormationRecord } from '../../src/model/cluster-formation-record.ts';
import type { EtcdId } from '../../src/model/member.ts';
import type { FakeEtcdMembership } from './fake-etcd-membership.ts';

/** The data on a volume. */
export type FakeVolumeData = {
  readonly etcd: FakeEtcdMembership;
  readonly memberId: EtcdId;
  /** As recorded in the volume marker. Null for the data of a plain etcd. */
  readonly generation: number | null;
  readonly maxLearners: number | null;
};

/** What one agent observes. */
export type FakeAgentView = {
  /** The name of the agent's Pod. */
  readonly name: string;
  readonly ordinal: number;
  readonly podUid: string;
  readonly replicas: number;
  /** Undefined if there is no readable record. */
  readonly record: FormationRecord | undefined;
  readonly data: FakeVolumeData | undefined;
  /** Whether etcd has not requested its configuration yet, waits at the gate, or runs on `data`. */
  readonly process: 'absent' | 'at-gate' | 'running';
  /** The etcd cluster that the record names, or else the cluster that the data belongs to. */
  readonly etcd: FakeEtcdMembership | undefined;
};

/** The agent's next action, or the reason why it waits. After an action, the agent observes again. */
export type FakeAgentStep = {
  readonly kind:
    | 'wait'
    | 'serve'
    | 'claim-seed'
    | 'form'
    | 'seal'
    | 'block'
    | 'quarantine'
    | 'resume'
    | 'remove-lost'
    | 'join'
    | 'promote';
  readonly reason: Reason;
  readonly stage: Stage;
};

/** Returns the next step of an agent with this view. */
export function nextStep(view: FakeAgentView): FakeAgentStep {
  switch (view.process) {
    case 'absent':
      return step('wait', 'EtcdNotAsking', 'gated');
    case 'at-gate':
      return atGate(view);
    case 'running':
      return whileRunning(view);
  }
}

function whileRunning({ record, data, podUid }: FakeAgentView): FakeAgentStep {
  const etcd = data?.etcd;
  if (record?.phase === 'Forming' && record.seed.podUid === podUid) {
    return step('seal', 'QuorumProven', 'forming');
  }
  if (etcd?.hasQuorum() !== true) {
    return step('wait', 'QuorumLost', 'starting');
  }
  return etcd.member(data?.memberId)?.role === 'Voter'
    ? step('serve', 'Serving', 'serving')
    : step('promote', 'CaughtUp', 'promoting');
}

function atGate(view: FakeAgentView): FakeAgentStep {
  const { record, data } = view;
  const isListed = data?.etcd.member(data.memberId) !== undefined;
  const isOwn =
    record === undefined || (record.phase === 'Formed' && record.clusterId === data?.etcd.clusterId);
  if (isListed && isOwn) {
    return step('resume', 'OwnData', 'starting');
  }
  switch (record?.phase) {
    case undefined:
      return step('wait', 'FormationUnknown', 'gated');
    case 'Blocked':
      return step('wait', 'FormationBlocked', 'gated');
    case 'Forming':
      return record.seed.podUid === view.podUid
        ? step('form', 'SeedClaimed', 'forming')
        : step('wait', 'SeedElsewhere', 'gated');
    case 'Unformed':
      return beforeForming(view, record.discarding === true);
    case 'Formed':
      return data === undefined
        ? joining(view, record.maxLearners)
        : step('quarantine', 'ForeignData', 'gated');
  }
}

function beforeForming({ data, ordinal }: FakeAgentView, isDiscarding: boolean): FakeAgentStep {
  if (data !== undefined) {
    return isDiscarding
      ? step('quarantine', 'DataDiscarded', 'gated')
      : step('block', 'ForeignData', 'gated');
  }
  return ordinal === 0 ? step('claim-seed', 'Unformed', 'gated') : step('wait', 'SeedTurn', 'gated');
}

function joining({ etcd, name, ordinal, replicas }: FakeAgentView, maxLearners: number): FakeAgentStep {
  if (ordinal >= replicas) {
    return step('wait', 'ScaledAway', 'out');
  }
  if (etcd?.hasQuorum() !== true) {
    return step('wait', 'QuorumLost', 'gated');
  }
  if (etcd.named(name) !== undefined) {
    return step('remove-lost', 'LostIdentity', 'joining');
  }
  const learners = etcd.members.filter(({ role }) => role !== 'Voter').length;
  return learners < maxLearners
    ? step('join', 'NotListed', 'joining')
    : step('wait', 'LearnerSlotTaken', 'joining');
}

function step(kind: FakeAgentStep['kind'], reason: Reason, stage: Stage): FakeAgentStep {
  return { kind, reason, stage };
}

/** Returns the status of an agent whose next step is `next`. `since` is when it first chose that step. */
export function fakeAgentStatus(
  view: FakeAgentView,
  next: FakeAgentStep,
  version: string,
  since: string,
): AgentStatus {
  const { name, ordinal, data, record } = view;
  const status = {
    name,
    ordinal,
    podUid: view.podUid,
    ...urlsOf(name),
    decision: {
      kind: next.kind === 'serve' ? 'settled' : next.kind,
      reason: next.reason,
      message: `${next.reason} (fake agent).`,
      stage: next.stage,
      since,
    },
    etcd: etcdOf(view, version),
    formation: record?.phase ?? null,
    replicas: view.replicas,
    volumeId: `volume-of-${name}`,
    hasData: data !== undefined,
    isEmpty: data === undefined,
    data:
      data === undefined
        ? null
        : {
            clusterId: data.etcd.clusterId,
            memberId: data.memberId,
            generation: data.generation,
            maxLearners: data.maxLearners,
            ...(record?.phase === 'Blocked' ? { members: data.etcd.members.map(({ id }) => id) } : {}),
          },
    ...(data !== undefined && record?.phase === 'Blocked' ? { lastEntry: { term: '2', index: '9' } } : {}),
    generation: record?.generation ?? null,
    // No fake cluster has ever run etcd 3.5.
    log: 'clean' as const,
    certificates: [],
    canRestore: true,
    members: membersOf(view.etcd),
  };
  const etag = createHash('sha256').update(JSON.stringify(status)).digest('hex').slice(0, 16);
  return { ...status, etag, observedAt: since };
}

function etcdOf({ data, process }: FakeAgentView, version: string): AgentStatus['etcd'] {
  const runs = process === 'running';
  const etcd = runs ? data?.etcd : undefined;
  return {
    state: process,
    memberId: runs ? (data?.memberId ?? null) : null,
    clusterId: etcd?.clusterId ?? null,
    leaderId: etcd?.leaderId ?? null,
    isLearner: runs && etcd?.member(data?.memberId)?.role !== 'Voter',
    version,
    raftTerm: String(etcd?.term ?? 0),
    raftIndex: '100',
    raftAppliedIndex: '100',
    dbSizeBytes: 20_480,
    errors: [],
  };
}

function membersOf(etcd: FakeEtcdMembership | undefined): AgentStatus['members'] {
  return (etcd?.members ?? []).map(({ id, name, role }) => ({
    id,
    name,
    ...urlsOf(name),
    role: id === etcd?.leaderId ? 'Leader' : role,
  }));
}

/** Returns placeholder URLs, which are never dialed. */
function urlsOf(name: string): { readonly peerUrl: string; readonly clientUrl: string } {
  return { peerUrl: `http://${name}.peer:2380`, clientUrl: `http://${name}.peer:2379` };
}
