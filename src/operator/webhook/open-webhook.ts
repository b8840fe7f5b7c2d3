import type { Server } from 'node:https';
import type { ObjectReader, ObjectWriter, RecordKeeper } from '../../adapters/kube/object-api.ts';
import { pause } from '../../runtime/abort.ts';
import type { Logger } from '../../runtime/logger.ts';
import { answerReviews, type ReviewOutcome } from './answer-reviews.ts';
import { runWebhook } from './run-webhook.ts';
import { type WebhookConfig, webhookObjectNames } from './webhook-config.ts';
import { openWebhookServer } from './webhook-server.ts';

export type OpenWebhookDeps = {
  readonly api: ObjectReader & ObjectWriter & RecordKeeper;
  /** Undefined: all. */
  readonly namespaces: readonly string[] | undefined;
  readonly logger: Logger;
  readonly onOutcome: (outcome: ReviewOutcome) => void;
};

export type Webhook = {
  /** It listens already; the caller closes it. */
  readonly server: Server;
  /** Registers it at the API server, and keeps that up to date until `signal` fires. */
  run(signal: AbortSignal): Promise<void>;
};

/** Rejects if the address is in use. */
export async function openWebhook(
  config: WebhookConfig,
  { api, namespaces, logger, onOutcome }: OpenWebhookDeps,
): Promise<Webhook> {
  const limits = { namespace: config.namespace, name: webhookObjectNames(config).limits };
  const server = await openWebhookServer(
    config.address,
    answerReviews({ reader: api, limits, logger, onOutcome }),
  );
  return {
    server,
    run: async (signal) => {
      // Loaded only where certificates are issued.
      const { issueCa, issueLeaf } = await import('../../adapters/pki/x509-issuer.ts');
      // Certificates are valid by the wall clock.
      const issuer = { issueCa, issueLeaf, nowMs: () => Date.now() };
      await runWebhook(
        { server, config, namespaces, records: api, writer: api, pause, logger, ...issuer },
        signal,
      );
    },
  };
}
