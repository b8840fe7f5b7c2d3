/** Builds the part of a restore's input that depends on the target. The operator and the etcd chart share it. */

import { parseQuantity } from '../../api/quantity.ts';
import { quotaFitting } from '../../model/disk-space-budget.ts';
import { podNameOf } from '../../model/member-names-and-urls.ts';
import type { Transaction } from '../../model/restore-progress-record.ts';
import { memberHostOf, type ObjectNames } from '../object-names.ts';
import { PORTS } from '../ports.ts';
import type { TlsMode } from '../tls-mode.ts';
import type { RestoreJobConfig } from './restore-job-config.ts';

export type RestoreJobTarget = {
  readonly names: ObjectNames;
  readonly namespace: string;
  readonly clusterDomain: string;
  readonly tls: TlsMode;
  /** Absent for the default port. */
  readonly ports?: { readonly peer: number };
  readonly version: string;
  readonly volumeSize: string;
  readonly quotaBytes: number;
  /** What the user must set before data with authentication can be restored. Undefined if that is set. */
  readonly missingAuth: string | undefined;
};

export type RestoreProgress = Pick<
  Transaction,
  'uid' | 'survivor' | 'revisionFloor' | 'selection' | 'cutover' | 'workload'
>;

type RestoreOptions = { readonly bumpsRevision: boolean; readonly skipsHashCheck: boolean };

export function restoreInputsOf(
  cluster: RestoreJobTarget,
  { uid, survivor, revisionFloor, selection }: RestoreProgress,
  { bumpsRevision, skipsHashCheck }: RestoreOptions,
): Pick<RestoreJobConfig, 'target' | 'snapshot' | 'pinned'> {
  const { names, tls, version, quotaBytes, missingAuth, ports = PORTS } = cluster;
  const memberName = survivor?.name ?? podNameOf(names.cluster, 0);
  const peerUrl = `${tls.peer === 'tls' ? 'https' : 'http'}://${hostOf(cluster, memberName)}:${ports.peer}`;
  return {
    ...(selection === undefined ? {} : { pinned: selection }),
    // The token is unique to each restore, so that no two restores produce the same cluster ID.
    target: { version, memberName, peerUrl, token: uid, revisionFloor, quotaBytes, bumpsRevision },
    snapshot: {
      skipsHashCheck,
      // A larger database would exceed the quota that fits the volume.
      bytesMax: quotaFitting(parseQuantity(cluster.volumeSize) ?? 0),
      ...(missingAuth === undefined ? {} : { missingAuth }),
    },
  };
}

/** Selects the data of a surviving member. A Job spec cannot change, so only a running Job may set `host` to an address. */
export function survivorPickOf(
  cluster: RestoreJobTarget,
  member: string,
  maxLearners: number,
  host = hostOf(cluster, member),
): RestoreJobConfig['pick'] {
  const origin =
    cluster.tls.client === 'plain' ? `http://${host}:${PORTS.agent}` : `https://${host}:${PORTS.agentTls}`;
  return { kind: 'survivor', member, maxLearners, url: `${origin}/data` };
}

function hostOf({ names, namespace, clusterDomain }: RestoreJobTarget, member: string): string {
  return memberHostOf(names, member, namespace, clusterDomain);
}
