import type { Problem } from '../../model/problem-reason-and-message.ts';

/** Why the user-provided certificates cannot be used, and what to do. Members keep their current certificates. */
export type Unusable = {
  readonly kind: 'unusable';
  readonly problem: Problem<'SecretMissing' | 'CertificateUnusable' | 'IssuerUnavailable' | 'IssuerPending'>;
};

export function unusableBecause(reason: Unusable['problem']['reason'], message: string): Unusable {
  return { kind: 'unusable', problem: { reason, message } };
}

/**
 * Reports that the Secret named in the spec field `field` does not exist. `keys` lists the keys that it must contain.
 */
export function secretMissing(secret: string, namespace: string, field: string, keys: string): Unusable {
  return unusableBecause(
    'SecretMissing',
    `Secret ${secret}, referenced by spec.${field}, does not exist. Create it in namespace ${namespace} with ${keys}. Members keep their current certificates.`,
  );
}

export function certificateUnusable(why: string): Unusable {
  return unusableBecause('CertificateUnusable', `${why} Members keep their current certificates.`);
}
