import type { Labels } from '../api/types/kubernetes.ts';

/**
 * How the agent runs in the member Pod.
 * `native`: a native sidecar (Kubernetes 1.29 and newer), which starts before etcd and stops after it.
 * `ordinary`: a regular container next to the etcd container.
 */
type SidecarMode = 'native' | 'ordinary';

/** The agent image. It contains Node.js, the program, `/bin/sh` and `mkfifo`. */
type AgentImage = {
  /** The image reference, with a tag or digest. */
  readonly image: string;
  readonly pullPolicy: 'Always' | 'IfNotPresent' | 'Never';
  /** The full command line, such as `node --lite-mode /app/quorate.cjs agent`. */
  readonly command: readonly string[];
  /** Environment variables that reduce the memory use of Node.js. They do not configure the agent. */
  readonly environment: Readonly<Record<string, string>>;
};

export type ImageSettings = { readonly agent: Pick<AgentImage, 'image' | 'pullPolicy'> };

/** Operator settings that apply to all clusters and that no spec can override. */
export type ResourceSettings = {
  readonly agent: AgentImage;
  /** The cluster DNS domain, such as `cluster.local`, without leading or trailing dots. */
  readonly clusterDomain: string;
  readonly sidecarMode: SidecarMode;
  /**
   * The minor version of Kubernetes 1.x. An API server rejects the server-side apply of fields that it does not know.
   */
  readonly kubernetesMinor: number;
  /** The standard proxy environment variables that Jobs use to reach a store, if configured. */
  readonly proxy?: Readonly<Record<string, string>>;
  /** The operator's Pods, which NetworkPolicies allow to reach the agents. Undefined if it runs outside Kubernetes. */
  readonly operator: { readonly namespace: string; readonly labels: Labels } | undefined;
};

/** The first Kubernetes minor version that supports each field. */
export const SUPPORTED_SINCE_MINOR = {
  /** PodDisruptionBudget `unhealthyPodEvictionPolicy`. It is enabled by default since 1.27. */
  unhealthyPodEviction: 26,
  /** StatefulSet `persistentVolumeClaimRetentionPolicy`. It is enabled by default since 1.27. */
  claimRetention: 23,
  /** CronJob `timeZone`. 1.24 has the field, but drops it by default. */
  cronTimeZone: 25,
  /** Job `podFailurePolicy`. 1.25 has the field, but drops it by default. */
  podFailurePolicy: 26,
} as const;
