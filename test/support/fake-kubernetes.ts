/**
 * Fakes the components that a bare kube-apiserver lacks: the StatefulSet controller, the garbage collector, kubelets,
 * volumes, and quorate's agents with their etcd processes.
 *
 * The fakes are driven by watches and add no delay to that of the API server, so they work for five members as well as
 * for three thousand.
 */

import { once } from 'node:events';
import type { CachedObject } from '../../src/adapters/controller-runtime/cache/object-store.ts';
import { createWorkQueue, type WorkQueue } from '../../src/adapters/controller-runtime/queue/work-queue.ts';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../src/adapters/kube/http-transport.ts';
import type { EtcdId } from '../../src/model/member.ts';
import { APPLIED_KINDS } from '../../src/resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../src/resources/labels.ts';
import { PORTS } from '../../src/resources/ports.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import type { FakeVolumeData } from './fake-agent-rules.ts';
import {
  createFakeAgentServers,
  type FakeAgentServer,
  type FakeAgentServerOptions,
} from './fake-agent-servers.ts';
import { createFakeControllerApi, type FakeControllerApi } from './fake-controller-api.ts';
import { createFakeControllerCaches } from './fake-controller-caches.ts';
import type { FakeEtcdMembership } from './fake-etcd-membership.ts';
import type {
  BlockableActivity,
  FakeKubernetesContext,
  FakeKubernetesFact,
} from './fake-kubernetes-context.ts';
import { claimFakePodAddresses } from './fake-pod-addresses.ts';
import { FakeStatefulSet } from './fake-statefulset.ts';
import { createRealApiClient } from './real-api-server-client.ts';
import { seededRandom } from './test-seed.ts';

export type FakeKubernetes = AsyncDisposable & {
  /** Everything that has happened since the start. */
  readonly facts: readonly FakeKubernetesFact[];
  /** Resolves when `holds` returns true. It is checked after each new fact. */
  until(holds: () => boolean, signal: AbortSignal): Promise<void>;
  /** The data on each volume, by the UID of its PVC. */
  readonly volumes: Map<string, FakeVolumeData>;
  /** The etcd clusters by cluster ID, including those without a running member. */
  readonly etcds: Map<EtcdId, FakeEtcdMembership>;
  /** Returns an agent's status server, by the `NAMESPACE/NAME` of its cluster and the name of its Pod. */
  agentServerOf(cluster: string, pod: string): FakeAgentServer | undefined;
  etcdOf(cluster: string, pod: string): FakeEtcdMembership | undefined;
  /** Makes all agents of this cluster report their current status again. */
  confirm(cluster: string): void;
  /**
   * Blocks one of these until `release`: a Pod's termination, an agent's actions, the StatefulSet controller, or the
   * garbage collection of a cluster's objects.
   */
  hold(cluster: string, what: BlockableActivity, who: string): void;
  hold(cluster: string, what: 'garbage'): void;
  release(cluster: string, what: BlockableActivity, who: string): void;
  release(cluster: string, what: 'garbage'): void;
  /** Processes this cluster again, as after a change. */
  wake(cluster: string): void;
};

export type FakeKubernetesOptions = FakeAgentServerOptions & {
  readonly server: { readonly url: string; readonly token: string; readonly ca: string };
  /** The number of clusters that are processed concurrently. */
  readonly workers?: number;
  /** Returns whether nodes can pull an image. By default, they can pull all images. */
  readonly canPullImage?: (image: string) => boolean;
  /** Returns whether a StorageClass exists. By default, all classes exist. */
  readonly hasClass?: (name: string) => boolean;
  readonly onError?: (cluster: string, error: unknown) => void;
};

/** Limits the concurrent writes of the fake controllers, because the API server also has other clients. */
const WORKERS = 4;

/** Starts the fakes, which run until they are disposed of. */
export async function startFakeKubernetes(options: FakeKubernetesOptions): Promise<FakeKubernetes> {
  await using undo = new AsyncDisposableStack();
  const { server, canPullImage = () => true, hasClass = () => true, onError: onTrouble = () => {} } = options;
  const transport = createHttpTransport({
    server: server.url,
    namespace: undefined,
    read: async () => ({ headers: { authorization: `Bearer ${server.token}` }, tls: { ca: server.ca } }),
  });
  undo.defer(() => transport.close());
  const reader = createHttpObjectClient({ transport, fieldManager: 'fake-kubernetes' });
  const api = createFakeControllerApi(undo.use(createRealApiClient(server)));
  const held = new Set<string>();
  const facts: FakeKubernetesFact[] = [];
  const factEvents = new EventTarget();
  const sets = new Map<string, FakeStatefulSet>();
  const queue: WorkQueue = createWorkQueue({
    workers: options.workers ?? WORKERS,
    clock: systemClock,
    random: seededRandom,
    work: async (key) => {
      const set = sets.get(key) ?? new FakeStatefulSet(context, key);
      sets.set(key, set);
      return (await set.pass()) ? { kind: 'again', afterMs: 0 } : { kind: 'done' };
    },
    onNotification: (notification) => {
      if (notification.kind === 'finished' && notification.error !== undefined) {
        onTrouble(notification.key, notification.error);
      }
    },
  });
  const garbage: CachedObject<unknown>[] = [];
  const sweep = (cluster: string): void => {
    const owners = held.has(`${cluster} garbage`) ? [] : garbage.filter(({ key }) => key === cluster);
    for (const owner of owners) {
      garbage.splice(garbage.indexOf(owner), 1);
      collect(reader, api, owner).catch((error) => onTrouble(cluster, error));
    }
  };
  const views = createFakeControllerCaches({
    reader,
    onChange: (key) => void queue.add(key),
    onOwnerGone: (owner) => {
      garbage.push(owner);
      sweep(owner.key);
    },
  });
  const context: FakeKubernetesContext = {
    views,
    api,
    voices: undo.use(createFakeAgentServers(PORTS.agent, options)),
    addresses: undo.use(await claimFakePodAddresses()),
    etcds: new Map(),
    volumes: new Map(),
    isHeld: (cluster, what, who) => held.has(`${cluster} ${what} ${who}`),
    canPullImage,
    hasClass,
    recordFact: (fact) => {
      facts.push(fact);
      factEvents.dispatchEvent(new Event('fact'));
    },
  };
  const stop = new AbortController();
  const ended = Promise.all([views.run(stop.signal), queue.run(stop.signal)]);
  undo.defer(async () => {
    stop.abort();
    await ended;
  });
  const all = undo.move();
  return {
    facts,
    until: async (holds, signal) => {
      while (!holds()) {
        await once(factEvents, 'fact', { signal });
      }
    },
    volumes: context.volumes,
    etcds: context.etcds,
    agentServerOf: (cluster, pod) => sets.get(cluster)?.voiceOf(pod),
    etcdOf: (cluster, pod) => sets.get(cluster)?.etcdOf(pod),
    confirm: (cluster) => sets.get(cluster)?.confirm(),
    hold: (...what: readonly string[]) => void held.add(what.join(' ')),
    release: (...what: readonly string[]) => {
      held.delete(what.join(' '));
      const [cluster = ''] = what;
      queue.add(cluster);
      sweep(cluster);
    },
    wake: (cluster) => void queue.add(cluster),
    [Symbol.asyncDispose]: () => all.disposeAsync(),
  };
}

/** Deletes the objects of a deleted owner, as the garbage collector does. */
async function collect(
  reader: Pick<ReturnType<typeof createHttpObjectClient>, 'list'>,
  api: FakeControllerApi,
  { key, uid }: CachedObject<unknown>,
): Promise<void> {
  const [namespace = '', name = ''] = key.split('/');
  const query = { namespace, labelSelector: `${CLUSTER_LABEL}=${name}`, limit: 500 };
  const signal = AbortSignal.timeout(COLLECT_MS);
  for (const type of APPLIED_KINDS) {
    for (let isLeft = true; isLeft && !signal.aborted; ) {
      const page = await reader.list(type, query, signal);
      const items = page.kind === 'done' ? page.value.items : [];
      const left = items.filter(
        ({ metadata: { ownerReferences = [], deletionTimestamp } }) =>
          // An object that has another owner is not deleted (`attemptToDeleteItem`).
          deletionTimestamp === undefined &&
          ownerReferences.length > 0 &&
          ownerReferences.every((owner) => owner.uid === uid),
      );
      for (const { metadata } of left) {
        await api.collect(type, { namespace, name: metadata.name }, metadata);
      }
      // List again, because an object that changed in the meantime may have a new owner.
      isLeft = left.length > 0;
    }
  }
}

const COLLECT_MS = 30_000;
