/** Distinguishes the members of a migration's source from the members of this cluster, by their peer URLs. */

import type { Member } from '../member.ts';
import { isStarted } from '../member.ts';
import type { ClusterNames } from '../member-names-and-urls.ts';
import { hostOf, ORDINAL_MAX, ordinalListed } from '../member-names-and-urls.ts';
import type { SourceMember } from './migration-record.ts';

/** Marks the names of source members, which can be the same as the names of this cluster's Pods. */
const SOURCE_SUFFIX = '@source';

export function isSourceMember(names: ClusterNames, member: Pick<Member, 'peerUrls'>): boolean {
  return ordinalListed(names, member) === undefined;
}

/** Returns a member list in which each source member has a marked name and the client URL that was verified. */
export function withSourceMembers(
  names: ClusterNames,
  source: readonly SourceMember[],
  listed: readonly Member[],
): readonly Member[] {
  return listed.map((member) => {
    if (!isSourceMember(names, member)) {
      return member;
    }
    const known = source.find(({ peerUrl }) => member.peerUrls.includes(peerUrl));
    const name = isStarted(member) ? `${member.name}${SOURCE_SUFFIX}` : '';
    return { ...member, name, clientUrls: known === undefined ? member.clientUrls : [known.clientUrl] };
  });
}

/** Returns the name that a member has in etcd. */
export function withoutSourceMark(name: string): string {
  return hasSourceMark(name) ? name.slice(0, -SOURCE_SUFFIX.length) : name;
}

export function hasSourceMark(name: string): boolean {
  return name.endsWith(SOURCE_SUFFIX);
}

/** Returns whether the URL has the host name of a member of this cluster. */
export function isOwnUrl(names: ClusterNames, url: string): boolean {
  const host = URL.parse(url)?.hostname;
  return Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) => hostOf(names, ordinal)).includes(host ?? '');
}

/**
 * Returns the parts of a URL whose host is a Pod's DNS name: `POD.SERVICE.NAMESPACE.svc` with any domain, or a short
 * name of a StatefulSet's Pod that resolves in the namespace `own`.
 */
export function podOfPeerUrl(
  url: string,
  own: string,
): { readonly pod: string; readonly service: string; readonly namespace: string } | undefined {
  const [pod = '', service, namespace = own, kind] = URL.parse(url)?.hostname.split('.') ?? [];
  const isShort = kind === undefined && namespace === own && /-[0-9]+$/.test(pod);
  return service !== undefined && (kind === 'svc' || isShort) ? { pod, service, namespace } : undefined;
}
