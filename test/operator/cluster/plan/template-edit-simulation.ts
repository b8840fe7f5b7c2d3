import { clusterStatus } from '../../../../src/operator/cluster/status/cluster-status.ts';
import { evaluateAllConditions } from '../../../../src/operator/cluster/status/conditions/evaluate-all-conditions.ts';
import { unformed } from '../../../support/member-view-fixture.ts';
import {
  type AnObservedCluster,
  anObservedCluster,
  SETTINGS,
} from '../../../support/observed-cluster-fixture.ts';
import { aRow } from '../../../support/observed-objects-fixture.ts';

/** Defects of the Pod template. Each has different symptoms. */
export const DEFECTS = {
  /** An image, a Secret or a node that does not exist. */
  'cannot start': (cluster, ordinal) => cluster.stuck(ordinal, 'ImagePullBackOff'),
  /** An option that crashes etcd, or too little memory. */
  'crashes on start': (cluster, ordinal) => cluster.gated(ordinal, 'EtcdFails', { peerUrl: urlOf(ordinal) }),
  /** Too little CPU time to elect a leader. */
  starves: (cluster, ordinal) =>
    cluster
      .pod(ordinal, { ready: false })
      .withAgentStatus(ordinal, { etcd: { leaderId: null }, decision: { reason: 'QuorumLost' } }),
  /**
   * DNS names that do not resolve: members with data keep running under their old names, and the others find no peer.
   */
  'is misnamed': (cluster, ordinal, isVoter) =>
    isVoter
      ? cluster.withAgentStatus(ordinal, { peerUrl: urlOf(ordinal, 'corp.internal') })
      : cluster.gated(ordinal, 'PeersUnreachable', { peerUrl: urlOf(ordinal, 'corp.internal') }),
} as const satisfies Readonly<
  Record<string, (cluster: AnObservedCluster, ordinal: number, isVoter: boolean) => AnObservedCluster>
>;

export type Defect = keyof typeof DEFECTS;
type Template = Defect | 'is right';

const SIZE = 3;
/** Long enough that every timeout expires within a few ticks. */
const TICK_MS = 20_000;

function urlOf(ordinal: number, domain = 'cluster.local'): string {
  return `http://demo-${ordinal}.demo-peer.default.svc.${domain}:2380`;
}

/** A minimal simulation of Kubernetes and the agents, for a cluster of three whose template is edited. */
export class TemplateEditSimulation {
  #template: Template;
  #last: AnObservedCluster | undefined;
  #ticks = 0;
  #restarting: number | undefined;
  /** The template that each Pod was created from, by ordinal. */
  readonly #pods = new Map<number, Template>();
  /** The peer URL in the member list, by ordinal. */
  readonly #voters = new Map<number, string>();

  constructor(template: Template) {
    this.#template = template;
  }

  edit(template: Template): void {
    this.#template = template;
  }

  /** The number of Pods that have the current template. */
  get renewed(): number {
    return [...this.#pods.values()].filter((each) => each === this.#template).length;
  }

  /** Simulates an etcd that has just exited and is being restarted. */
  restart(ordinal: number): void {
    this.#restarting = ordinal;
  }

  /** The ordinals of the members that are serving clients. */
  get serving(): readonly number[] {
    const pods = this.#last?.observed.pods ?? [];
    return pods.filter(({ ready }) => ready).map(({ ordinal }) => ordinal);
  }

  get isRight(): boolean {
    return this.serving.length === SIZE && [...this.#pods.values()].every((each) => each === this.#template);
  }

  /**
   * Advances one tick: Kubernetes creates missing Pods, the members make progress, and the operator reconciles once.
   */
  tick(): void {
    this.#ticks += 1;
    for (let ordinal = 0; ordinal < SIZE; ordinal++) {
      this.#pods.set(ordinal, this.#pods.get(ordinal) ?? this.#template);
    }
    this.#join();
    const seen = this.#observe();
    const { plan, observed } = seen;
    const status = clusterStatus(observed, plan, evaluateAllConditions(observed, plan), SETTINGS);
    this.#last = seen.after(status);
    this.#restarting = undefined;
    if (plan.rollout.kind === 'replace') {
      this.#pods.delete(plan.rollout.pod.ordinal);
    }
  }

  /**
   * Adds one member at a time, if it can reach a serving member. A member whose name resolves is listed under that
   * name.
   */
  #join(): void {
    const able = [...this.#pods].filter(
      ([, template]) => template === 'is right' || template === 'is misnamed',
    );
    const seed = able.find(([ordinal]) => ordinal === 0);
    if (this.#voters.size === 0 && seed !== undefined) {
      this.#voters.set(0, urlOf(0, seed[1] === 'is right' ? undefined : 'corp.internal'));
      return;
    }
    for (const [ordinal, template] of able) {
      if (template === 'is right' && this.#voters.has(ordinal)) {
        this.#voters.set(ordinal, urlOf(ordinal));
      }
    }
    const next = able.find(([ordinal, template]) => template === 'is right' && !this.#voters.has(ordinal));
    const canReach = [...this.#voters.values()].every((url) => !url.includes('corp.internal'));
    if (next !== undefined && canReach && this.#hasQuorum()) {
      this.#voters.set(next[0], urlOf(next[0]));
    }
  }

  #hasQuorum(): boolean {
    const up = [...this.#voters.keys()].filter((ordinal) =>
      ['is right', 'is misnamed'].includes(this.#pods.get(ordinal) ?? ''),
    );
    return up.length * 2 > this.#voters.size;
  }

  #observe(): AnObservedCluster {
    const rows = [...this.#voters].map(([ordinal, peerUrl]) => ({ ...aRow(ordinal), peerUrl }));
    let next = anObservedCluster(SIZE)
      .later(this.#ticks * TICK_MS)
      .set({ updateRevision: this.#template });
    next = this.#voters.size === 0 ? next.unwritten().recorded(unformed()) : next;
    for (const [ordinal, template] of this.#pods) {
      next = this.#observePod(next, ordinal, template);
    }
    const { status } = this.#last?.observed.cluster ?? {};
    return (status === undefined ? next : next.after(status)).listing(...rows);
  }

  #observePod(cluster: AnObservedCluster, ordinal: number, template: Template): AnObservedCluster {
    const isVoter = this.#voters.has(ordinal);
    const reporting = cluster.reportedNow(ordinal).pod(ordinal, { revision: template });
    if (template !== 'is right') {
      return DEFECTS[template](reporting, ordinal, isVoter);
    }
    if (!isVoter) {
      return reporting.joining(ordinal);
    }
    if (this.#restarting === ordinal) {
      const since = new Date(cluster.observed.nowMs).toISOString();
      return reporting.gated(ordinal, 'OwnData').withAgentStatus(ordinal, { decision: { since } });
    }
    return this.#hasQuorum() ? reporting : DEFECTS.starves(reporting, ordinal);
  }
}
