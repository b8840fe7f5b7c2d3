/** Decides whether a cluster needs a recovery, and describes what a recovery would lose. */

import { describeQuorumLoss } from '../../api/quorum-loss-text.ts';
import type { EtcdCluster, RecoverySpec } from '../../api/types/etcd-cluster.ts';

type RecoveryPlan =
  | {
      readonly kind: 'possible';
      /** The lost and the surviving members. */
      readonly seen: string;
      readonly loss: string;
      readonly recovery: RecoverySpec;
    }
  /** `why` is a sentence. */
  | { readonly kind: 'needless'; readonly why: string };

export type RecoverySourceOptions = Pick<RecoverySpec, 'from' | 'survivor' | 'backupName' | 'history'>;

export function planRecovery(
  { metadata, spec, status = {} }: EtcdCluster,
  options: RecoverySourceOptions,
): RecoveryPlan {
  const { name } = metadata;
  const { quorumLoss } = status;
  const lost = status.conditions?.find(({ type }) => type === 'QuorumLost');
  if (quorumLoss === undefined && lost?.status !== 'True') {
    return needless(
      `${name} does not need a recovery. ${lost?.message ?? 'The operator has not reported on its quorum yet.'}`,
    );
  }
  // An operator of an older release does not write status.quorumLoss.
  const generation = (status.generation ?? 1) + 1;
  const next =
    quorumLoss === undefined && spec.recovery?.generation !== generation
      ? { generation }
      : quorumLoss?.nextRecovery;
  if (next === undefined) {
    return needless(
      `A recovery of ${name} is already running${quorumLoss?.restore === undefined ? '' : `: see EtcdRestore ${quorumLoss.restore}`}.`,
    );
  }
  const seen = quorumLoss === undefined ? (lost?.message ?? '') : describeQuorumLoss(quorumLoss).join(' ');
  if (options.from === 'Survivor' && quorumLoss?.canRecoverFromSurvivor === false) {
    return needless(`${name} has no surviving member that a recovery can use. ${seen} Use --from-backup.`);
  }
  const loss =
    quorumLoss?.cause === 'DataCopied' && options.from === 'Survivor'
      ? 'The volumes are copies from another cluster. The recovery makes this cluster independent, and the original cluster is not affected.'
      : describeLoss(options, status.lastBackupTime);
  return { kind: 'possible', seen, loss, recovery: { ...next, ...options } };
}

function needless(why: string): RecoveryPlan {
  return { kind: 'needless', why };
}

function describeLoss(
  { from, survivor, backupName, history }: RecoverySourceOptions,
  lastBackupTime: string | undefined,
): string {
  if (from === 'Survivor') {
    const source = survivor ?? 'the member with the newest raft log';
    return `The new cluster starts with the data of ${source}. Writes that reached only the lost members will be lost.`;
  }
  // A backup or history that the user names can be older than the last backup.
  const isLatest = backupName === undefined && history === undefined;
  const since = !isLatest || lastBackupTime === undefined ? 'the time of that backup' : lastBackupTime;
  return `The new cluster starts from a backup. All writes since ${since} will be lost.`;
}
