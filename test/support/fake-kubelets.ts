import { POD } from '../../src/adapters/kube/resource-type.ts';
import { podNameOf } from '../../src/model/member-names-and-urls.ts';
import { CLAIM } from '../../src/resources/kubernetes-resource-kinds.ts';
import { fakeAgentStatus, nextStep } from './fake-agent-rules.ts';
import type { CachedClaim, CachedPod, CachedSet } from './fake-controller-caches.ts';
import { buildFakePodStatus } from './fake-controller-objects.ts';
import {
  type FakeKubernetesContext,
  type FakeKubernetesFact,
  fakeAgentView,
  fakeEtcdOf,
  type RunningFakePod,
} from './fake-kubernetes-context.ts';

/** The fake kubelets of one StatefulSet. They start its Pods, report their status, and terminate them gracefully. */
export class FakeKubelets {
  readonly #context: FakeKubernetesContext;
  readonly #key: string;
  /** By UID. */
  readonly #runners = new Map<string, RunningFakePod>();
  /** The status that was last written for each object, by UID. */
  readonly #written = new Map<string, string>();

  constructor(context: FakeKubernetesContext, key: string) {
    this.#context = context;
    this.#key = key;
  }

  runners(): readonly RunningFakePod[] {
    return [...this.#runners.values()].toSorted((a, b) => a.pod.ordinal - b.pod.ordinal);
  }

  runnerOf(name: string): RunningFakePod | undefined {
    return this.runners().find(({ pod: { metadata } }) => metadata.name === name);
  }

  async start(pods: readonly CachedPod[]): Promise<void> {
    for (const pod of pods) {
      const { metadata, isPlaced } = pod;
      const isDue = isPlaced && metadata.deletionTimestamp === undefined && !this.#runners.has(metadata.uid);
      const volume = pod.hasClaim ? this.#volumeOf(pod) : pod.metadata.uid;
      if (isDue && volume !== undefined) {
        await this.#startOne(pod, volume);
      } else if (isDue && this.hasChanged(pod.metadata.uid, 'unbound')) {
        const place = { ...pod.metadata, subresource: 'status' } as const;
        await this.#context.api.patch(POD, place, pod.metadata.uid, { status: UNBOUND });
      }
    }
  }

  /** Returns the Pod's volume, or undefined if its PVC is being deleted or cannot be provisioned. */
  #volumeOf({ ordinal }: CachedPod): string | undefined {
    const claim = this.#context.views.claim(this.#key, ordinal);
    return claim?.metadata.deletionTimestamp === undefined && this.#canHaveVolume(claim)
      ? claim?.metadata.uid
      : undefined;
  }

  #canHaveVolume(claim: CachedClaim | undefined): boolean {
    return claim?.storageClass === undefined || this.#context.hasClass(claim.storageClass);
  }

  /** Terminates deleted Pods. A terminating Pod first transfers leadership or leaves, but a vanished Pod cannot. */
  async end(set: CachedSet | undefined, pods: readonly CachedPod[]): Promise<void> {
    for (const runner of this.runners().toReversed()) {
      const { name, uid } = runner.pod.metadata;
      const seen = pods.find((pod) => pod.metadata.uid === uid);
      if (seen !== undefined && seen.metadata.deletionTimestamp === undefined) {
        continue;
      }
      if (!runner.isEnding) {
        runner.isEnding = true;
        this.recordFact('pod ends', name);
      }
      if (seen === undefined || !this.#context.isHeld(this.#key, 'end', name)) {
        await this.#endOne(set, runner);
      }
    }
    for (const { metadata } of pods) {
      if (metadata.deletionTimestamp !== undefined && !this.#runners.has(metadata.uid)) {
        await this.#context.api.remove(POD, metadata, metadata.uid, 'at once');
      }
    }
  }

  /** Updates the readiness of each Pod whose member has started or stopped serving. */
  async updateReadiness(set: CachedSet | undefined): Promise<void> {
    for (const runner of this.runners()) {
      const { pod, voice, process, isEnding } = runner;
      const isReady = nextStep(fakeAgentView(this.#context, this.#key, set, runner)).kind === 'serve';
      const facts = { address: voice.address, isReady, imageMissing: process === 'absent' };
      if (!isEnding && this.hasChanged(pod.metadata.uid, facts)) {
        const place = { ...pod.metadata, subresource: 'status' } as const;
        const status = buildFakePodStatus(pod, facts);
        await this.#context.api.patch(POD, place, pod.metadata.uid, { status });
        runner.isReady = isReady;
      }
    }
  }

  /** Binds and resizes PVCs immediately, and releases a deleted PVC once no Pod uses it. */
  async reconcileClaims(): Promise<void> {
    const { api, views } = this.#context;
    for (let ordinal = 0; ordinal < ORDINALS; ordinal++) {
      const claim = views.claim(this.#key, ordinal);
      const { metadata, requested, capacity } = claim ?? {};
      if (metadata === undefined) {
        continue;
      }
      const isUsed = this.runners().some(({ volume }) => volume === metadata.uid);
      if (metadata.deletionTimestamp !== undefined && !isUsed && metadata.finalizers.length > 0) {
        await api.patch(CLAIM, metadata, metadata.uid, { metadata: { finalizers: null } });
      } else if (
        this.#canHaveVolume(claim) &&
        requested !== undefined &&
        capacity !== requested &&
        this.hasChanged(metadata.uid, requested)
      ) {
        const status = { phase: 'Bound', capacity: { storage: requested } };
        await api.patch(CLAIM, { ...metadata, subresource: 'status' }, metadata.uid, { status });
      }
    }
  }

  /** Records `facts` for the object with this UID, and returns whether they differ from the previous call. */
  hasChanged(uid: string, facts: unknown): boolean {
    const text = JSON.stringify(facts);
    const hasChanged = this.#written.get(uid) !== text;
    this.#written.set(uid, text);
    return hasChanged;
  }

  recordFact(what: FakeKubernetesFact['what'], who: string): void {
    const etcd = fakeEtcdOf(this.#context, this.#key);
    const leads = etcd?.member(etcd.leaderId)?.name === who;
    const replicas = this.#context.views.set(this.#key)?.spec.replicas ?? 0;
    const [, cluster = ''] = this.#key.split('/');
    const serving = this.runners().filter(({ isReady, isEnding }) => isReady && !isEnding);
    const down = Array.from({ length: replicas }, (_, ordinal) => podNameOf(cluster, ordinal)).filter(
      (name) => name !== who && !serving.some(({ pod }) => pod.metadata.name === name),
    );
    this.#context.recordFact({ cluster: this.#key, what, who, leads, down });
  }

  async #startOne(pod: CachedPod, volume: string): Promise<void> {
    const { addresses, voices, canPullImage } = this.#context;
    const since = new Date().toISOString();
    const view = fakeAgentView(this.#context, this.#key, undefined, { pod, volume, process: 'absent' });
    const status = fakeAgentStatus(view, nextStep(view), pod.version, since);
    let voice = await voices.open(addresses.take(), status);
    while (voice === undefined) {
      voice = await voices.open(addresses.take(), status);
    }
    const { init, main } = pod.containers;
    const process = [...init, ...main].every(({ image }) => canPullImage(image)) ? 'at-gate' : 'absent';
    const state = { process, isReady: false, isEnding: false, step: undefined, since } as const;
    this.#runners.set(pod.metadata.uid, { pod, volume, voice, ...state });
  }

  async #endOne(set: CachedSet | undefined, { pod, volume, voice, process }: RunningFakePod): Promise<void> {
    const { api, voices, addresses, volumes } = this.#context;
    const { metadata, ordinal } = pod;
    const data = process === 'running' ? volumes.get(volume) : undefined;
    if (data !== undefined) {
      data.etcd.stop(data.memberId);
      if (isRemovedByScaleDown(set, ordinal)) {
        data.etcd.remove(data.memberId);
        this.recordFact('member left', metadata.name);
      }
    }
    this.#runners.delete(metadata.uid);
    await voices.close(voice);
    addresses.giveBack(voice.address);
    // Record this first, because a watcher can see the deletion before the response arrives.
    this.recordFact('pod gone', metadata.name);
    await api.remove(POD, metadata, metadata.uid, 'at once');
  }
}

const ORDINALS = 9;

/** The status that the scheduler sets on a Pod with an unbound PVC (Kubernetes 1.34). */
const UNBOUND = {
  phase: 'Pending',
  conditions: [
    {
      type: 'PodScheduled',
      status: 'False',
      reason: 'Unschedulable',
      message: '0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims.',
    },
  ],
};

/** Returns whether a scale-down removes this ordinal. Deletion and hibernation do not count. */
function isRemovedByScaleDown(set: CachedSet | undefined, ordinal: number): boolean {
  const replicas = set?.spec.replicas ?? 0;
  return set?.metadata.deletionTimestamp === undefined && replicas > 0 && ordinal >= replicas;
}
