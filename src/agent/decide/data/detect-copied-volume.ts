/**
 * Detects a volume that was copied from another namespace or cluster. Its etcd would dial the original's members under
 * their own member IDs, and disrupt them.
 */

import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import {
  isUnderOtherService,
  memberNameOf,
  peerUrlOf,
  podOfUrl,
} from '../../../model/member-names-and-urls.ts';
import { wait } from '../build-decisions.ts';
import { rebuildSourceOf } from './adopted-data.ts';

/** Returns the Pod that wrote the data, as `namespace/name`, if that is another Pod and the data lists peers. */
function originOfCopy({ volume, self }: Pick<MemberView, 'volume' | 'self'>): string | undefined {
  if (volume.kind !== 'readable' || volume.wal.kind !== 'present' || (volume.peers?.size ?? 0) < 2) {
    return undefined;
  }
  const { pod, namespace } = podOfUrl(volume.peers?.get(volume.wal.memberId) ?? '');
  const isThisPod = namespace === self.names.namespace && pod === memberNameOf(self.names, self.ordinal);
  return pod === undefined || isThisPod ? undefined : `${namespace}/${pod}`;
}

/**
 * Returns the peer URL in the data of an unmanaged etcd or of the etcd chart, if that data lists peers and the URL does
 * not lead to this Pod. Such members can never reach a quorum, which they would need to correct their URLs. Only an
 * operator can then rebuild the cluster, so a member without an operator is started anyway.
 */
export function foreignPeerUrlOf({ volume, self }: Pick<MemberView, 'volume' | 'self'>): string | undefined {
  if (self.clusterUid === undefined || volume.kind !== 'readable' || volume.wal.kind !== 'present') {
    return undefined;
  }
  const url = (volume.peers?.size ?? 0) < 2 ? undefined : volume.peers?.get(volume.wal.memberId);
  const { peerScheme, peerPort, service, namespace, hostTemplate } = self.names;
  if (url === undefined || volume.marker.kind !== 'none' || hostTemplate !== '{fqdn}') {
    // An agent wrote this data. Its scheme or cluster domain may differ during a rollout, but its Service does not.
    const listed = podOfUrl(url ?? '');
    return listed.namespace === namespace && listed.service !== service && isUnderOtherService(url ?? '')
      ? url
      : undefined;
  }
  const pod = `${peerScheme}://${memberNameOf(self.names, self.ordinal)}.${service}`;
  // A Pod's DNS search list completes the shorter forms.
  const own = ['', `.${namespace}`, `.${namespace}.svc`].map((rest) => `${pod}${rest}:${peerPort}`);
  return [...own, peerUrlOf(self.names, self.ordinal)].includes(url) ? undefined : url;
}

/** Returns whether etcd must not start on the data until a recovery has rebuilt the cluster. */
export function needsRebuild(view: Pick<MemberView, 'volume' | 'self' | 'record'>): boolean {
  return (foreignPeerUrlOf(view) ?? originOfCopy(view) ?? rebuildSourceOf(view)) !== undefined;
}

export function waitAsCopy(view: MemberView): Decision | undefined {
  const peerUrl = foreignPeerUrlOf(view);
  if (peerUrl !== undefined) {
    return wait(
      'gated',
      'PeerUrlsForeign',
      `The adopted data lists this member as ${peerUrl}, which does not lead to this Pod. etcd is not started on this data. A recovery must rebuild the cluster.`,
    );
  }
  const origin = originOfCopy(view);
  return origin === undefined
    ? undefined
    : wait(
        'gated',
        'DataCopied',
        `The volume is a copy of the volume of Pod ${origin}. etcd is not started, because it would connect to the members of the original cluster.`,
      );
}
