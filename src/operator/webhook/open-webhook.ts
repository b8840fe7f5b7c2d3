import type { Server } from 'node:https';
import type {
  ObjectReader,
  ObjectWriter,
  RecordClient,
} from '../../adapters/kube/object-client-interface.ts';
import type { Logger } from '../../runtime/logger.ts';
import { runWebhook } from './maintain-certificate-and-registration.ts';
import { createReviewHandler, type ReviewOutcome } from './review-handler.ts';
import { type WebhookConfig, webhookObjectNames } from './webhook-config.ts';
import { openWebhookServer } from './webhook-server.ts';

export type OpenWebhookDeps = {
  readonly api: ObjectReader & ObjectWriter & RecordClient;
  /** Undefined means all namespaces. */
  readonly namespaces: readonly string[] | undefined;
  readonly logger: Logger;
  readonly onOutcome: (outcome: ReviewOutcome) => void;
};

export type Webhook = {
  /** Already listening. The caller must close it. */
  readonly server: Server;
  /** Registers the webhook with the API server, and keeps the registration up to date until `signal` fires. */
  run(signal: AbortSignal): Promise<void>;
};

/** Starts the webhook server. Rejects if the address is in use. */
export async function openWebhook(config: WebhookConfig, deps: OpenWebhookDeps): Promise<Webhook> {
  const limits = { namespace: config.namespace, name: webhookObjectNames(config).limits };
  const handler = createReviewHandler({ ...deps, reader: deps.api, limits });
  const server = await openWebhookServer(config.address, handler);
  return { server, run: (signal) => runWebhook({ ...deps, server, config }, signal) };
}
