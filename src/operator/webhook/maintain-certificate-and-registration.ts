/**
 * Keeps the webhook's certificate and its registration with the API server up to date. Every replica does this, not
 * only the leader.
 */
import type { Server } from 'node:https';
import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { ObjectWriter, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import type { KeyPair, LeafRequest } from '../../adapters/pki/certificate-types.ts';
import { planLeaf } from '../../adapters/pki/plan-certificate-renewal.ts';
import { isSignedBy, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { errorText } from '../../runtime/error-text.ts';
import { setServerTlsMaterial } from '../../runtime/http-server-with-limits.ts';
import type { Logger } from '../../runtime/logger.ts';
import { reconcileWebhookCa, type WebhookCaDeps } from './reconcile-ca.ts';
import type { WebhookCa } from './webhook-ca.ts';
import { type WebhookConfig, webhookObjectNames } from './webhook-config.ts';
import { WEBHOOK_CONFIGURATION, webhookConfiguration } from './webhook-registration.ts';

type RunWebhookDeps = {
  readonly server: Server;
  readonly config: WebhookConfig;
  /** Undefined means all namespaces. */
  readonly namespaces: readonly string[] | undefined;
  readonly records: RecordClient;
  readonly writer: Pick<ObjectWriter, 'apply'>;
  readonly issueCa: WebhookCaDeps['issueCa'];
  readonly issueLeaf: (ca: KeyPair, request: LeafRequest, nowMs: number) => Promise<KeyPair>;
  readonly nowMs: () => number;
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly logger: Logger;
};

/** Every process issues its own certificate, and holds the key in memory. */
const LEAF_LIFE_MS = 30 * 86_400_000;
/** Hourly is enough because certificates last for weeks. External changes are also reverted within this time. */
const POLL_MS = 3_600_000;
const RETRY_MS = 10_000;

/** Runs until `signal` fires. */
export async function runWebhook(deps: RunWebhookDeps, signal: AbortSignal): Promise<void> {
  let leaf: KeyPair | undefined;
  while (!signal.aborted) {
    const result = await reconcileWebhook(deps, leaf, signal).catch((error: unknown) => errorText(error));
    if (typeof result === 'string') {
      if (!signal.aborted) {
        deps.logger.warn({ retryInMs: RETRY_MS }, `failed to set up the webhook: ${result}`);
      }
      await deps.pause(RETRY_MS, signal);
    } else {
      leaf = result;
      await deps.pause(POLL_MS, signal);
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
  const { config, namespaces, writer } = deps;
  const { secret } = webhookObjectNames(config);
  const caResult = await reconcileWebhookCa(deps, { name: secret, namespace: config.namespace }, signal);
  if (caResult.kind === 'failed') {
    return caResult.why;
  }
  const { ca } = caResult;
  const desired = webhookConfiguration(config, ca.bundle, namespaces);
  const applied = await writer.apply(WEBHOOK_CONFIGURATION, desired, signal);
  if (applied.kind !== 'done') {
    return `${WEBHOOK_CONFIGURATION.kind} ${desired.metadata.name}: ${failureText(applied)}`;
  }
  return ensureServingCertificate(deps, ca, leaf);
}

async function ensureServingCertificate(
  { server, config, issueLeaf, nowMs, logger }: RunWebhookDeps,
  { pair, bundle }: WebhookCa,
  leaf: KeyPair | undefined,
): Promise<KeyPair> {
  const facts = leaf === undefined ? undefined : readCertificate(leaf.certificate);
  const isCurrent = leaf !== undefined && isSignedBy(leaf.certificate, pair.certificate);
  const stored = facts === undefined ? null : { facts, hasItsKey: true, isCurrent, hasTrust: true };
  const request = leafRequestOf(config);
  const step = planLeaf({ nowMs: nowMs(), stored, request, isRotated: true, periodMs: undefined });
  if (leaf !== undefined && step.kind !== 'issue') {
    return leaf;
  }
  const issued = await issueLeaf(pair, request, nowMs());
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
