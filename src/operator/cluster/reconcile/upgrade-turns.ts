/**
 * Limits how many clusters replace their Pods at once because the operator has changed. The StatefulSets record which
 * clusters have a turn, so the limit holds across restarts (ADR 0022).
 */

import { type AppliedBy, digestsOf } from '../../../resources/applied-by-annotation.ts';
import type { ResolvedSpec } from '../../../resources/resolved-spec.ts';
import { PLAIN, tlsAnnotationOf } from '../../../resources/tls-mode.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { ClusterPlan } from '../plan/cluster-plan.ts';
import { planOperatorUpgrade, type UpgradeNeed } from '../plan/plan-operator-upgrade.ts';
import { versionToReplace } from '../plan/plan-version.ts';

/** Either the annotation with which the StatefulSet is applied, or why the StatefulSet is left as it is. */
export type UpgradeDecision = { readonly appliedBy: AppliedBy } | { readonly queued: string };

export type UpgradeCounts = Readonly<Record<'queued' | 'rolling' | 'failing', number>>;

/** An `inherited` turn is from the previous operator process, which may have seen the cluster fail. */
type Turn = 'inherited' | 'rolling' | 'failing';

const WAITS = 'The operator has changed, and the Pods of this cluster will be replaced';
const SKIP = 'To skip the queue, pause and resume this cluster.';

export class UpgradeTurns {
  readonly #limit: number;
  readonly #wake: (cluster: string) => void;
  readonly #turns = new Map<string, Turn>();
  readonly #turnSinceMs = new Map<string, number>();
  /** The healthy clusters that wait for a turn, in order of arrival. */
  readonly #ready = new Set<string>();
  readonly #unhealthy = new Set<string>();
  /** For StatefulSets without the annotation: the inputs at the first reconcile, unless an edit was pending then. */
  readonly #firstInputs = new Map<string, string | undefined>();

  /** `wake` requests a reconcile of a cluster. */
  constructor(limit: number, wake: (cluster: string) => void) {
    this.#limit = limit;
    this.#wake = wake;
  }

  /** Takes over the turns that the StatefulSets record. Must be called before the first reconcile. */
  restore(clusters: readonly string[]): void {
    for (const cluster of clusters) {
      this.#turns.set(cluster, 'inherited');
    }
  }

  decide(observed: ClusterObservation, plan: ClusterPlan, resolved: ResolvedSpec): UpgradeDecision {
    const { key, cluster, statefulSet, nowMs } = observed;
    const desired = digestsOf(resolved, cluster.metadata.generation ?? 0);
    const recorded = statefulSet?.appliedBy;
    const applied = {
      inputs: recorded?.inputs ?? this.#assumedInputs(observed, plan, resolved, desired.inputs),
      template: recorded?.template,
      // The cache may not show the turn yet.
      hasTurn: recorded?.hasTurn === true || this.#turns.has(key),
    };
    const sinceMs = this.#turnSinceMs.get(key) ?? nowMs;
    const need = planOperatorUpgrade(observed, plan, { desired, applied, msInTurn: nowMs - sinceMs });
    const queued = this.request(key, need);
    if (this.#turns.has(key)) {
      this.#turnSinceMs.set(key, sinceMs);
    }
    return queued === undefined ? { appliedBy: { ...desired, hasTurn: this.#turns.has(key) } } : { queued };
  }

  /** Records what a cluster needs. Returns why the cluster must wait, or undefined if it may proceed. */
  request(cluster: string, need: UpgradeNeed): string | undefined {
    const before = {
      turn: this.#turns.get(cluster),
      isReady: this.#ready.has(cluster),
      blocker: this.#blocker(),
      failing: this.#find('failing'),
    };

    const isQueued = need === 'ready' && this.#freeTurns() <= 0;
    // A repair replaces only the broken Pod at first, so it is safe even if the template fails elsewhere.
    const isHeld = need === 'unhealthy' || (need === 'broken' && this.#limit === 0);
    setMembership(this.#ready, cluster, isQueued);
    setMembership(this.#unhealthy, cluster, isHeld);

    if (need === 'failing') {
      this.#turns.set(cluster, need);
    } else if (need === 'rolling' || (need === 'ready' && !isQueued)) {
      // A container that keeps crashing is not reported as stuck while it runs, so a turn stays failing until it ends.
      this.#turns.set(cluster, before.turn ?? 'rolling');
    } else {
      this.#turns.delete(cluster);
      this.#turnSinceMs.delete(cluster);
    }

    if (before.blocker !== this.#blocker() || before.failing !== this.#find('failing')) {
      // The status of every waiting cluster changes.
      this.#wakeReady(this.#ready.size);
    } else if (before.turn !== this.#turns.get(cluster) || before.isReady !== isQueued) {
      this.#wakeReady(this.#freeTurns());
    }
    return isQueued || isHeld ? this.#whyQueued() : undefined;
  }

  /** Lets the next cluster go first if a reconcile neither queued its cluster nor recorded a turn in the StatefulSet. */
  finishReconcile({ key, statefulSet }: ClusterObservation, decision: UpgradeDecision | undefined): void {
    // The revision is unknown while the cache lacks the last apply.
    const mayHaveTurn =
      statefulSet?.appliedBy?.hasTurn === true ||
      (statefulSet?.updateRevision === null && this.#turns.has(key));
    if (!mayHaveTurn && (decision === undefined || 'appliedBy' in decision)) {
      this.request(key, 'none');
    }
  }

  /** Returns whether the passing of time alone can change what the cluster needs. */
  isTimed(cluster: string): boolean {
    return this.#turns.has(cluster) || this.#unhealthy.has(cluster);
  }

  /** Ends the turn or the wait of a cluster that is paused or deleted. */
  forget(cluster: string): void {
    this.request(cluster, 'none');
    this.#firstInputs.delete(cluster);
  }

  counts(): UpgradeCounts {
    const failing = [...this.#turns.values()].filter((turn) => turn === 'failing').length;
    return { queued: this.#ready.size + this.#unhealthy.size, rolling: this.#turns.size - failing, failing };
  }

  /** Returns the inputs from which an earlier release built the StatefulSet, or undefined if they have changed. */
  #assumedInputs(
    observed: ClusterObservation,
    plan: ClusterPlan,
    { tls }: ResolvedSpec,
    inputs: string,
  ): string | undefined {
    const { key, cluster, statefulSet } = observed;
    if (statefulSet !== undefined && !this.#firstInputs.has(key)) {
      const isApplied =
        cluster.status?.observedGeneration === cluster.metadata.generation &&
        versionToReplace(observed, plan.version) === undefined &&
        tlsAnnotationOf(tls ?? PLAIN) === tlsAnnotationOf(statefulSet.tls);
      this.#firstInputs.set(key, isApplied ? inputs : undefined);
    }
    return this.#firstInputs.get(key);
  }

  #whyQueued(): string {
    const failing = this.#find('failing');
    if (failing !== undefined) {
      return `${WAITS}, but the upgrade has stopped because EtcdCluster ${failing} does not become healthy. Fix or pause that cluster, or roll back the operator. To apply the new template anyway, although it may fail here too, pause and resume this cluster.`;
    }
    if (this.#limit === 0) {
      return `${WAITS} after --concurrent-upgrades of the operator is raised from 0. ${SKIP}`;
    }
    const inherited = this.#find('inherited');
    return inherited === undefined
      ? `${WAITS} in its turn, while all members are healthy. The operator upgrades clusters ${this.#limit} at a time (--concurrent-upgrades). ${SKIP}`
      : `${WAITS} after EtcdCluster ${inherited} has finished the upgrade that began before the operator restarted. ${SKIP}`;
  }

  #freeTurns(): number {
    return this.#blocker() === undefined ? this.#limit - this.#turns.size : 0;
  }

  /** Returns a cluster that must finish its turn before another cluster gets the template. */
  #blocker(): string | undefined {
    return this.#find('failing') ?? this.#find('inherited');
  }

  #find(turn: Turn): string | undefined {
    return [...this.#turns].find(([, each]) => each === turn)?.[0];
  }

  #wakeReady(count: number): void {
    // Every cluster that joins the queue gets here, usually while no turn is free.
    for (const cluster of count > 0 ? [...this.#ready].slice(0, count) : []) {
      this.#wake(cluster);
    }
  }
}

function setMembership(set: Set<string>, cluster: string, isMember: boolean): void {
  if (isMember) {
    set.add(cluster);
  } else {
    set.delete(cluster);
  }
}
