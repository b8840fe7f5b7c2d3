import type { Labels } from '../api/types/kubernetes.ts';

/**
 * How the agent runs beside etcd. `native`: an init container that keeps running (Kubernetes 1.29 and
 * newer); it starts before etcd and ends after it. `ordinary`: a container next to etcd's.
 */
type SidecarMode = 'native' | 'ordinary';

/** The image of the agent. It holds Node, the program, `/bin/sh` and `mkfifo`. */
type AgentImage = {
  /** With tag or digest. */
  readonly image: string;
  readonly pullPolicy: 'Always' | 'IfNotPresent' | 'Never';
  /** The whole command line, such as `node --lite-mode /app/quorate.cjs agent`. */
  readonly command: readonly string[];
  /** Environment that keeps Node small; nothing that configures the agent. */
  readonly environment: Readonly<Record<string, string>>;
};

/** What the operator decides for all clusters, and no spec can change. */
export type ResourceSettings = {
  readonly agent: AgentImage;
  /** Such as `cluster.local`, without dots at its ends. */
  readonly clusterDomain: string;
  readonly sidecarMode: SidecarMode;
  /** Of Kubernetes 1.x. An API server refuses to apply fields that it does not know yet. */
  readonly kubernetesMinor: number;
  /** By which proxy Jobs reach a store, in the usual variables; none unless given. */
  readonly proxy?: Readonly<Record<string, string>>;
  /** The operator's Pods, which NetworkPolicies let reach the agents; undefined if it runs elsewhere. */
  readonly operator: { readonly namespace: string; readonly labels: Labels } | undefined;
};

/** The first minors of Kubernetes that have a field. */
export const KNOWN_SINCE = {
  /** StatefulSet `persistentVolumeClaimRetentionPolicy`; obeyed by default since 1.27. */
  claimRetention: 23,
  /** PodDisruptionBudget `unhealthyPodEvictionPolicy`; obeyed by default since 1.27. */
  unhealthyPodEviction: 26,
  /** CronJob `timeZone`. 1.24 has the field, but drops it by default. */
  cronTimeZone: 25,
  /** Job `podFailurePolicy`. 1.25 has the field, but drops it by default. */
  podFailurePolicy: 26,
} as const;
