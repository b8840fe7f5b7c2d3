import { clusterStatus } from '../../../../src/operator/cluster/status/cluster-status.ts';
import { findingsOf } from '../../../../src/operator/cluster/status/conditions/findings.ts';
import { unformed } from '../../../support/a-member-view.ts';
import {
  type AnObservedCluster,
  anObservedCluster,
  aRow,
  SETTINGS,
} from '../../../support/an-observed-cluster.ts';

/** What is wrong with the members' template; each shows in another way. */
export const DEFECTS = {
  /** An image, a Secret or a node that does not exist. */
  'cannot start': (cluster, ordinal) => cluster.stuck(ordinal, 'ImagePullBackOff'),
  /** An option that etcd dies of, or too little memory. */
  'ends at once': (cluster, ordinal) => cluster.gated(ordinal, 'EtcdFails', { peerUrl: urlOf(ordinal) }),
  /** Too little processor time for anybody to lead. */
  starves: (cluster, ordinal) =>
    cluster
      .pod(ordinal, { ready: false })
      .word(ordinal, { etcd: { leaderId: null }, decision: { reason: 'QuorumLost' } }),
  /** Names that nobody resolves: members with data go on under their old ones, others find nobody. */
  'is misnamed': (cluster, ordinal, isVoter) =>
    isVoter
      ? cluster.word(ordinal, { peerUrl: urlOf(ordinal, 'corp.internal') })
      : cluster.gated(ordinal, 'PeersUnreachable', { peerUrl: urlOf(ordinal, 'corp.internal') }),
} as const satisfies Readonly<
  Record<string, (cluster: AnObservedCluster, ordinal: number, isVoter: boolean) => AnObservedCluster>
>;

export type Defect = keyof typeof DEFECTS;
type Template = Defect | 'is right';

const SIZE = 3;
/** Patience runs out within a few. */
const TICK_MS = 20_000;

function urlOf(ordinal: number, domain = 'cluster.local'): string {
  return `http://demo-${ordinal}.demo-peer.default.svc.${domain}:2380`;
}

/** A cluster of three whose template is edited, with Kubernetes and the agents in a few lines. */
export class ACorrectedWorld {
  #template: Template;
  #last: AnObservedCluster | undefined;
  #ticks = 0;
  #restarting: number | undefined;
  /** By ordinal: what the Pod was made of. */
  readonly #pods = new Map<number, Template>();
  /** By ordinal: the URL that is listed. */
  readonly #voters = new Map<number, string>();

  constructor(template: Template) {
    this.#template = template;
  }

  edit(template: Template): void {
    this.#template = template;
  }

  /** How many Pods are as the template is now. */
  get renewed(): number {
    return [...this.#pods.values()].filter((each) => each === this.#template).length;
  }

  /** Its etcd has ended for a moment, and is let start again. */
  restart(ordinal: number): void {
    this.#restarting = ordinal;
  }

  /** Ordinals of the members that serve clients. */
  get serving(): readonly number[] {
    const pods = this.#last?.observed.pods ?? [];
    return pods.filter(({ ready }) => ready).map(({ ordinal }) => ordinal);
  }

  get isRight(): boolean {
    return this.serving.length === SIZE && [...this.#pods.values()].every((each) => each === this.#template);
  }

  /** Kubernetes makes the Pods that are missing, the members do what they can, and the operator reconciles once. */
  tick(): void {
    this.#ticks += 1;
    for (let ordinal = 0; ordinal < SIZE; ordinal++) {
      this.#pods.set(ordinal, this.#pods.get(ordinal) ?? this.#template);
    }
    this.#join();
    const seen = this.#observe();
    const { plan, observed } = seen;
    const status = clusterStatus(observed, plan, findingsOf(observed, plan), SETTINGS);
    this.#last = seen.after(status);
    this.#restarting = undefined;
    if (plan.rollout.kind === 'replace') {
      this.#pods.delete(plan.rollout.pod.ordinal);
    }
  }

  /** One joins at a time, where somebody serves whom it can reach; whose name is published is listed under it. */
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
    const heard = cluster.heardNow(ordinal).pod(ordinal, { revision: template });
    if (template !== 'is right') {
      return DEFECTS[template](heard, ordinal, isVoter);
    }
    if (!isVoter) {
      return heard.joining(ordinal);
    }
    if (this.#restarting === ordinal) {
      const since = new Date(cluster.observed.nowMs).toISOString();
      return heard.gated(ordinal, 'OwnData').word(ordinal, { decision: { since } });
    }
    return this.#hasQuorum() ? heard : DEFECTS.starves(heard, ordinal);
  }
}
