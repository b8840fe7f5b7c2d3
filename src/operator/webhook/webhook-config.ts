/** The configuration of one operator's webhook, and the object that registers it with the API server. */

import type { ValidatingWebhookConfiguration } from '../../adapters/kube/kubernetes-models.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import type { ListenAddress } from '../../runtime/listen-address.ts';

/** How the API server reaches the webhook: through a Service in the operator's namespace, or by URL. */
export type WebhookTarget =
  | { readonly kind: 'service'; readonly name: string }
  | { readonly kind: 'url'; readonly url: URL };

export type WebhookConfig = {
  readonly address: ListenAddress;
  readonly target: WebhookTarget;
  /** The namespace of the operator's own objects. */
  readonly namespace: string;
  /**
   * The prefix for the names of these objects. It is the name of the Lease, so that all replicas use the same objects.
   */
  readonly name: string;
};

/** Returns the names of the webhook's objects and of the limits ConfigMap. */
export function webhookObjectNames({ name, namespace }: Pick<WebhookConfig, 'name' | 'namespace'>): {
  readonly secret: string;
  readonly limits: string;
  readonly configuration: string;
} {
  return {
    secret: `${name}-webhook`,
    limits: `${name}-limits`,
    // This object is cluster-scoped, and operators in different namespaces may have the same name.
    configuration: `${name}.${namespace}`,
  };
}

/** Returns the default name of the webhook's Service. */
export function webhookServiceOf(name: string): string {
  return `${name}-webhook`;
}

export const WEBHOOK_CONFIGURATION: ResourceType<ValidatingWebhookConfiguration> = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  plural: 'validatingwebhookconfigurations',
};

export const REVIEW_PATH = '/validate';

/**
 * A review takes a millisecond plus one read of the limits. A hanging operator should not delay requests for longer
 * than this.
 */
const TIMEOUT_SECONDS = 5;
const HTTPS_PORT = 443;

/**
 * Builds the object that registers the webhook with the API server. `bundle` contains the trusted CAs in PEM format. If
 * `namespaces` is undefined, all are selected. docs/adr/0011-admission.md explains why failures are ignored.
 */
export function webhookConfiguration(
  config: WebhookConfig,
  bundle: string,
  namespaces: readonly string[] | undefined,
): ValidatingWebhookConfiguration {
  const caBundle = Buffer.from(bundle).toString('base64');
  const common: NonNullable<Webhook['rules']>[number] = {
    apiGroups: ['etcd.etcd.io'],
    apiVersions: ['v1alpha1'],
    scope: 'Namespaced',
  };
  const resources = ['etcdclusters', 'etcdclusters/scale', 'etcdbackups', 'etcdrestores'];

  return {
    apiVersion: WEBHOOK_CONFIGURATION.apiVersion,
    kind: WEBHOOK_CONFIGURATION.kind,
    metadata: { name: webhookObjectNames(config).configuration },
    webhooks: [
      {
        name: 'validate.etcd.etcd.io',
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        failurePolicy: 'Ignore',
        matchPolicy: 'Equivalent',
        timeoutSeconds: TIMEOUT_SECONDS,
        clientConfig: { caBundle, ...clientOf(config) },
        rules: [
          { ...common, resources, operations: ['CREATE', 'UPDATE'] },
          { ...common, resources: ['etcdclusters'], operations: ['DELETE'] },
        ],
        namespaceSelector: namespaces && selectorOf(namespaces),
      },
    ],
  };
}

type Webhook = NonNullable<ValidatingWebhookConfiguration['webhooks']>[number];

function clientOf({ target, namespace }: WebhookConfig): Webhook['clientConfig'] {
  return target.kind === 'service'
    ? { service: { name: target.name, namespace, path: REVIEW_PATH, port: HTTPS_PORT } }
    : { url: new URL(REVIEW_PATH, target.url).href };
}

/** Selects namespaces by a label that Kubernetes sets automatically (since 1.21). */
function selectorOf(namespaces: readonly string[]): Webhook['namespaceSelector'] {
  return { matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'In', values: namespaces }] };
}
