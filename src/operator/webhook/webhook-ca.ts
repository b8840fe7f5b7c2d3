/**
 * The CA of the webhook's certificates. It is in a Secret that all replicas share: each issues its own certificate
 * from it, and the API server may ask any of them. A new CA is made long before the old one expires, and both are
 * trusted until then.
 */
import * as v from 'valibot';
import type { KubeObject } from '../../adapters/kube/kube-object.ts';
import type { KeyPair } from '../../adapters/pki/certificate.ts';
import { certificatesIn, isKeyOf, readCertificate } from '../../adapters/pki/read-certificate.ts';
import { renewalMs } from '../../adapters/pki/validity.ts';

export type WebhookCa = {
  /** The current CA, which signs. */
  readonly pair: KeyPair;
  /** All trusted CAs, the current one first. PEM. */
  readonly bundle: string;
};

const DAY_MS = 86_400_000;
/** Only the API server uses it, and learns of a new one within the hour. */
export const CA_LIFE_MS = 365 * DAY_MS;
/** The current CA, and the last one, whose certificates may still be in use. */
const TRUSTED_MAX = 2;

const FIELDS = { bundle: 'ca.crt', key: 'ca.key' } as const;
const secretSchema = v.looseObject({
  data: v.object({ [FIELDS.bundle]: v.string(), [FIELDS.key]: v.string() }),
});

/** The CA in a Secret; undefined if there is none that can sign. */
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

/** Whether it is time for a new one. */
export function isDue({ pair }: WebhookCa, nowMs: number): boolean {
  const facts = readCertificate(pair.certificate);
  return facts === undefined || nowMs >= renewalMs(facts);
}

/** The new CA `pair`, and the last one for as long as it is valid. */
export function succeeding(before: WebhookCa | undefined, pair: KeyPair, nowMs: number): WebhookCa {
  const old = certificatesIn(before?.bundle ?? '').filter(
    (each) => (readCertificate(each)?.notAfterMs ?? 0) > nowMs,
  );
  return { pair, bundle: [pair.certificate, ...old].slice(0, TRUSTED_MAX).join('') };
}

/** The fields of its Secret. */
export function secretFields({ pair, bundle }: WebhookCa): { readonly data: Record<string, string> } {
  return { data: { [FIELDS.bundle]: encoded(bundle), [FIELDS.key]: encoded(pair.key) } };
}

function encoded(text: string): string {
  return Buffer.from(text).toString('base64');
}

function decoded(text: string): string {
  return Buffer.from(text, 'base64').toString('utf8');
}
