/** The Secrets that the user or another controller provides. */
import { lazyIssuer } from '../../../src/adapters/pki/lazy-issuer.ts';
import { ROOT_PASSWORD_KEY } from '../../../src/resources/published-password.ts';
import { CLUSTER } from '../operator/stage.ts';
import { entryOf, type Release } from './release.ts';
import { OWN_TLS, secretOf, VAULT } from './render-values.ts';

const YEAR_MS = 365 * 86_400_000;
const ca = await lazyIssuer.ca('user-ca', 0, YEAR_MS);
const dnsNames = [`*.${CLUSTER}-headless.${CLUSTER}.svc.cluster.local`];
const request = { commonName: '', dnsNames, ipAddresses: [], usages: ['server', 'client'] } as const;
const VALID = await lazyIssuer.leaf(ca, { ...request, lifeMs: YEAR_MS }, 0);
const EXPIRED = await lazyIssuer.leaf(ca, { ...request, lifeMs: 1_000 }, -60_000);

export function storePassword({ store, world }: Release): void {
  store.apply(secretOf(VAULT, { [ROOT_PASSWORD_KEY]: `vault-${world.kube.nextKey++}` }), 'user');
}

export function storeCertificate({ store }: Release, state: 'valid' | 'expired'): void {
  const { certificate, key } = state === 'valid' ? VALID : EXPIRED;
  store.apply(
    secretOf(OWN_TLS, { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': ca.certificate }),
    'user',
  );
}

export function hasExpiredCertificate({ store }: Release): boolean {
  return entryOf(store.get('Secret', OWN_TLS), 'tls.crt') === EXPIRED.certificate;
}
