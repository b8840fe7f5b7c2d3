import type { Server } from 'node:https';
import type {
  ObjectReader,
  ObjectWriter,
  RecordClient,
} from '../../adapters/kube/object-client-interface.ts';
import { pause } from '../../runtime/abort-signals.ts';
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
export async function openWebhook(
  config: WebhookConfig,
  { api, namespaces, logger, onOutcome }: OpenWebhookDeps,
): Promise<Webhook> {
  const limits = { namespace: config.namespace, name: webhookObjectNames(config).limits };
  const server = await openWebhookServer(
    config.address,
    createReviewHandler({ reader: api, limits, logger, onOutcome }),
  );
  return {
    server,
    run: async (signal) => {
      // Loaded lazily, because only operators that issue certificates need it.
      const { issueCa, issueLeaf } = await import('../../adapters/pki/x509-issuer.ts');
      // Certificate validity is based on the wall clock.
      const issuer = { issueCa, issueLeaf, nowMs: () => Date.now() };
      await runWebhook(
        { server, config, namespaces, records: api, writer: api, pause, logger, ...issuer },
        signal,
      );
    },
  };
}
