/** The configuration of one operator process, from its command line and environment. */
import type { ListenAddress } from '../runtime/listen-address.ts';
import type { LogLevel } from '../runtime/log-level.ts';
import type { SecretsAccess } from './cluster/reconcile/reconcile-certificates.ts';
import type { WebhookConfig, WebhookTarget } from './webhook/webhook-config.ts';
import { webhookServiceOf } from './webhook/webhook-config.ts';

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
  readonly concurrentUpgrades: number;
  readonly metricsAddress: ListenAddress | undefined;
  readonly healthAddress: ListenAddress | undefined;
  /** Undefined if the webhook is disabled. */
  readonly webhook: WebhookConfig | undefined;
  readonly logLevel: LogLevel;
};

export type OperatorArguments = {
  readonly namespaces?: readonly string[];
  readonly kubeconfig?: string;
  readonly secretsRole?: string;
  readonly serviceAccount?: string;
  readonly agentImage: string;
  readonly agentImagePullPolicy: OperatorConfig['agentImagePullPolicy'];
  readonly clusterDomain: string;
  readonly sidecarMode: SidecarMode;
  readonly workers: number;
  readonly concurrentUpgrades: number;
  readonly leaderElect: boolean;
  readonly leaseNamespace?: string;
  readonly leaseName: string;
  readonly podUid?: string;
  readonly metricsBindAddress?: ListenAddress;
  readonly healthProbeBindAddress?: ListenAddress;
  readonly webhook?: boolean;
  readonly webhookBindAddress: ListenAddress;
  readonly webhookService?: WebhookTarget;
  readonly logLevel: LogLevel;
};

/** Builds the configuration from the parsed flags and the environment. */
export function configOf(options: OperatorArguments): OperatorConfig {
  const { leaseNamespace = 'default', leaseName, leaderElect } = options;
  return {
    ...options,
    namespaces: options.namespaces,
    kubeconfig: options.kubeconfig,
    podNamespace: process.env['POD_NAMESPACE'],
    podUid: options.podUid || undefined,
    secretsAccess: secretsAccessOf(options),
    leaderElection: leaderElect ? { namespace: leaseNamespace, name: leaseName } : undefined,
    metricsAddress: options.metricsBindAddress,
    healthAddress: options.healthProbeBindAddress,
    webhook: options.webhook === true ? webhookOf(options) : undefined,
  };
}

function secretsAccessOf({ secretsRole, serviceAccount }: OperatorArguments): SecretsAccess | undefined {
  const { POD_NAMESPACE: namespace } = process.env;
  return secretsRole === undefined || namespace === undefined || serviceAccount === undefined
    ? undefined
    : { clusterRole: secretsRole, serviceAccount: `${namespace}:${serviceAccount}` };
}

function webhookOf(options: OperatorArguments): WebhookConfig {
  const { leaseName: name, leaseNamespace: namespace = 'default' } = options;
  const target = options.webhookService ?? { kind: 'service', name: webhookServiceOf(name) };
  return { address: options.webhookBindAddress, target, name, namespace };
}
