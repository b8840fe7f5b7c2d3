/** Decides whether a cluster needs a recovery, and describes what a recovery would lose. */

import { lossSentences } from '../../api/quorum-loss-text.ts';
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

export type RecoveryWish = Pick<RecoverySpec, 'from' | 'survivor' | 'backupName' | 'history'>;

export function planRecovery({ metadata, spec, status = {} }: EtcdCluster, wish: RecoveryWish): RecoveryPlan {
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
  const seen = quorumLoss === undefined ? (lost?.message ?? '') : lossSentences(quorumLoss).join(' ');
  if (wish.from === 'Survivor' && quorumLoss?.canRecoverFromSurvivor === false) {
    return needless(`${name} has no surviving member that a recovery can use. ${seen} Use --from-backup.`);
  }
  const loss =
    quorumLoss?.cause === 'DataCopied' && wish.from === 'Survivor'
      ? 'Its volumes are copies. It becomes an independent cluster, and the original is not affected.'
      : lossBy(wish, status.lastBackupTime);
  return { kind: 'possible', seen, loss, recovery: { ...next, ...wish } };
}

function needless(why: string): RecoveryPlan {
  return { kind: 'needless', why };
}

function lossBy({ from, survivor }: RecoveryWish, lastBackupTime: string | undefined): string {
  if (from === 'Survivor') {
    const who = survivor ?? 'the member with the newest log';
    return `The new cluster begins with the data of ${who}; what only the lost members had is gone.`;
  }
  const since = lastBackupTime === undefined ? 'it was taken' : lastBackupTime;
  return `The new cluster begins with a backup; everything that was written since ${since} is gone.`;
}
