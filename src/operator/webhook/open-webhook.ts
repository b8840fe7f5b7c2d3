/**
 * Starts the webhook, and keeps its certificate and its registration with the API server up to date. Every replica does
 * this, not only the leader.
 */

import type { Server } from 'node:https';
import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type {
  ObjectReader,
  ObjectWriter,
  RecordClient,
} from '../../adapters/kube/object-client-interface.ts';
import type { KeyPair, LeafRequest } from '../../adapters/pki/certificate-types.ts';
import { lazyIssuer } from '../../adapters/pki/lazy-issuer.ts';
import { planCertificateRenewal } from '../../adapters/pki/plan-certificate-renewal.ts';
import { isSignedBy, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { errorText } from '../../runtime/error-text.ts';
import { setServerTlsMaterial } from '../../runtime/http-server-with-limits.ts';
import type { Logger } from '../../runtime/logger.ts';
import { reconcileWebhookCa, type WebhookCa } from './webhook-ca.ts';
import {
  WEBHOOK_CONFIGURATION,
  type WebhookConfig,
  webhookConfiguration,
  webhookObjectNames,
} from './webhook-config.ts';
import { createReviewHandler, openWebhookServer, type ReviewOutcome } from './webhook-server.ts';

type OpenWebhookDeps = {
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

type RunWebhookDeps = OpenWebhookDeps & { readonly server: Server; readonly config: WebhookConfig };

/** Every process issues its own certificate, and holds the key in memory. */
const LEAF_LIFE_MS = 30 * 86_400_000;
/** Hourly is enough because certificates last for weeks. External changes are also reverted within this time. */
const POLL_MS = 3_600_000;
const RETRY_MS = 10_000;

/** Runs until `signal` fires. */
async function runWebhook(deps: RunWebhookDeps, signal: AbortSignal): Promise<void> {
  let leaf: KeyPair | undefined;
  while (!signal.aborted) {
    const result = await reconcileWebhook(deps, leaf, signal).catch((error: unknown) => errorText(error));
    if (typeof result === 'string') {
      if (!signal.aborted) {
        deps.logger.warn({ retryInMs: RETRY_MS }, `failed to set up the webhook: ${result}`);
      }
      await pause(RETRY_MS, signal);
    } else {
      leaf = result;
      await pause(POLL_MS, signal);
    }
  }
}

/**
 * Returns the serving certificate, or a message that says what failed. A new CA is registered with the API server
 * before the webhook serves a certificate from it.
 */
async function reconcileWebhook(
  deps: RunWebhookDeps,
  leaf: KeyPair | undefined,
  signal: AbortSignal,
): Promise<KeyPair | string> {
  const { config, namespaces, api } = deps;
  const { secret } = webhookObjectNames(config);
  // Certificate validity is based on the wall clock.
  const caDeps = { records: api, issueCa: lazyIssuer.ca, nowMs: Date.now };
  const caResult = await reconcileWebhookCa(caDeps, { name: secret, namespace: config.namespace }, signal);
  if (caResult.kind === 'failed') {
    return caResult.why;
  }
  const { ca } = caResult;
  const desired = webhookConfiguration(config, ca.bundle, namespaces);
  const applied = await api.apply(WEBHOOK_CONFIGURATION, desired, signal);
  if (applied.kind !== 'done') {
    return `${WEBHOOK_CONFIGURATION.kind} ${desired.metadata.name}: ${failureText(applied)}`;
  }
  return ensureServingCertificate(deps, ca, leaf);
}

async function ensureServingCertificate(
  { server, config, logger }: RunWebhookDeps,
  { pair, bundle }: WebhookCa,
  leaf: KeyPair | undefined,
): Promise<KeyPair> {
  const facts = leaf === undefined ? undefined : readCertificate(leaf.certificate);
  const isCurrent = leaf !== undefined && isSignedBy(leaf.certificate, pair.certificate);
  const stored = facts === undefined ? null : { facts, hasItsKey: true, isCurrent, hasTrust: true };
  const request = leafRequestOf(config);
  const step = planCertificateRenewal({
    nowMs: Date.now(),
    stored,
    request,
    isRotated: true,
    periodMs: undefined,
  });
  if (leaf !== undefined && step.kind !== 'issue') {
    return leaf;
  }
  const issued = await lazyIssuer.leaf(pair, request, Date.now());
  setServerTlsMaterial(server, { ...issued, ca: bundle });
  logger.info(
    { why: step.kind === 'issue' ? step.why : undefined },
    'issued a new serving certificate for the webhook',
  );
  return issued;
}

/** Returns the certificate request for the name that the API server uses to reach the webhook. */
function leafRequestOf({ target, namespace, name }: WebhookConfig): LeafRequest {
  const host = target.kind === 'service' ? `${target.name}.${namespace}.svc` : target.url.hostname;
  const address = /^\[(.*)\]$/.exec(host)?.[1] ?? host;
  const isAddress = /^[0-9.]+$|:/.test(address);
  return {
    commonName: `${name}-webhook`.slice(0, COMMON_NAME_CHARS_MAX),
    dnsNames: isAddress ? [] : [host],
    ipAddresses: isAddress ? [address] : [],
    usages: ['server'],
    lifeMs: LEAF_LIFE_MS,
  };
}

/** The limit in X.520. */
const COMMON_NAME_CHARS_MAX = 64;
