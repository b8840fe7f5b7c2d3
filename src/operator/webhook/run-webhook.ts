/**
 * Keeps the webhook's certificate and its registration at the API server up to date. Every replica does this, whether
 * it leads or not.
 */
import type { Server } from 'node:https';
import type { ObjectWriter, RecordKeeper } from '../../adapters/kube/object-api.ts';
import { failureText } from '../../adapters/kube/outcome.ts';
import type { KeyPair, LeafRequest } from '../../adapters/pki/certificate.ts';
import { planLeaf } from '../../adapters/pki/plan-leaf.ts';
import { isSignedBy, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { showTo } from '../../runtime/bounded-server.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Logger } from '../../runtime/logger.ts';
import { type KeepCaDeps, keepCa } from './keep-ca.ts';
import type { WebhookCa } from './webhook-ca.ts';
import { type WebhookConfig, webhookObjectNames } from './webhook-config.ts';
import { WEBHOOK_CONFIGURATION, webhookConfiguration } from './webhook-configuration.ts';

type RunWebhookDeps = {
  readonly server: Server;
  readonly config: WebhookConfig;
  /** Undefined: all. */
  readonly namespaces: readonly string[] | undefined;
  readonly records: RecordKeeper;
  readonly writer: Pick<ObjectWriter, 'apply'>;
  readonly issueCa: KeepCaDeps['issueCa'];
  readonly issueLeaf: (ca: KeyPair, request: LeafRequest, nowMs: number) => Promise<KeyPair>;
  readonly nowMs: () => number;
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly logger: Logger;
};

/** Every process issues its own, and keeps the key in memory. */
const LEAF_LIFE_MS = 30 * 86_400_000;
/** Certificates last for weeks; changes by others are repaired within this time, too. */
const LOOK_MS = 3_600_000;
const RETRY_MS = 10_000;

/** Works until `signal` fires. */
export async function runWebhook(deps: RunWebhookDeps, signal: AbortSignal): Promise<void> {
  let leaf: KeyPair | undefined;
  while (!signal.aborted) {
    const fresh = await freshen(deps, leaf, signal).catch((error: unknown) => errorText(error));
    if (typeof fresh === 'string') {
      if (!signal.aborted) {
        deps.logger.warn({ retryInMs: RETRY_MS }, `the webhook cannot be set up: ${fresh}`);
      }
      await deps.pause(RETRY_MS, signal);
    } else {
      leaf = fresh;
      await deps.pause(LOOK_MS, signal);
    }
  }
}

/** A text says why it failed. The API server learns of a new CA before any certificate of it is shown. */
async function freshen(
  deps: RunWebhookDeps,
  leaf: KeyPair | undefined,
  signal: AbortSignal,
): Promise<KeyPair | string> {
  const { config, namespaces, writer } = deps;
  const { secret } = webhookObjectNames(config);
  const kept = await keepCa(deps, { name: secret, namespace: config.namespace }, signal);
  if (kept.kind === 'failed') {
    return kept.why;
  }
  const { ca } = kept;
  const wanted = webhookConfiguration(config, ca.bundle, namespaces);
  const applied = await writer.apply(WEBHOOK_CONFIGURATION, wanted, signal);
  if (applied.kind !== 'done') {
    return `${WEBHOOK_CONFIGURATION.kind} ${wanted.metadata.name}: ${failureText(applied)}`;
  }
  return showLeaf(deps, ca, leaf);
}

async function showLeaf(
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
  showTo(server, { ...issued, ca: bundle });
  logger.info({ why: step.kind === 'issue' ? step.why : undefined }, 'the webhook shows a new certificate');
  return issued;
}

/** The certificate for the name by which the API server reaches the webhook. */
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

/** The limit of X.520. */
const COMMON_NAME_CHARS_MAX = 64;
