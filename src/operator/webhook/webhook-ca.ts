import { failureText, type Outcome } from '../../adapters/kube/api-call-outcome.ts';
import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { KubeMetadata, LiveObject, Secret } from '../../adapters/kube/kubernetes-models.ts';
import type { ObjectName, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import type { KeyPair } from '../../adapters/pki/certificate-types.ts';
import { certificatesIn, isKeyOf, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { renewalMs } from '../../adapters/pki/validity.ts';
import { SECRET } from '../../resources/kubernetes-resource-kinds.ts';

export type WebhookCa = {
  /** The current CA, which signs. */
  readonly pair: KeyPair;
  /** All trusted CAs in PEM format, the current one first. */
  readonly bundle: string;
};

const DAY_MS = 86_400_000;
/** Only the API server trusts this CA, and it receives a new CA within an hour. */
export const CA_LIFE_MS = 365 * DAY_MS;
/** The current CA, and the previous CA, whose certificates may still be in use. */
const TRUSTED_MAX = 2;

const FIELDS = { bundle: 'ca.crt', key: 'ca.key' } as const;

/** Returns the CA in a Secret, or undefined if the Secret has no CA that can sign. */
function caIn(secret: LiveObject<Secret>): WebhookCa | undefined {
  const data = dataIn(secret);
  const [bundle = '', key = ''] = [data.get(FIELDS.bundle), data.get(FIELDS.key)];
  const [certificate] = certificatesIn(bundle);
  return certificate !== undefined && isKeyOf(certificate, key)
    ? { pair: { certificate, key }, bundle }
    : undefined;
}

/** Returns whether the CA is due for renewal. */
function isDueForRenewal({ pair }: WebhookCa, nowMs: number): boolean {
  const facts = readCertificate(pair.certificate);
  return facts === undefined || nowMs >= renewalMs(facts);
}

/** Returns the new CA `pair`, with a bundle that includes the previous CA until it expires. */
function successorCa(before: WebhookCa | undefined, pair: KeyPair, nowMs: number): WebhookCa {
  const old = certificatesIn(before?.bundle ?? '').filter(
    (each) => (readCertificate(each)?.notAfterMs ?? 0) > nowMs,
  );
  return { pair, bundle: [pair.certificate, ...old].slice(0, TRUSTED_MAX).join('') };
}

/** Returns the Secret fields that store the CA. */
function secretFields({ pair, bundle }: WebhookCa): { readonly data: Record<string, string> } {
  return { data: { [FIELDS.bundle]: encoded(bundle), [FIELDS.key]: encoded(pair.key) } };
}

function encoded(text: string): string {
  return Buffer.from(text).toString('base64');
}

type WebhookCaDeps = {
  readonly records: RecordClient;
  readonly issueCa: (commonName: string, nowMs: number, lifeMs: number) => Promise<KeyPair>;
  readonly nowMs: () => number;
};

export type WebhookCaResult =
  | { readonly kind: 'kept'; readonly ca: WebhookCa }
  | { readonly kind: 'failed'; readonly why: string };

/** Replicas that start together all write at once. After a conflict, the others read what the first replica wrote. */
const ATTEMPTS_MAX = 3;

/** Returns the CA in the Secret `secretName`, after creating or renewing it if necessary. */
export async function reconcileWebhookCa(
  deps: WebhookCaDeps,
  secretName: ObjectName,
  signal: AbortSignal,
): Promise<WebhookCaResult> {
  let failure = '';
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const outcome = await reconcileOnce(deps, secretName, signal);
    if (outcome.kind === 'done') {
      return { kind: 'kept', ca: outcome.value };
    }
    failure = failureText(outcome);
    if (outcome.kind !== 'conflict') {
      break;
    }
  }
  return { kind: 'failed', why: `Secret ${secretName.name}: ${failure}` };
}

async function reconcileOnce(
  deps: WebhookCaDeps,
  secretName: ObjectName,
  signal: AbortSignal,
): Promise<Outcome<WebhookCa>> {
  const found = await deps.records.read(SECRET, secretName, signal);
  if (found.kind !== 'done' && found.kind !== 'not-found') {
    return found;
  }
  const nowMs = deps.nowMs();
  const live = found.kind === 'done' ? found.value : undefined;
  const stored = live === undefined ? undefined : caIn(live);
  if (stored !== undefined && !isDueForRenewal(stored, nowMs)) {
    return { kind: 'done', value: stored };
  }
  const pair = await deps.issueCa(`${secretName.name}-ca`, nowMs, CA_LIFE_MS);
  const ca = successorCa(stored, pair, nowMs);
  const written = await writeCa(deps, secretName, live, ca, signal);
  return written.kind === 'done' ? { kind: 'done', value: ca } : written;
}

/**
 * Writes with the resourceVersion that was read, so that only one of two replicas succeeds. The other uses the CA that
 * was written.
 */
function writeCa(
  { records }: WebhookCaDeps,
  { name, namespace }: ObjectName,
  live: LiveObject<Secret> | undefined,
  ca: WebhookCa,
  signal: AbortSignal,
): Promise<Outcome<LiveObject<Secret>>> {
  const kind = { apiVersion: SECRET.apiVersion, kind: SECRET.kind };
  const fields = secretFields(ca);
  if (live === undefined) {
    const metadata: KubeMetadata = { name, namespace };
    return records.create(SECRET, { ...kind, metadata, ...fields }, signal);
  }
  return records.update(SECRET, { ...live, ...kind, ...fields }, signal);
}
