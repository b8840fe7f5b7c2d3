/** The state that the components of the fake Kubernetes share. */
import type { EtcdId } from '../../src/model/member.ts';
import type { FakeAgentStep, FakeAgentView, FakeVolumeData } from './fake-agent-rules.ts';
import type { FakeAgentServer, FakeAgentServers } from './fake-agent-servers.ts';
import type { FakeControllerApi } from './fake-controller-api.ts';
import type { CachedPod, CachedSet, FakeControllerCaches } from './fake-controller-caches.ts';
import type { FakeEtcdMembership } from './fake-etcd-membership.ts';
import type { FakePodAddresses } from './fake-pod-addresses.ts';

/** One entry in the ordered record of what happened. */
export type FakeKubernetesFact = {
  /** `NAMESPACE/NAME`. */
  readonly cluster: string;
  readonly what:
    | 'pod made'
    | 'pod ends'
    | 'pod gone'
    | 'member joined'
    | 'member promoted'
    | 'member left'
    | 'member resumed'
    | 'data quarantined'
    | 'set gone';
  /** The name of the Pod, member or StatefulSet. */
  readonly who: string;
  /** Whether that member was the leader at the time. */
  readonly leads: boolean;
  /** The other Pods of the StatefulSet that were not serving at the time. */
  readonly down: readonly string[];
};

/** What a test can block, by the name of the Pod or StatefulSet. */
export type BlockableActivity = 'end' | 'agent' | 'controller';

export type FakeKubernetesContext = {
  readonly views: FakeControllerCaches;
  readonly api: FakeControllerApi;
  readonly voices: FakeAgentServers;
  readonly addresses: FakePodAddresses;
  /** By cluster ID. */
  readonly etcds: Map<EtcdId, FakeEtcdMembership>;
  /** The data on each volume, by the UID of its PVC or Pod. */
  readonly volumes: Map<string, FakeVolumeData>;
  readonly isHeld: (cluster: string, what: BlockableActivity, who: string) => boolean;
  /** Returns whether nodes can pull this image. */
  readonly canPullImage: (image: string) => boolean;
  /** Returns whether volumes of this StorageClass can be provisioned. */
  readonly hasClass: (name: string) => boolean;
  readonly recordFact: (fact: FakeKubernetesFact) => void;
};

/** A started Pod, whose agent has an address and serves its status. */
export type RunningFakePod = {
  readonly pod: CachedPod;
  readonly volume: string;
  readonly voice: FakeAgentServer;
  process: FakeAgentView['process'];
  isReady: boolean;
  isEnding: boolean;
  /** The agent's most recently chosen step, and when it first chose that step. */
  step: FakeAgentStep | undefined;
  since: string;
};

/** Returns what the agent in this Pod observes. */
export function fakeAgentView(
  { views, volumes, etcds }: FakeKubernetesContext,
  key: string,
  set: CachedSet | undefined,
  { pod, volume, process }: Pick<RunningFakePod, 'pod' | 'volume' | 'process'>,
): FakeAgentView {
  const record = views.record(key)?.record;
  const data = volumes.get(volume);
  return {
    name: pod.metadata.name,
    ordinal: pod.ordinal,
    podUid: pod.metadata.uid,
    replicas: set?.spec.replicas ?? 0,
    record,
    data,
    process,
    etcd: record?.phase === 'Formed' ? etcds.get(record.clusterId) : data?.etcd,
  };
}

/** Returns the etcd cluster that the formation record names. */
export function fakeEtcdOf(
  { views, etcds }: FakeKubernetesContext,
  key: string,
): FakeEtcdMembership | undefined {
  const record = views.record(key)?.record;
  return record?.phase === 'Formed' ? etcds.get(record.clusterId) : undefined;
}
