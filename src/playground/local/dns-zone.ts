import { isIP, isIPv4 } from 'node:net';
import type { SoaAnswer, SrvAnswer, StringAnswer, TxtAnswer } from 'dns-packet';
import { canonicalAddress } from '../../runtime/ip-address.ts';

/** An address of a Pod behind a headless Service that publishes not-ready addresses. */
export type PodRecord = {
  /** The Pod's hostname, which in a StatefulSet is the Pod's name. */
  readonly name: string;
  /** A Pod without an address is not published. A dual-stack Pod has one record for each address. */
  readonly address: string;
  readonly service: string;
  readonly namespace: string;
};

/** A named TCP port. All Services have the same ports. */
export type ZonePort = { readonly name: string; readonly port: number };

/** The data that the server answers from. */
export type LocalZone = {
  /** For example, `cluster.local`. */
  readonly domain: string;
  readonly pods: readonly PodRecord[];
  readonly ports: readonly ZonePort[];
  readonly ttlSeconds: number;
};

export type ZoneRecord = StringAnswer | SrvAnswer | TxtAnswer | SoaAnswer;

const REVERSE_ZONE = 'in-addr.arpa';
const IPV6_REVERSE_ZONE = 'ip6.arpa';

/** Kubernetes DNS specification 1.1.0, §2.2. */
const SCHEMA_VERSION = '1.1.0';
const SCHEMA_TTL_SECONDS = 28_800;

/**
 * Returns all records of the zones, as the kubernetes plugin of CoreDNS 1 serves them for headless Services (Kubernetes
 * DNS specification 1.1.0, §2.4). Names are in lowercase.
 */
export function zoneRecords(zone: LocalZone): readonly ZoneRecord[] {
  const pods = zone.pods.filter((pod) => isIP(pod.address) !== 0);
  const version = { name: `dns-version.${domainOf(zone)}`, data: SCHEMA_VERSION, ttl: SCHEMA_TTL_SECONDS };
  return withoutDuplicates([
    ...zoneNames(zone).map((name) => authorityRecord(name, zone.ttlSeconds)),
    { type: 'TXT', ...version },
    ...pods.flatMap((pod) => addressRecords(pod, zone)),
    ...[...Map.groupBy(pods, (pod) => serviceNameOf(pod, zone))].flatMap(([service, behind]) =>
      serviceRecords(service, behind, zone),
    ),
  ]);
}

/** Returns the names of the zones for which this server is authoritative. */
export function zoneNames(zone: LocalZone): readonly string[] {
  return [domainOf(zone), REVERSE_ZONE, IPV6_REVERSE_ZONE];
}

/** Returns the A or AAAA records and the PTR record of a Pod (§2.4.1, §2.4.3). */
function addressRecords(pod: PodRecord, zone: LocalZone): readonly ZoneRecord[] {
  const ttl = zone.ttlSeconds;
  const name = podNameOf(pod, zone);
  const type = isIPv4(pod.address) ? 'A' : 'AAAA';
  return [
    { type, name, ttl, data: pod.address },
    { type, name: serviceNameOf(pod, zone), ttl, data: pod.address },
    { type: 'PTR', name: reverseNameOf(pod.address), ttl, data: name },
  ];
}

/**
 * Returns the name for a reverse lookup of `address`: its bytes (IPv4) or hexadecimal digits (IPv6) in reverse order
 * (RFC 1035 §3.5, RFC 3596 §2.5).
 */
function reverseNameOf(address: string): string {
  if (isIPv4(address)) {
    return `${address.split('.').reverse().join('.')}.${REVERSE_ZONE}`;
  }
  const [before = [], after = []] = canonicalAddress(address)
    .split('::')
    .map((half) => half.split(':').filter((group) => group !== ''));
  const zeros = Array.from({ length: 8 - before.length - after.length }, () => '0');
  const digits = [...before, ...zeros, ...after].map((group) => group.padStart(4, '0')).join('');
  return `${[...digits].reverse().join('.')}.${IPV6_REVERSE_ZONE}`;
}

/** Returns the SRV records (§2.4.2). Like CoreDNS, it also lists all ports under the plain Service and Pod names. */
function serviceRecords(service: string, pods: readonly PodRecord[], zone: LocalZone): readonly ZoneRecord[] {
  const targets = [...new Set(pods.map((pod) => podNameOf(pod, zone)))];
  const endpoints = targets.flatMap((target) => zone.ports.map(({ port }) => ({ target, port })));
  return [
    ...zone.ports.flatMap(({ name, port }) =>
      srvRecords(
        `_${name}._tcp.${service}`,
        targets.map((target) => ({ target, port })),
        zone,
      ),
    ),
    ...srvRecords(service, endpoints, zone),
    ...targets.flatMap((target) =>
      srvRecords(
        target,
        endpoints.filter((endpoint) => endpoint.target === target),
        zone,
      ),
    ),
  ];
}

function srvRecords(
  name: string,
  endpoints: readonly { readonly target: string; readonly port: number }[],
  zone: LocalZone,
): readonly ZoneRecord[] {
  // Like CoreDNS, divide 100 among all endpoints, with a minimum of 1.
  const weight = Math.max(1, Math.floor(100 / endpoints.length));
  return endpoints.map((endpoint) => ({
    type: 'SRV',
    name,
    ttl: zone.ttlSeconds,
    data: { priority: 0, weight, ...endpoint },
  }));
}

/**
 * Returns an SOA record with CoreDNS's values. Resolvers cache a negative answer for `minimum` seconds (RFC 2308 §5).
 */
function authorityRecord(name: string, ttl: number): ZoneRecord {
  const times = { refresh: 7200, retry: 1800, expire: 86_400, minimum: ttl };
  const data = { mname: `ns.dns.${name}`, rname: `hostmaster.${name}`, serial: 1, ...times };
  return { type: 'SOA', name, ttl, data };
}

function podNameOf(pod: PodRecord, zone: LocalZone): string {
  return `${pod.name.toLowerCase()}.${serviceNameOf(pod, zone)}`;
}

function serviceNameOf(pod: PodRecord, zone: LocalZone): string {
  return `${pod.service}.${pod.namespace}.svc.${zone.domain}`.toLowerCase();
}

function domainOf(zone: LocalZone): string {
  return zone.domain.toLowerCase();
}

/** Removes duplicates, which a record set must not contain (RFC 2181 §5). */
function withoutDuplicates(records: readonly ZoneRecord[]): readonly ZoneRecord[] {
  return [...new Map(records.map((record) => [JSON.stringify(record), record])).values()];
}
