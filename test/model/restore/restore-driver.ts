/** Drives the state machine manually: a test changes the facts, and `settle` applies every resulting write. */
import assert from 'node:assert/strict';
import { formatFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import type { ConfigMapData } from '../../../src/model/formation-config-map.ts';
import { applyStateChange, readStoredState } from '../../../src/model/restore/config-map-state.ts';
import { planRestores } from '../../../src/model/restore/restore-state-machine.ts';
import type {
  ClusterFacts,
  JobFacts,
  MemberFacts,
  RestoreFacts,
  RestoreRequest,
} from '../../../src/model/restore/state-machine-types.ts';
import { CLUSTER, formed, id } from '../../support/member-view-fixture.ts';

export const RESTORED = id('c2');
const START_MS = Date.parse('2026-03-01T12:00:00Z');

export const SERVING_JOB = {
  kind: 'serving',
  url: 'http://10.0.0.9:2384',
  listSha256: 'a'.repeat(64),
  summary: 'Ready.',
  data: { clusterId: RESTORED, revision: 7, startRevision: 1_000_000_500, bytes: 1_000 },
} as const satisfies JobFacts;

export function aRequest(name: string, fields: Partial<RestoreRequest> = {}): RestoreRequest {
  const flags = { isDryRun: false, isCancelled: false, requiresQuorumLoss: false };
  return {
    name,
    uid: `uid-${name}`,
    specDigest: 'digest',
    kind: 'Replace',
    createdAtMs: START_MS,
    ...flags,
    ...fields,
  };
}

export function someMembers(fields: Partial<MemberFacts> = {}): MemberFacts[] {
  const common = {
    runs: { clusterId: CLUSTER, generation: 1 },
    canStopEtcd: false,
    canRestore: true,
    spareBytes: 1e9,
  };
  return [0, 1, 2].map((ordinal) => ({
    name: `demo-${ordinal}`,
    uid: `pod-${ordinal}`,
    ...common,
    ...fields,
  }));
}

export class RestoreRun {
  data: ConfigMapData = { record: formatFormationRecord(formed()) };
  nowMs = START_MS;
  requests: readonly RestoreRequest[];
  job: JobFacts = { kind: 'absent' };
  isSafetyBackupRunning = false;
  cluster: ClusterFacts;

  constructor(request: RestoreRequest, cluster: Partial<ClusterFacts> = {}) {
    this.requests = [request];
    this.cluster = {
      name: 'demo',
      size: 3,
      isEphemeral: false,
      members: someMembers(),
      quorum: 'serving',
      quorumSize: 2,
      survivors: [],
      servedClusterIds: [CLUSTER],
      incomplete: undefined,
      revision: 500,
      appliedIndex: 0,
      ...cluster,
    };
  }

  get facts(): RestoreFacts {
    const stored = readStoredState(this.data);
    assert.ok(!('invalid' in stored), JSON.stringify(stored));
    const { nowMs, requests, job, cluster, isSafetyBackupRunning } = this;
    return { nowMs, stored, requests, job, cluster, isSafetyBackupRunning };
  }

  /** Returns the state and the next action or reason, such as `Seeding MembersStop`, or the last result. */
  settle(cluster: Partial<ClusterFacts> = {}): string {
    this.cluster = { ...this.cluster, ...cluster };
    for (let writes = 0; writes < 10; writes++) {
      const action = planRestores(this.facts);
      if (action.kind === 'write') {
        this.data = applyStateChange(this.data, action.change);
        continue;
      }
      const { active, history = [] } = this.facts.stored.restores ?? {};
      const last = history.at(-1);
      if (active === undefined) {
        return last === undefined ? 'Pending' : `${last.outcome} ${last.reason}`;
      }
      return `${active.state} ${action.kind === 'wait' ? action.progress?.reason : action.kind}`;
    }
    return assert.fail('the state machine keeps writing');
  }

  /** Lets the Job serve its data. */
  serve(): string {
    this.settle();
    this.job = SERVING_JOB;
    return this.settle();
  }

  /** Seals the formation record, as the seed does. */
  commit(clusterId = RESTORED): void {
    const { clusterUid, generation, maxLearners } = this.facts.stored.formation;
    this.data = {
      ...this.data,
      record: formatFormationRecord({ phase: 'Formed', clusterUid, generation, maxLearners, clusterId }),
    };
  }

  cancel(): string {
    this.requests = this.requests.map((request) => ({ ...request, isCancelled: true }));
    return this.settle();
  }

  after(minutes: number): string {
    this.nowMs += minutes * 60_000;
    return this.settle();
  }
}
