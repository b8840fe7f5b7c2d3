/** The configuration of one operator process, from its command line and environment. */
import type { ListenAddress } from '../runtime/listen-address.ts';
import type { LogLevel } from '../runtime/log-level.ts';
import type { SecretsAccess } from './cluster/reconcile/describe-tls-secret-failure.ts';
import type { WebhookConfig } from './webhook/webhook-config.ts';

/**
 * Whether agents run as native sidecars. `auto` uses them if every kubelet supports them, which is guaranteed with an
 * API server of 1.32 or later.
 */
export type SidecarMode = 'auto' | 'native' | 'ordinary';

export type OperatorConfig = {
  /** Undefined means all namespaces, which requires a ClusterRole. */
  readonly namespaces: readonly string[] | undefined;
  readonly kubeconfig: string | undefined;
  /** The namespace of the operator's own Pod. Undefined outside a cluster. */
  readonly podNamespace: string | undefined;
  readonly podUid?: string | undefined;
  /**
   * The names for the command that grants the operator access to Secrets in a namespace. Undefined if the names are
   * unknown, or if the operator's roles already grant that access.
   */
  readonly secretsAccess: SecretsAccess | undefined;
  readonly leaderElection: { readonly namespace: string; readonly name: string } | undefined;
  readonly agentImage: string;
  readonly agentImagePullPolicy: 'Always' | 'IfNotPresent' | 'Never';
  readonly clusterDomain: string;
  readonly sidecarMode: SidecarMode;
  /** The number of clusters to reconcile concurrently. */
  readonly workers: number;
  readonly metricsAddress: ListenAddress | undefined;
  readonly healthAddress: ListenAddress | undefined;
  /** Undefined if the webhook is disabled. */
  readonly webhook: WebhookConfig | undefined;
  readonly logLevel: LogLevel;
};
