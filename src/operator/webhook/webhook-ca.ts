/**
 * The CA for the webhook's certificates. All replicas share it through a Secret and each issues its own certificate,
 * because the API server may call any replica. A new CA is created long before the old CA expires, and both are trusted
 * until then.
 */
import * as v from 'valibot';
import type { KubeObject } from '../../adapters/kube/kube-object.ts';
import type { KeyPair } from '../../adapters/pki/certificate-types.ts';
import { certificatesIn, isKeyOf, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { renewalMs } from '../../adapters/pki/validity.ts';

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
const secretSchema = v.looseObject({
  data: v.object({ [FIELDS.bundle]: v.string(), [FIELDS.key]: v.string() }),
});

/** Returns the CA in a Secret, or undefined if the Secret has no CA that can sign. */
export function caIn(secret: KubeObject): WebhookCa | undefined {
  const parsed = v.safeParse(secretSchema, secret);
  if (!parsed.success) {
    return undefined;
  }
  const [bundle, key] = [decoded(parsed.output.data[FIELDS.bundle]), decoded(parsed.output.data[FIELDS.key])];
  const [certificate] = certificatesIn(bundle);
  return certificate !== undefined && isKeyOf(certificate, key)
    ? { pair: { certificate, key }, bundle }
    : undefined;
}

/** Returns whether the CA is due for renewal. */
export function isDueForRenewal({ pair }: WebhookCa, nowMs: number): boolean {
  const facts = readCertificate(pair.certificate);
  return facts === undefined || nowMs >= renewalMs(facts);
}

/** Returns the new CA `pair`, with a bundle that includes the previous CA until it expires. */
export function successorCa(before: WebhookCa | undefined, pair: KeyPair, nowMs: number): WebhookCa {
  const old = certificatesIn(before?.bundle ?? '').filter(
    (each) => (readCertificate(each)?.notAfterMs ?? 0) > nowMs,
  );
  return { pair, bundle: [pair.certificate, ...old].slice(0, TRUSTED_MAX).join('') };
}

/** Returns the Secret fields that store the CA. */
export function secretFields({ pair, bundle }: WebhookCa): { readonly data: Record<string, string> } {
  return { data: { [FIELDS.bundle]: encoded(bundle), [FIELDS.key]: encoded(pair.key) } };
}

function encoded(text: string): string {
  return Buffer.from(text).toString('base64');
}

function decoded(text: string): string {
  return Buffer.from(text, 'base64').toString('utf8');
}
