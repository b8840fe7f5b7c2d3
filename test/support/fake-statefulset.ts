import { POD } from '../../src/adapters/kube/resource-type.ts';
import { CLAIM, STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { FakeAgentGroup } from './fake-agent-group.ts';
import type { FakeAgentServer } from './fake-agent-servers.ts';
import type { CachedPod, CachedSet } from './fake-controller-caches.ts';
import { buildFakeClaim, buildFakePod } from './fake-controller-objects.ts';
import type { FakeEtcdMembership } from './fake-etcd-membership.ts';
import { FakeKubelets } from './fake-kubelets.ts';
import type { FakeKubernetesContext } from './fake-kubernetes-context.ts';

/** The garbage collector's finalizer on an object whose dependents are deleted first. */
const FOREGROUND = 'foregroundDeletion';

/**
 * Simulates the controller, the kubelets and the agents of one StatefulSet. Each pass acts on the cached state, and is
 * idempotent because the caches can be stale.
 */
export class FakeStatefulSet {
  readonly #context: FakeKubernetesContext;
  readonly #key: string;
  readonly #pods: FakeKubelets;
  readonly #agents: FakeAgentGroup;
  /** The last revision that all Pods had. */
  #revision: string | undefined;

  constructor(context: FakeKubernetesContext, key: string) {
    this.#context = context;
    this.#key = key;
    this.#pods = new FakeKubelets(context, key);
    this.#agents = new FakeAgentGroup(context, key, this.#pods);
  }

  /** Runs one pass, and returns whether another pass should follow immediately. */
  async pass(): Promise<boolean> {
    const { views } = this.#context;
    const set = views.set(this.#key);
    const pods = views.pods(this.#key);
    const isControlled =
      set !== undefined && !this.#context.isHeld(this.#key, 'controller', set.metadata.name);
    await this.#pods.end(set, pods);
    if (isControlled) {
      await this.#control(set, pods);
    }
    await this.#collectGarbage(set, pods);
    await this.#pods.start(pods);
    const isMoving = await this.#agents.step(set);
    await this.#pods.updateReadiness(set);
    await this.#pods.reconcileClaims();
    if (isControlled) {
      await this.#updateStatus(set, pods);
    }
    return isMoving;
  }

  voiceOf(pod: string): FakeAgentServer | undefined {
    return this.#pods.runnerOf(pod)?.voice;
  }

  /** Returns the etcd cluster whose data is on this Pod's volume. */
  etcdOf(pod: string): FakeEtcdMembership | undefined {
    return this.#context.volumes.get(this.#pods.runnerOf(pod)?.volume ?? '')?.etcd;
  }

  /** Makes all agents report their current status again. */
  confirm(): void {
    for (const { voice } of this.#pods.runners()) {
      voice.confirm();
    }
  }

  /** Manages Pods with the policies that quorate sets: Parallel and OnDelete. */
  async #control(set: CachedSet, pods: readonly CachedPod[]): Promise<void> {
    const { metadata, spec } = set;
    const isDeleting = metadata.deletionTimestamp !== undefined;
    const replicas = isDeleting ? 0 : spec.replicas;
    await this.#removeFrom(pods.filter(({ ordinal }) => ordinal >= replicas));
    for (let ordinal = 0; ordinal < replicas; ordinal++) {
      await this.#makeClaim(set, ordinal);
      if (!pods.some((pod) => pod.ordinal === ordinal)) {
        await this.#makePod(set, ordinal);
      }
    }
    if (isDeleting && pods.length === 0 && metadata.finalizers.includes(FOREGROUND)) {
      // Record this first, because a watcher can see the deletion before the response arrives.
      if (this.#pods.hasChanged(metadata.uid, 'gone')) {
        this.#pods.recordFact('set gone', metadata.name);
      }
      await this.#context.api.patch(STATEFUL_SET, metadata, metadata.uid, { metadata: { finalizers: null } });
    }
  }

  /** Deletes Pods whose StatefulSet was deleted, or was re-created with the same name. */
  #collectGarbage(set: CachedSet | undefined, pods: readonly CachedPod[]): Promise<void> {
    const isOwned = ({ metadata }: CachedPod): boolean =>
      metadata.ownerReferences.some(({ uid }) => uid === set?.metadata.uid);
    return this.#removeFrom(pods.filter((pod) => !isOwned(pod)));
  }

  /** Deletes the Pods, starting with the highest ordinal. */
  async #removeFrom(pods: readonly CachedPod[]): Promise<void> {
    for (const { metadata } of pods.toReversed()) {
      if (metadata.deletionTimestamp === undefined) {
        await this.#context.api.remove(POD, metadata, metadata.uid, 'in order');
      }
    }
  }

  /** Creates a missing PVC, even if its Pod exists. */
  async #makeClaim(set: CachedSet, ordinal: number): Promise<void> {
    const { api, views } = this.#context;
    const claim = buildFakeClaim(set, ordinal);
    if (claim !== undefined && views.claim(this.#key, ordinal) === undefined) {
      await api.create(CLAIM, claim);
    }
  }

  async #makePod(set: CachedSet, ordinal: number): Promise<void> {
    const pod = buildFakePod(set, ordinal);
    if ((await this.#context.api.create(POD, pod)) !== undefined) {
      this.#pods.recordFact('pod made', pod.metadata.name);
    }
  }

  async #updateStatus({ metadata, spec, revision }: CachedSet, pods: readonly CachedPod[]): Promise<void> {
    const ready = this.#pods.runners().filter(({ isReady, isEnding }) => isReady && !isEnding).length;
    const updated = pods.filter((pod) => pod.metadata.labels['controller-revision-hash'] === revision).length;
    this.#revision = updated === spec.replicas ? revision : (this.#revision ?? revision);
    const status = {
      observedGeneration: metadata.generation,
      replicas: pods.length,
      readyReplicas: ready,
      availableReplicas: ready,
      currentReplicas: updated,
      updatedReplicas: updated,
      currentRevision: this.#revision,
      updateRevision: revision,
    };
    if (this.#pods.hasChanged(metadata.uid, status)) {
      const place = { ...metadata, subresource: 'status' } as const;
      await this.#context.api.patch(STATEFUL_SET, place, metadata.uid, { status });
    }
  }
}
