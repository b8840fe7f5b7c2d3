/** The configuration of one operator process, from its command line and environment. */
import type { ListenAddress } from '../runtime/listen-address.ts';
import type { LogLevel } from '../runtime/log-level.ts';
import type { SecretsAccess } from './cluster/reconcile/certificate-problem.ts';
import type { WebhookConfig } from './webhook/webhook-config.ts';

/** Whether agents run as native sidecars; `auto`: where every kubelet has them, as beside an API server since 1.32. */
export type SidecarMode = 'auto' | 'native' | 'ordinary';

export type OperatorConfig = {
  /** Undefined: all namespaces, which needs a ClusterRole. */
  readonly namespaces: readonly string[] | undefined;
  readonly kubeconfig: string | undefined;
  /** Namespace of the operator's own Pod; undefined outside of a cluster. */
  readonly podNamespace: string | undefined;
  /**
   * For the command that lets the operator keep Secrets in a namespace; undefined if the names are unknown, or its
   * roles allow it already.
   */
  readonly secretsAccess: SecretsAccess | undefined;
  readonly leaderElection: { readonly namespace: string; readonly name: string } | undefined;
  /** Of every agent. */
  readonly agentImage: string;
  readonly agentImagePullPolicy: 'Always' | 'IfNotPresent' | 'Never';
  readonly clusterDomain: string;
  readonly sidecarMode: SidecarMode;
  /** Clusters reconciled at once. */
  readonly workers: number;
  readonly metricsAddress: ListenAddress | undefined;
  readonly healthAddress: ListenAddress | undefined;
  /** Undefined: there is no webhook. */
  readonly webhook: WebhookConfig | undefined;
  readonly logLevel: LogLevel;
};
