import type { EtcdClusterStatus } from '../../src/api/types/cluster-status.ts';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import type { ObjectMeta } from '../../src/api/types/kubernetes.ts';
import type { AgentStatus, AgentStatusMember } from '../../src/model/agent-status.ts';
import type { FormationRecord } from '../../src/model/cluster-formation-record.ts';
import { type ClusterPlan, planCluster } from '../../src/operator/cluster/plan/cluster-plan.ts';
import { haveSamePods } from '../../src/operator/cluster/plan/configuration.ts';
import { clusterStatus, type StatusSettings } from '../../src/operator/cluster/status/cluster-status.ts';
import { evaluateAllConditions } from '../../src/operator/cluster/status/conditions/evaluate-all-conditions.ts';
import type {
  ObservedCluster,
  ObservedPod,
  ObservedRecord,
  ObservedStatefulSet,
} from '../../src/resources/read/observed-cluster.ts';
import type { TlsMode } from '../../src/resources/tls-mode.ts';
import { anAgentStatus } from './agent-status-fixture.ts';
import { CLUSTER, formed, unformed } from './member-view-fixture.ts';
import {
  aClaim,
  anAgentReport,
  aPod,
  aRow,
  aStatefulSet,
  CLAIM_SPEC,
  NOW_MS,
} from './observed-objects-fixture.ts';

export const SETTINGS: StatusSettings = {
  clusterDomain: 'cluster.local',
  selector: 'app.kubernetes.io/instance=demo',
  clientPort: 2379,
};

type StatusOverrides = Partial<Omit<AgentStatus, 'etcd' | 'decision'>> & {
  readonly etcd?: Partial<AgentStatus['etcd']>;
  readonly decision?: Partial<AgentStatus['decision']>;
};

/** Returns a formed, fully healthy cluster `demo` with `size` members. Ordinal 0 is the leader. */
export function anObservedCluster(size = 3): AnObservedCluster {
  const ordinals = Array.from({ length: size }, (_, ordinal) => ordinal);
  return new AnObservedCluster({
    nowMs: NOW_MS,
    cluster: {
      apiVersion: 'etcd.etcd.io/v1alpha1',
      kind: 'EtcdCluster',
      metadata: { name: 'demo', namespace: 'default', uid: 'uid-1', generation: 1 },
      spec: { size, version: '3.6.16' },
      status: { phase: 'Running', size, clusterID: CLUSTER, version: 'v3.6.16' },
    },
    statefulSet: aStatefulSet(size),
    pods: ordinals.map(aPod),
    claims: ordinals.map(aClaim),
    record: { kind: 'present', record: formed(), resourceVersion: '7' },
  }).listing(...ordinals.map((ordinal) => aRow(ordinal)));
}

/** Returns a cluster that has only its spec and a new formation record. */
export function aNewCluster(size = 3): AnObservedCluster {
  return anObservedCluster(size).withoutSet().withoutPods().unwritten().recorded(unformed()).withClaims();
}

/** An immutable builder for an observed cluster. Each method returns a copy that differs in one aspect. */
export class AnObservedCluster {
  readonly observed: ObservedCluster;

  constructor(observed: ObservedCluster) {
    this.observed = observed;
  }

  get plan(): ClusterPlan {
    return planCluster(this.observed);
  }

  get status(): EtcdClusterStatus {
    return clusterStatus(this.observed, this.plan, evaluateAllConditions(this.observed, this.plan), SETTINGS);
  }

  /** Returns the condition of this type as `STATUS REASON`. */
  condition(type: string): string {
    const found = this.status.conditions?.find((condition) => condition.type === type);
    return `${found?.status} ${found?.reason}`;
  }

  withSpec(spec: EtcdClusterSpec): AnObservedCluster {
    const { cluster } = this.observed;
    return this.#with({ cluster: { ...cluster, spec: { ...cluster.spec, ...spec } } });
  }

  withMetadata(metadata: Partial<ObjectMeta>): AnObservedCluster {
    const { cluster } = this.observed;
    return this.#with({ cluster: { ...cluster, metadata: { ...cluster.metadata, ...metadata } } });
  }

  /** Sets the status that was last written. */
  after(status: EtcdClusterStatus): AnObservedCluster {
    return this.#with({ cluster: { ...this.observed.cluster, status } });
  }

  /** Overrides fields of the status that was last written. */
  withStatusFields(status: Partial<EtcdClusterStatus>): AnObservedCluster {
    return this.after({ ...this.observed.cluster.status, ...status });
  }

  unwritten(): AnObservedCluster {
    const { status: _, ...cluster } = this.observed.cluster;
    return this.#with({ cluster });
  }

  /** Stores the computed status, so that the next step starts from it. */
  written(): AnObservedCluster {
    return this.after(this.status);
  }

  later(ms: number): AnObservedCluster {
    return this.#with({ nowMs: this.observed.nowMs + ms });
  }

  set(fields: Partial<ObservedStatefulSet>): AnObservedCluster {
    const { statefulSet = aStatefulSet(this.observed.pods.length) } = this.observed;
    return this.#with({ statefulSet: { ...statefulSet, ...fields } });
  }

  /** Sets the TLS mode of the template and of every Pod. */
  withTls(tls: TlsMode): AnObservedCluster {
    const pods = this.observed.pods.map((pod) => ({ ...pod, tls }));
    const scheme = tls.peer === 'tls' ? 'https:' : 'http:';
    const rows = pods.map(({ ordinal }) => aRow(ordinal));
    const members = rows.map((row) => ({ ...row, peerUrl: row.peerUrl.replace('http:', scheme) }));
    return this.set({ tls })
      .#with({ pods })
      .listing(...members);
  }

  /** Applies the plan to the StatefulSet, with its record. The Pods keep their template. */
  applied(): AnObservedCluster {
    const { configuration: applied, served, size, version } = this.plan;
    const before = this.observed.statefulSet?.configurations?.applied;
    const isRevised = before !== undefined && !haveSamePods(before, applied);
    return this.set({
      configurations: { applied, served },
      replicas: size.replicas,
      templateVersion: version.version,
      tls: applied.tls,
      ...(isRevised && { updateRevision: `${this.observed.statefulSet?.updateRevision}+` }),
    });
  }

  /** Records that all members serve with the spec. */
  served(): AnObservedCluster {
    return this.applied().applied();
  }

  withoutSet(): AnObservedCluster {
    return this.#with({ statefulSet: undefined });
  }

  recorded(record: FormationRecord): AnObservedCluster {
    return this.#with({ record: { kind: 'present', record, resourceVersion: '7' } });
  }

  withRecord(record: ObservedRecord): AnObservedCluster {
    return this.#with({ record });
  }

  withClaims(...ordinals: readonly number[]): AnObservedCluster {
    return this.#with({ claims: ordinals.map(aClaim) });
  }

  /** Makes the PVCs of these ordinals unbound. */
  unbound(...ordinals: readonly number[]): AnObservedCluster {
    return this.#with({
      claims: this.observed.claims.map((claim) => {
        const { capacityBytes: _, ...unbound } = claim;
        return ordinals.includes(claim.ordinal)
          ? { ...unbound, capacityBytes: undefined, hasVolume: false, pendingSpec: CLAIM_SPEC }
          : claim;
      }),
    });
  }

  /** Adds a Warning Event to the PVC of an ordinal. */
  claimWarned(ordinal: number, reason: string, message: string): AnObservedCluster {
    const problem = { reason, message, warned: true } as const;
    return this.#with({
      claims: this.observed.claims.map((claim) =>
        claim.ordinal === ordinal ? { ...claim, problem } : claim,
      ),
    });
  }

  /** Sets fields of a Pod, and creates the Pod if it does not exist. */
  pod(ordinal: number, fields: Partial<ObservedPod> = {}): AnObservedCluster {
    const { pods } = this.observed;
    const pod = pods.find((each) => each.ordinal === ordinal) ?? aPod(ordinal);
    const others = pods.filter((each) => each !== pod);
    return this.#with({
      pods: [...others, { ...pod, ...fields }].toSorted((a, b) => a.ordinal - b.ordinal),
    });
  }

  withoutPod(...ordinals: readonly number[]): AnObservedCluster {
    return this.#with({ pods: this.observed.pods.filter(({ ordinal }) => !ordinals.includes(ordinal)) });
  }

  withoutPods(): AnObservedCluster {
    return this.#with({ pods: [] });
  }

  /** Adds newly created Pods whose agents have not reported yet. */
  starting(...ordinals: readonly number[]): AnObservedCluster {
    let next: AnObservedCluster = this;
    for (const ordinal of ordinals) {
      next = next.pod(ordinal, {
        uid: `pod-${ordinal}b`,
        ready: false,
        deleting: false,
        agent: { kind: 'never' },
      });
    }
    return next;
  }

  /** Overrides fields in the status of an agent. */
  withAgentStatus(ordinal: number, { etcd, decision, ...fields }: StatusOverrides): AnObservedCluster {
    const pod = this.observed.pods.find((each) => each.ordinal === ordinal) ?? aPod(ordinal);
    const before = pod.agent.kind === 'heard' ? pod.agent.status : anAgentStatus({ ordinal });
    const status = {
      ...before,
      podUid: pod.uid,
      ...fields,
      etcd: { ...before.etcd, ...etcd },
      decision: { ...before.decision, ...decision },
    };
    const agent = pod.agent.kind === 'heard' ? { ...pod.agent, status } : anAgentReport(status);
    return this.pod(ordinal, { agent });
  }

  /** Sets the time of an agent's last report to now. */
  reportedNow(ordinal: number): AnObservedCluster {
    const agent = this.observed.pods.find((pod) => pod.ordinal === ordinal)?.agent;
    return agent?.kind === 'heard'
      ? this.pod(ordinal, { agent: { ...agent, reportedAtMs: this.observed.nowMs } })
      : this;
  }

  /** Removes the field from an agent's status that says whether its WAL is clean. */
  withoutWalStatus(ordinal: number): AnObservedCluster {
    const agent = this.observed.pods.find((pod) => pod.ordinal === ordinal)?.agent;
    if (agent?.kind !== 'heard') {
      return this;
    }
    const { log: _, ...status } = agent.status;
    return this.pod(ordinal, { agent: { ...agent, status } });
  }

  /** Makes the agents of these ordinals unreachable. Their etcd processes are unchanged. */
  withUnreachableAgents(...ordinals: readonly number[]): AnObservedCluster {
    let next: AnObservedCluster = this;
    for (const ordinal of ordinals) {
      const agent = this.observed.pods.find((pod) => pod.ordinal === ordinal)?.agent;
      next = next.pod(ordinal, {
        agent: agent?.kind === 'heard' ? { ...agent, reachable: false } : { kind: 'never', polledSinceMs: 0 },
      });
    }
    return next;
  }

  /** Stops the etcd of an ordinal. Its agent holds it at the gate for this reason. */
  gated(ordinal: number, reason: string, fields: StatusOverrides = {}): AnObservedCluster {
    return this.pod(ordinal, { ready: false }).withAgentStatus(ordinal, {
      ...fields,
      etcd: { state: 'at-gate', memberId: null, clusterId: null, leaderId: null, isLearner: false },
      decision: { kind: 'wait', reason, message: `It waits: ${reason}.`, stage: 'gated' },
    });
  }

  /** Makes the agents of these ordinals register their members as learners. */
  joining(...ordinals: readonly number[]): AnObservedCluster {
    let next: AnObservedCluster = this;
    for (const ordinal of ordinals) {
      next = next.gated(ordinal, 'NotListed').withAgentStatus(ordinal, { decision: { stage: 'joining' } });
    }
    return next;
  }

  /** Makes the Pod of an ordinal unable to run, so that its agent has never reported. */
  stuck(ordinal: number, reason: string): AnObservedCluster {
    return this.pod(ordinal, {
      ready: false,
      etcdRuns: false,
      problem: { reason, message: 'It cannot run' },
      agent: { kind: 'never' },
    });
  }

  /** Makes a member a learner that is not ready. */
  learner(ordinal: number): AnObservedCluster {
    return this.pod(ordinal, { ready: false }).withAgentStatus(ordinal, {
      etcd: { isLearner: true },
      decision: { kind: 'wait', reason: 'CatchingUp', message: 'It is behind.', stage: 'catching-up' },
    });
  }

  /** Sets the member list of every agent that has reported. */
  listing(...members: readonly AgentStatusMember[]): AnObservedCluster {
    let next: AnObservedCluster = this;
    for (const pod of this.observed.pods) {
      if (pod.agent.kind === 'heard') {
        next = next.withAgentStatus(pod.ordinal, { members: [...members] });
      }
    }
    return next;
  }

  #with(fields: Partial<ObservedCluster>): AnObservedCluster {
    return new AnObservedCluster({ ...this.observed, ...fields });
  }
}
