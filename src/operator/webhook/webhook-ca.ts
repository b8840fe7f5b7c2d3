import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import { dataIn } from '../../adapters/kube/kube-object.ts';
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

/** Returns the CA in a Secret, or undefined if the Secret has no CA that can sign. */
export function caIn(secret: LiveObject): WebhookCa | undefined {
  const data = dataIn(secret);
  const [bundle = '', key = ''] = [data.get(FIELDS.bundle), data.get(FIELDS.key)];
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
