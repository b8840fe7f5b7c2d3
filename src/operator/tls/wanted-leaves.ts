/** The certificates that a cluster needs, and their names. */
import { isIP } from 'node:net';
import type { LeafRequest } from '../../adapters/pki/certificate.ts';
import { timeSpanMs } from '../../api/time-span.ts';
import type { SecuritySpec, TlsSpec } from '../../api/types/security-spec.ts';
import type { LeafName } from '../../model/certificates.ts';
import { serviceHostOf } from '../../model/naming.ts';
import { everyPodNameOf, memberHostOf, type ObjectNames, userTlsSecretOf } from '../../resources/names.ts';
import { PEER_NAME } from '../../resources/tls.ts';

export type LeafWish = { readonly name: LeafName; readonly secret: string; readonly request: LeafRequest };

/**
 * With etcd's authentication, the common name of a certificate is the name of a user (3.5–3.7, `AuthInfoFromTLS`).
 * Agents need `root`, since other users cannot even list members.
 */
const AGENT_COMMON_NAME = 'root';

const DAY_MS = 86_400_000;
/** Long enough for an operator that is down for a month. */
const LEAF_LIFE_MS = 90 * DAY_MS;
/** The lifetime is half as long again as the time of use. */
export const LIFE_PER_PERIOD = 1.5;

/**
 * The certificates of a cluster and of those `users` who log in by certificate. They have the names of all members
 * that can ever exist, so that scaling needs no new certificate.
 */
export function wantedLeaves(
  names: ObjectNames,
  namespace: string,
  clusterDomains: readonly string[],
  tls: Pick<TlsSpec, 'rotationPeriod' | 'extraSANs'>,
  users: readonly string[] = [],
): readonly LeafWish[] {
  const members = clusterDomains.flatMap((domain) =>
    everyPodNameOf(names.cluster).map((pod) => memberHostOf(names, pod, namespace, domain)),
  );
  const services = clusterDomains.flatMap((domain) =>
    [names.clientService, names.peerService].flatMap((service) => formsOf(service, namespace, domain)),
  );
  const both = ['server', 'client'] as const;
  const extra = Object.groupBy(tls.extraSANs ?? [], (each) => (isIP(each) === 0 ? 'names' : 'addresses'));
  const periodMs = rotationPeriodOf(tls) ?? 0;
  const lifeMs = Math.max(LEAF_LIFE_MS, periodMs * LIFE_PER_PERIOD);
  const leaf = (name: LeafName, secret: string, request: Omit<LeafRequest, 'lifeMs'>): LeafWish => ({
    name,
    secret,
    request: { ...request, lifeMs },
  });
  return [
    // etcd's own gateway shows it to etcd, so it is a client's certificate, too.
    leaf('server', names.serverSecret, {
      commonName: 'etcd-server',
      dnsNames: [...new Set([...members, ...services, 'localhost', ...(extra.names ?? [])])],
      ipAddresses: [...new Set(['127.0.0.1', '::1', ...(extra.addresses ?? [])])],
      usages: both,
    }),
    leaf('peer', names.peerSecret, {
      commonName: PEER_NAME,
      dnsNames: members,
      ipAddresses: [],
      usages: both,
    }),
    leaf('agent', names.agentSecret, {
      commonName: AGENT_COMMON_NAME,
      dnsNames: members,
      ipAddresses: [],
      usages: both,
    }),
    leaf('client', names.clientSecret, {
      commonName: 'etcd-client',
      ...NOWHERE,
      usages: ['client'],
    }),
    ...users.map((user) =>
      leaf(`user/${user}`, userTlsSecretOf(names.cluster, user), {
        commonName: user,
        ...NOWHERE,
        usages: ['client'],
      }),
    ),
  ];
}

/** Clients are not dialled, so they need no names. */
const NOWHERE = { dnsNames: [], ipAddresses: [] } as const;

/** Users who log in by certificate. */
export function certifiedUsers({ auth }: SecuritySpec): readonly string[] {
  return auth?.enabled === true
    ? (auth.users ?? []).flatMap(({ name, passwordSecret }) => (passwordSecret === undefined ? [name] : []))
    : [];
}

/** How long a certificate is used; undefined for two thirds of its lifetime. */
export function rotationPeriodOf({ rotationPeriod }: Pick<TlsSpec, 'rotationPeriod'>): number | undefined {
  return rotationPeriod === undefined ? undefined : timeSpanMs(rotationPeriod);
}

function formsOf(service: string, namespace: string, clusterDomain: string): readonly string[] {
  return [
    service,
    `${service}.${namespace}`,
    `${service}.${namespace}.svc`,
    serviceHostOf(service, namespace, clusterDomain),
  ];
}
