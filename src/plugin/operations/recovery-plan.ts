/** Decides whether a cluster needs a recovery, and describes what a recovery would lose. */

import { describeQuorumLoss } from '../../api/quorum-loss-text.ts';
import type { EtcdCluster, RecoverySpec } from '../../api/types/etcd-cluster.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { PluginError } from '../plugin-error.ts';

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
  if (quorumLoss === undefined && lost?.reason === 'MembersStarting') {
    return needless(
      `It is not known yet whether ${name} needs a recovery. ${lost.message} If etcd cannot start on its data, its agent reports that after three starts.`,
    );
  }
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
    return needless(
      `No surviving member of ${name} that a recovery can use is responding. ${seen} If a Pod with data is restarting, wait for it, and try again. Otherwise, use --from-backup.`,
    );
  }
  const loss =
    quorumLoss?.cause === 'DataCopied' && options.from === 'Survivor'
      ? 'The volumes are copies from another cluster. The recovery makes this cluster independent, and the original cluster is not affected.'
      : describeLoss(options, status.lastBackupTime);
  return { kind: 'possible', seen, loss, recovery: { ...next, ...options } };
}

/**
 * Returns the newest one-time backup of the cluster, or undefined if it has only a schedule.
 * @throws PluginError if there is neither
 */
export function defaultBackupOf({ metadata }: EtcdCluster, all: readonly CachedBackup[]): string | undefined {
  const own = all.filter(({ cluster, isDeleted }) => cluster === metadata.name && !isDeleted);
  // An older backup belongs to an earlier cluster of the same name.
  const [newest] = own
    .filter((each) => !each.isSchedule && each.status.phase === 'Completed')
    .filter(({ createdAtMs }) => createdAtMs >= Date.parse(metadata.creationTimestamp ?? ''))
    .toSorted((a, b) => b.createdAtMs - a.createdAtMs);
  if (newest === undefined && !own.some(({ isSchedule }) => isSchedule)) {
    throw new PluginError(
      'BACKUP_PLACE_UNKNOWN',
      `${metadata.name} has no backup schedule and no completed backup; name an EtcdBackup after --from-backup`,
    );
  }
  return newest?.name;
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
  return `The new cluster starts from ${backupName === undefined ? 'a backup' : `EtcdBackup ${backupName}`}. All writes since ${since} will be lost.`;
}
