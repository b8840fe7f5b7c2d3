/** Defines the leaf certificates that a cluster needs, and the names in them. */

import { isIP } from 'node:net';
import type { LeafRequest } from '../adapters/pki/certificate-types.ts';
import { parseDurationMs } from '../api/parse-duration.ts';
import type { SecuritySpec, TlsSpec } from '../api/types/security-spec.ts';
import { ROOT } from '../model/etcd-auth.ts';
import { serviceHostOf } from '../model/member-names-and-urls.ts';
import type { LeafName } from '../model/mounted-certificate-state.ts';
import {
  everyPodNameOf,
  memberHostOf,
  type ObjectNames,
  userTlsSecretOf,
} from '../resources/object-names.ts';
import { PEER_NAME } from '../resources/pod-tls-volumes.ts';

/** An etcd user. The certificate of a user with a password only opens the TLS connection, and grants no permissions. */
export type CertificateUser = { readonly name: string; readonly hasPassword: boolean };

export type DesiredLeaf = { readonly name: LeafName; readonly secret: string; readonly request: LeafRequest };

/**
 * With etcd authentication, the common name of a certificate is the user name (3.5–3.7, `AuthInfoFromTLS`). Agents need
 * `root`, because other users cannot even list members.
 */
const AGENT_COMMON_NAME = 'root';

const DAY_MS = 86_400_000;
/** Long enough to survive an operator outage of one month. */
const LEAF_LIFE_MS = 90 * DAY_MS;
/** The lifetime of a certificate is 1.5 times its rotation period. */
export const LIFE_PER_PERIOD = 1.5;

/**
 * Returns the certificates of a cluster and of its etcd users. They include the names of all members that can ever
 * exist, so that scaling needs no new certificate.
 */
export function desiredLeavesOf(
  names: ObjectNames,
  namespace: string,
  clusterDomains: readonly string[],
  tls: Pick<TlsSpec, 'rotationPeriod' | 'extraSANs'>,
  users: readonly CertificateUser[] = [],
): readonly DesiredLeaf[] {
  const members = clusterDomains.flatMap((domain) =>
    everyPodNameOf(names.cluster).map((pod) => memberHostOf(names, pod, namespace, domain)),
  );
  const services = clusterDomains.flatMap((domain) =>
    [names.clientService, names.peerService].flatMap((service) => serviceNamesOf(service, namespace, domain)),
  );
  const both = ['server', 'client'] as const;
  const extra = Object.groupBy(tls.extraSANs ?? [], (each) => (isIP(each) === 0 ? 'names' : 'addresses'));
  const periodMs = rotationPeriodOf(tls) ?? 0;
  const lifeMs = Math.max(LEAF_LIFE_MS, periodMs * LIFE_PER_PERIOD);

  const leaf = (name: LeafName, secret: string, request: Omit<LeafRequest, 'lifeMs'>): DesiredLeaf => ({
    name,
    secret,
    request: { ...request, lifeMs },
  });

  return [
    // etcd's gRPC gateway presents this certificate to etcd, so it is also a client certificate.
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
      ...NO_SANS,
      usages: ['client'],
    }),
    ...users.map(({ name, hasPassword }) =>
      leaf(`user/${name}`, userTlsSecretOf(names.cluster, name), {
        // With authentication, etcd's HTTP gateway rejects any certificate that has a common name (3.5–3.7).
        commonName: hasPassword ? '' : name,
        ...NO_SANS,
        usages: ['client'],
      }),
    ),
  ];
}

/** Clients do not accept connections, so their certificates need no SANs. */
const NO_SANS = { dnsNames: [], ipAddresses: [] } as const;

/** Returns the etcd users, including root. */
export function certificateUsersOf({ auth }: SecuritySpec): readonly CertificateUser[] {
  const declared = (auth?.users ?? []).map(({ name, passwordSecret }) => ({
    name,
    hasPassword: passwordSecret !== undefined,
  }));
  return auth?.enabled === true ? [{ name: ROOT, hasPassword: true }, ...declared] : [];
}

/** Returns how long a certificate is used, in milliseconds. Undefined means two thirds of its lifetime. */
export function rotationPeriodOf({ rotationPeriod }: Pick<TlsSpec, 'rotationPeriod'>): number | undefined {
  return rotationPeriod === undefined ? undefined : parseDurationMs(rotationPeriod);
}

function serviceNamesOf(service: string, namespace: string, clusterDomain: string): readonly string[] {
  return [
    service,
    `${service}.${namespace}`,
    `${service}.${namespace}.svc`,
    serviceHostOf(service, namespace, clusterDomain),
  ];
}
