import type { Stage } from './agent-decision.ts';
import type { AgentStatus } from './agent-status.ts';
import type { Known } from './known-or-unknown-value.ts';
import type { EtcdId } from './member.ts';

/** The time that writes to a disk take, in ms: the lowest of the latest samples, and the highest of the last minute. */
export type DiskLatency = { readonly quickerMs: number; readonly slowerMs: number };

/** How the previous process in a container terminated, as Kubernetes reports it (v1 `ContainerStateTerminated`). */
export type ContainerTermination = {
  readonly exitCode: number;
  /** The kubelet's reason, such as `Error` or `OOMKilled`. */
  readonly reason: string;
  /** The termination message: the end of the process's output. The kubelet keeps 2 KB. */
  readonly words: string;
};

/** Another Pod of the StatefulSet, as the Kubernetes API reports it. */
export type SiblingPod =
  | { readonly kind: 'absent' }
  | {
      readonly kind: 'present';
      readonly podUid: string;
      /** The Pod's IP address. Empty until it has one. */
      readonly address: string;
      readonly running: boolean;
      readonly deleting: boolean;
      /** Set for a Pod of another chart, which a switch to the etcd chart has not replaced yet. */
      readonly hasNoAgent?: true;
      /** How the previous etcd process terminated. Undefined if none has, or if the kubelet has not reported it yet. */
      readonly etcdEnd?: ContainerTermination;
    };

/** The status of the agent in another Pod. */
export type SiblingAgent =
  /** The agent does not respond. `late` means that the request timed out, as on a busy machine. */
  | { readonly kind: 'silent'; readonly late?: true }
  | {
      readonly kind: 'answers';
      readonly stage: Stage;
      /**
       * The kind of the agent's latest decision. This is a `Decision['kind']` unless the agent is from another release.
       */
      readonly decides: string;
      /** Whether its volume holds data that appears to belong to this cluster. */
      readonly hasData: boolean;
      /** Whether the agent has checked its volume and found it empty. False if unknown. */
      readonly isEmpty: boolean;
      /** Set if the agent waits because no voter responds to it. */
      readonly findsNoVoter?: true;
      /** The cluster that its etcd runs in. Absent if etcd is not running. */
      readonly runsCluster?: EtcdId | undefined;
      /** The cluster whose data is on its volume, whether or not etcd is running. Absent if there is no data. */
      readonly hasDataOf?: EtcdId;
      /** The version of its etcd, such as `3.6.16`. */
      readonly etcdVersion: string;
      /**
       * Whether that agent can resolve this member's name and connect to its peer port. `unasked` until the answer is
       * needed.
       */
      readonly canReachMe: boolean | 'unasked';
      /** The free space on its volume, and the space that its etcd needs to keep running. Absent in older agents. */
      readonly room?: Required<AgentStatus>['room'] | undefined;
      /** Its disk latency. Absent if there are few writes, and in older agents. */
      readonly diskPace?: DiskLatency | undefined;
      /** The leader that its etcd follows. */
      readonly leaderId?: EtcdId;
      /** See `AgentStatus`. */
      readonly copiedAtIndex?: string;
      readonly verifiedAtIndex?: string;
    };

/** Another ordinal of the StatefulSet. */
export type Sibling = {
  readonly ordinal: number;
  readonly pod: Known<SiblingPod>;
  readonly agent: SiblingAgent;
};

/** Returns whether the Pod is known to run etcd without an agent. */
export function lacksAgent({ pod }: Pick<Sibling, 'pod'>): boolean {
  return pod.known && pod.value.kind === 'present' && pod.value.hasNoAgent === true;
}
