/**
 * The names and URLs of members. They are pure functions of the StatefulSet's name and an ordinal, so they need no
 * lookup.
 */

import type { Member } from './member.ts';

/** The highest ordinal a cluster can have: the API allows up to nine members. */
export const ORDINAL_MAX = 8;

export const SCHEMES = ['http', 'https'] as const;

export type Scheme = (typeof SCHEMES)[number];

/** The values from which the names of a cluster's members are derived. */
export type ClusterNames = {
  /** The StatefulSet's name; Pods are `NAME-0`, `NAME-1`, … */
  readonly cluster: string;
  readonly namespace: string;
  /** The headless Service's name. */
  readonly service: string;
  /** The DNS domain, such as `cluster.local`, without leading or trailing dots. */
  readonly clusterDomain: string;
  /**
   * The host part of the URLs that a member advertises, with the placeholders `{ordinal}` and `{fqdn}`. On Kubernetes
   * it is `{fqdn}`. On a single machine, etcd's resolver cannot be redirected, so it is a loopback address such as
   * `127.80.0.1{ordinal}`.
   */
  readonly hostTemplate: string;
  /** The scheme of this member. Other members may use the other scheme while the cluster switches. */
  readonly peerScheme: Scheme;
  readonly clientScheme: Scheme;
  readonly peerPort: number;
  readonly clientPort: number;
};

/** Returns the name that the StatefulSet gives the Pod with this ordinal. */
export function podNameOf(cluster: string, ordinal: number): string {
  return `${cluster}-${ordinal}`;
}

/** Returns the member's name, which is the name of its Pod. */
export function memberNameOf(names: ClusterNames, ordinal: number): string {
  return podNameOf(names.cluster, ordinal);
}

/** Returns the DNS name of a Service (Kubernetes DNS specification 1.1.0, §2.3.1). */
export function serviceHostOf(service: string, namespace: string, clusterDomain: string): string {
  return `${service}.${namespace}.svc.${clusterDomain}`;
}

/** Returns the Pod's DNS name under the headless Service (§2.4.1). */
export function dnsNameOf(names: ClusterNames, ordinal: number): string {
  return `${memberNameOf(names, ordinal)}.${serviceHostOf(names.service, names.namespace, names.clusterDomain)}`;
}

/** Returns the host that the member with this ordinal advertises. */
export function hostOf(names: ClusterNames, ordinal: number): string {
  return names.hostTemplate
    .replaceAll('{fqdn}', () => dnsNameOf(names, ordinal))
    .replaceAll('{ordinal}', String(ordinal));
}

/** Returns a member's peer URL, which also identifies it in the member list. */
export function peerUrlOf(names: ClusterNames, ordinal: number): string {
  return `${names.peerScheme}://${hostOf(names, ordinal)}:${names.peerPort}`;
}

/** Returns a member's client URL. */
export function clientUrlOf(names: ClusterNames, ordinal: number): string {
  return `${names.clientScheme}://${hostOf(names, ordinal)}:${names.clientPort}`;
}

/**
 * Returns the ordinal for a peer URL, or undefined if the URL does not belong to this cluster. The scheme is ignored,
 * because a cluster changes it one member at a time.
 */
export function ordinalOfPeerUrl(names: ClusterNames, peerUrl: string): number | undefined {
  const target = withoutScheme(peerUrl);
  const host = target.slice(0, target.lastIndexOf(':'));
  for (let ordinal = 0; ordinal <= ORDINAL_MAX; ordinal++) {
    // The substring check is faster than building the URL.
    if (host.includes(String(ordinal)) && withoutScheme(peerUrlOf(names, ordinal)) === target) {
      return ordinal;
    }
  }
  return undefined;
}

function withoutScheme(url: string): string {
  return url.replace(/^https?:/, '');
}

/** Returns whether `member` is listed with the host and port of `ordinal`, with any scheme. */
export function isListedAs(names: ClusterNames, ordinal: number, member: Pick<Member, 'peerUrls'>): boolean {
  return member.peerUrls.some((url) => ordinalOfPeerUrl(names, url) === ordinal);
}

/** Returns the ordinal in a Pod name such as `demo-2`, or undefined if the Pod does not belong to the cluster. */
export function ordinalOfPodName(cluster: string, podName: string): number | undefined {
  const digits = podName.startsWith(`${cluster}-`) ? podName.slice(cluster.length + 1) : '';
  const ordinal = /^(0|[1-9][0-9]?)$/.test(digits) ? Number(digits) : Number.NaN;
  return ordinal <= ORDINAL_MAX ? ordinal : undefined;
}

/** Returns the ordinal for a member's listed peer URL. */
export function ordinalListed(names: ClusterNames, member: Pick<Member, 'peerUrls'>): number | undefined {
  return ordinalOfPeerUrl(names, member.peerUrls[0] ?? '');
}

/**
 * Returns a listed member's ordinal, based on its peer URL or else its name. An adopted member has its Pod's name as
 * soon as it starts in the Pod, but its peer URL is corrected later. A name proves nothing, so a member is never
 * removed based on its name.
 */
export function ordinalOfMember(
  names: ClusterNames,
  member: Pick<Member, 'name' | 'peerUrls'>,
): number | undefined {
  return ordinalListed(names, member) ?? ordinalOfPodName(names.cluster, member.name);
}

/** The DNS name of a StatefulSet's Pod: POD.SERVICE.NAMESPACE.svc, and optionally the cluster domain. */
const POD_URL = /^https?:\/\/(?<pod>[^.]+-\d+)\.(?<service>[^.]+)\.(?<namespace>[^.]+)\.svc[.:]/;

/** Returns the parts of a URL whose host is the DNS name of a Pod. Other URLs have no parts. */
export function podOfUrl(url: string): Partial<Record<'pod' | 'service' | 'namespace', string>> {
  return POD_URL.exec(url)?.groups ?? {};
}

/** Returns whether a peer URL names a Pod under a Service that is not the operator's, as the URLs of the etcd chart do. */
export function isUnderOtherService(peerUrl: string): boolean {
  return podOfUrl(peerUrl).service?.endsWith('-peer') === false;
}

/** Returns the ordinals from 0 to `size - 1`. */
export function ordinalsOf(size: number): readonly number[] {
  return Array.from({ length: size }, (_, ordinal) => ordinal);
}
