import assert from 'node:assert/strict';
import type { EtcdClusterStatus } from '../../../../src/api/types/cluster-status.ts';
import type { AgentStatusMember } from '../../../../src/model/agent-status.ts';
import { quorumOf } from '../../../../src/model/member.ts';
import { clusterEvents } from '../../../../src/operator/cluster/status/events/cluster-events.ts';
import { statusChange } from '../../../../src/operator/cluster/status/throttle-status-writes.ts';
import type { ObservedPod } from '../../../../src/resources/read/observed-cluster.ts';
import { anAgentStatus } from '../../../support/agent-status-fixture.ts';
import { formed, unformed } from '../../../support/member-view-fixture.ts';
import { AnObservedCluster, aNewCluster } from '../../../support/observed-cluster-fixture.ts';
import { anAgentReport, aPod, aRow, version } from '../../../support/observed-objects-fixture.ts';

/** A user's edit of the spec. */
export type Edit = { readonly size: number; readonly version: string };

type Pod = {
  readonly uid: string;
  readonly revision: string;
  readonly version: string;
  /** A Pod starts, or catches up as a learner, in one tick and serves in the next. A new member waits for a leader. */
  state: 'made' | 'waiting' | 'stuck' | 'learning' | 'serving';
};

const TICK_MS = 1_000;

/**
 * A minimal, fault-free simulation of Kubernetes and the agents. It is sufficient to check that successive plans bring
 * a cluster to its desired state, and that they do not put the cluster at risk on the way.
 */
export class ScaleUpgradeSimulation {
  /** The images that exist. */
  readonly #images: ReadonlySet<string>;
  #edit: Edit;
  #status: EtcdClusterStatus | undefined;
  #set: { replicas: number; version: string; revision: number } | undefined;
  #isFormed = false;
  readonly #pods = new Map<number, Pod>();
  /** The ordinals of the voters. */
  readonly #voters = new Set<number>();
  /** etcd's cluster version: the lowest minor version that all members have run at the same time. */
  #clusterMinor = 0;
  #ticks = 0;
  #uids = 0;
  #wasPodKilled = false;
  /** The reasons of all Events so far. */
  readonly events: string[] = [];

  constructor(edit: Edit, images: readonly string[]) {
    this.#edit = edit;
    this.#images = new Set(images);
  }

  edit(edit: Edit): void {
    this.#edit = edit;
  }

  /** Deletes a Pod as a user would. After that, the simulation no longer asserts that a quorum always exists. */
  kill(ordinal: number): void {
    this.#wasPodKilled ||= this.#pods.delete(ordinal);
  }

  get status(): EtcdClusterStatus | undefined {
    return this.#status;
  }

  get voters(): readonly number[] {
    return [...this.#voters].toSorted();
  }

  get versions(): readonly string[] {
    return [...new Set([...this.#pods.values()].map((pod) => pod.version))];
  }

  /** Runs one reconcile, and then the reactions of Kubernetes and the agents. */
  tick(): void {
    this.#ticks += 1;
    this.#reconcile();
    this.#stopPods();
    this.#makePods();
    this.#runPods();
    this.#checkInvariants();
  }

  /** Ticks until the cluster is in its desired state, and fails after `ticksMax` ticks. */
  settle(ticksMax: number): void {
    for (let tick = 0; tick < ticksMax; tick++) {
      this.tick();
      if (this.#status?.phase === (this.#edit.size === 0 ? 'Stopped' : 'Running')) {
        return;
      }
    }
    assert.fail(
      `still ${this.#status?.phase} with ${[...this.#pods.keys()].join()} after ${ticksMax} ticks: ${this.#status?.message}`,
    );
  }

  #reconcile(): void {
    const seen = this.#observe();
    const { plan } = seen;
    const change = statusChange(this.#status, seen.status, seen.observed.nowMs);
    const events = clusterEvents(this.#status, seen.status);
    assert.ok(events.length === 0 || change.kind === 'write', 'every Event comes with a status write');
    this.events.push(...events.map(({ reason }) => reason));
    this.#status = change.kind === 'write' ? change.status : this.#status;
    const { minor, patch } = plan.version.version;
    const desired = `3.${minor}.${patch}`;
    const revision = (this.#set?.revision ?? 0) + (this.#set?.version === desired ? 0 : 1);
    this.#set = { replicas: plan.size.replicas, version: desired, revision };
    if (plan.rollout.kind === 'replace') {
      this.#pods.delete(plan.rollout.pod.ordinal);
    }
  }

  #observe(): AnObservedCluster {
    const { cluster } = aNewCluster().observed;
    const set = this.#set;
    const members = [...this.#voters].map((ordinal) => aRow(ordinal, 'Voter'));
    const pods = [...this.#pods].map(([ordinal, pod]) => this.#observePod(ordinal, pod, members));
    const world = new AnObservedCluster({
      nowMs: nowAt(this.#ticks),
      cluster: {
        ...cluster,
        spec: { ...this.#edit },
        ...(this.#status === undefined ? {} : { status: this.#status }),
      },
      statefulSet: undefined,
      pods: pods.toSorted((a, b) => a.ordinal - b.ordinal),
      claims: [],
      record: { kind: 'present', record: this.#isFormed ? formed() : unformed(), resourceVersion: '1' },
    });
    return set === undefined
      ? world
      : world.set({
          replicas: set.replicas,
          templateVersion: version(set.version),
          updateRevision: `r${set.revision}`,
        });
  }

  #observePod(ordinal: number, pod: Pod, members: readonly AgentStatusMember[]): ObservedPod {
    const facts = { ...aPod(ordinal), ...pod, version: version(pod.version) };
    if (pod.state === 'stuck' || pod.state === 'made') {
      const problem =
        pod.state === 'stuck' ? { reason: 'ImagePullBackOff', message: 'There is none.' } : undefined;
      return { ...facts, ready: false, etcdRuns: pod.state === 'made', problem, agent: { kind: 'never' } };
    }
    if (pod.state === 'waiting') {
      const status = { ...anAgentStatus({ ordinal, stage: 'gated', hasData: false }), podUid: pod.uid };
      const etcd = { ...status.etcd, state: 'at-gate', memberId: null, leaderId: null } as const;
      return {
        ...facts,
        ready: false,
        agent: anAgentReport({ ...status, etcd, members: [] }, nowAt(this.#ticks)),
      };
    }
    const status = anAgentStatus({
      ordinal,
      version: pod.version,
      stage: pod.state === 'serving' ? 'serving' : 'catching-up',
    });
    const leader = [...this.#voters].find((voter) => this.#pods.get(voter)?.state === 'serving');
    const etcd = {
      ...status.etcd,
      isLearner: pod.state === 'learning',
      leaderId: leader === undefined ? null : `a${leader}`,
    };
    return {
      ...facts,
      ready: pod.state === 'serving',
      agent: anAgentReport({ ...status, podUid: pod.uid, etcd, members: [...members] }, nowAt(this.#ticks)),
    };
  }

  /** Stops surplus Pods. Their members leave the cluster first, except in hibernation. */
  #stopPods(): void {
    const { replicas } = this.#set ?? { replicas: 0 };
    for (const ordinal of [...this.#pods.keys()].toSorted((a, b) => b - a)) {
      if (ordinal >= replicas) {
        this.#pods.delete(ordinal);
        if (replicas > 0) {
          this.#voters.delete(ordinal);
        }
      }
    }
    if (replicas > 0 && this.#serving().length > 0) {
      for (const ordinal of this.#voters) {
        if (ordinal >= replicas) {
          this.#voters.delete(ordinal);
        }
      }
    }
  }

  #makePods(): void {
    const { replicas, version: text, revision } = this.#set ?? { replicas: 0, version: '', revision: 0 };
    for (let ordinal = 0; ordinal < replicas; ordinal++) {
      if (!this.#pods.has(ordinal)) {
        this.#uids += 1;
        const state = this.#images.has(text) ? 'made' : 'stuck';
        this.#pods.set(ordinal, { uid: `uid-${this.#uids}`, revision: `r${revision}`, version: text, state });
      }
    }
  }

  #runPods(): void {
    for (const [ordinal, pod] of this.#pods) {
      if (pod.state === 'learning') {
        pod.state = 'serving';
        this.#voters.add(ordinal);
      } else if (pod.state === 'made' || pod.state === 'waiting') {
        if (!this.#isFormed && ordinal === 0) {
          this.#isFormed = true;
          this.#voters.add(0);
          this.#clusterMinor = version(pod.version).minor;
        }
        pod.state = this.#stateOfStarted(ordinal, version(pod.version).minor);
      }
    }
    const serving = this.#serving();
    if (serving.length > 0 && serving.length === this.#voters.size) {
      const minors = serving.map((voter) => version(this.#pods.get(voter)?.version ?? '').minor);
      this.#clusterMinor = Math.max(this.#clusterMinor, Math.min(...minors));
    }
  }

  /**
   * etcd rejects a joining member with an older minor version, or one that is two minor versions newer. An upgraded
   * member is never downgraded.
   */
  #stateOfStarted(ordinal: number, minor: number): Pod['state'] {
    const isOld = minor < this.#clusterMinor;
    if (this.#voters.has(ordinal)) {
      assert.ok(!isOld, 'no member is downgraded to an older minor version');
      return 'serving';
    }
    if (this.#serving().length === 0) {
      return 'waiting';
    }
    return isOld || minor > this.#clusterMinor + 1 ? 'stuck' : 'learning';
  }

  #serving(): readonly number[] {
    return [...this.#voters].filter((voter) => this.#pods.get(voter)?.state === 'serving');
  }

  /**
   * Checks the invariants. Only the operator removes anything here, so three or more voters must always have a quorum.
   */
  #checkInvariants(): void {
    const { size } = this.#voters;
    const isRunning = this.#set !== undefined && this.#set.replicas > 0;
    const up = [...this.#voters].filter(
      (voter) => this.#pods.get(voter)?.state !== 'stuck' && this.#pods.has(voter),
    );
    if (isRunning && size >= 3 && !this.#isResuming) {
      assert.ok(this.#wasPodKilled || up.length >= quorumOf(size), `${up.length} of ${size} voters are up`);
      const minors = this.#serving().map((voter) => version(this.#pods.get(voter)?.version ?? '').minor);
      assert.ok(Math.max(...minors) - Math.min(...minors) <= 1, 'members are one minor apart at most');
    }
    this.#isResuming = (this.#isResuming || !isRunning) && this.#serving().length < size;
  }

  /** True from hibernation until all members have resumed. Images may be missing during that time. */
  #isResuming = false;
}

function nowAt(ticks: number): number {
  return Date.parse('2026-01-02T03:04:05Z') + ticks * TICK_MS;
}
