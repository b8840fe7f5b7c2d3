import type { Problem } from '../../model/problem.ts';

/** Why what is given cannot be used, and what to do. Members keep what they have. */
export type Unusable = {
  readonly kind: 'unusable';
  readonly problem: Problem<'SecretMissing' | 'CertificateUnusable' | 'IssuerUnavailable' | 'IssuerPending'>;
};

export function because(reason: Unusable['problem']['reason'], message: string): Unusable {
  return { kind: 'unusable', problem: { reason, message } };
}

/** A Secret that the spec names in `field` is not there; `keys` are those that it needs. */
export function secretMissing(secret: string, namespace: string, field: string, keys: string): Unusable {
  return because(
    'SecretMissing',
    `Secret ${secret}, which spec.${field} names, is not there. Create it in namespace ${namespace} with ${keys}; members keep the certificates that they have.`,
  );
}

export function certificateUnusable(why: string): Unusable {
  return because('CertificateUnusable', `${why} Members keep the certificates that they have.`);
}
