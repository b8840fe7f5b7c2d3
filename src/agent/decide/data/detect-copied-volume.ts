/**
 * Detects a volume that was copied from another namespace or cluster. Its etcd would dial the original's members under
 * their own member IDs, and disrupt them.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import { memberNameOf } from '../../../model/member-names-and-urls.ts';
import { wait } from '../wait-decisions.ts';

/** The DNS name of a StatefulSet's Pod: POD.SERVICE.NAMESPACE.svc, and optionally the cluster domain. */
const POD_URL = /^https?:\/\/(?<pod>[^.]+-\d+)\.[^.]+\.(?<namespace>[^.]+)\.svc[.:]/;

/** Returns the Pod that wrote the data, as `namespace/name`, if that is another Pod and the data lists peers. */
export function originOfCopy({ volume, self }: Pick<MemberView, 'volume' | 'self'>): string | undefined {
  if (volume.kind !== 'readable' || volume.wal.kind !== 'present' || (volume.peers?.size ?? 0) < 2) {
    return undefined;
  }
  const { pod, namespace } = POD_URL.exec(volume.peers?.get(volume.wal.memberId) ?? '')?.groups ?? {};
  const isThisPod = namespace === self.names.namespace && pod === memberNameOf(self.names, self.ordinal);
  return pod === undefined || isThisPod ? undefined : `${namespace}/${pod}`;
}

export function waitAsCopy(view: MemberView): Decision | undefined {
  const origin = originOfCopy(view);
  return origin === undefined
    ? undefined
    : wait(
        'gated',
        'DataCopied',
        `The volume is a copy of the volume of Pod ${origin}. etcd is not started, because it would connect to the members of the original cluster.`,
      );
}
