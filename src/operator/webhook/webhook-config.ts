/** The configuration of one operator's webhook. */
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
