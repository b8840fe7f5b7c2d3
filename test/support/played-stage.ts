/** The state that the components of the fake Kubernetes share. */
import type { EtcdId } from '../../src/model/member.ts';
import type { PlayedAddresses } from './played-addresses.ts';
import type { PlayedData, PlayedStep, PlayedView } from './played-agent.ts';
import type { PlayedApi } from './played-api.ts';
import type { PlayedEtcd } from './played-etcd.ts';
import type { PlayedViews, SeenPod, SeenSet } from './played-views.ts';
import type { PlayedVoice, PlayedVoices } from './played-voices.ts';

/** One entry in the ordered record of what happened. */
export type PlayedFact = {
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
export type Held = 'end' | 'agent' | 'controller';

export type PlayedStage = {
  readonly views: PlayedViews;
  readonly api: PlayedApi;
  readonly voices: PlayedVoices;
  readonly addresses: PlayedAddresses;
  /** By cluster ID. */
  readonly etcds: Map<EtcdId, PlayedEtcd>;
  /** The data on each volume, by the UID of its PVC or Pod. */
  readonly volumes: Map<string, PlayedData>;
  readonly isHeld: (cluster: string, what: Held, who: string) => boolean;
  /** Returns whether nodes can pull this image. */
  readonly canPullImage: (image: string) => boolean;
  /** Returns whether volumes of this StorageClass can be provisioned. */
  readonly hasClass: (name: string) => boolean;
  readonly recordFact: (fact: PlayedFact) => void;
};

/** A started Pod, whose agent has an address and serves its status. */
export type PlayedRunner = {
  readonly pod: SeenPod;
  readonly volume: string;
  readonly voice: PlayedVoice;
  process: PlayedView['process'];
  isReady: boolean;
  isEnding: boolean;
  /** The agent's most recently chosen step, and when it first chose that step. */
  step: PlayedStep | undefined;
  since: string;
};

/** Returns what the agent in this Pod observes. */
export function playedView(
  { views, volumes, etcds }: PlayedStage,
  key: string,
  set: SeenSet | undefined,
  { pod, volume, process }: Pick<PlayedRunner, 'pod' | 'volume' | 'process'>,
): PlayedView {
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
export function playedEtcdOf({ views, etcds }: PlayedStage, key: string): PlayedEtcd | undefined {
  const record = views.record(key)?.record;
  return record?.phase === 'Formed' ? etcds.get(record.clusterId) : undefined;
}
