import type { EtcdBackup } from '../../api/types/etcd-backup.ts';
import { lastBackupName, onceLike } from '../../resources/backup/one-off-backup.ts';
import type { KeptBackup } from '../../resources/read/read-backup.ts';
import { CtlError } from '../ctl-error.ts';
import { momentText } from '../output/moment-text.ts';

/**
 * The EtcdBackup that is named, or else the one that `modelBackup` finds for the cluster.
 *
 * @param andSo what follows from it where there is none, as the end of a sentence
 * @throws CtlError BACKUP_PLACE_UNKNOWN
 */
export function chooseBackup(
  backups: readonly KeptBackup[],
  cluster: string,
  named: string | undefined,
  andSo: string,
): KeptBackup {
  const found =
    named === undefined
      ? modelBackup(backups.filter(({ spec }) => spec.clusterName === cluster))
      : backups.find(({ name }) => name === named);
  if (found === undefined) {
    const seen = named === undefined ? `${cluster} was never backed up` : `there is no EtcdBackup "${named}"`;
    throw new CtlError('BACKUP_PLACE_UNKNOWN', `${seen}${andSo}`);
  }
  return found;
}

/** The EtcdBackup whose store is known to work: that of a schedule, else the last one. */
export function modelBackup(backups: readonly KeptBackup[]): KeptBackup | undefined {
  const usable = backups.filter(({ isDeleted, invalid }) => !isDeleted && invalid === undefined);
  const lastMs = ({ status }: KeptBackup): number =>
    Date.parse(status.lastSuccessfulTime ?? status.completionTime ?? '') || 0;
  return usable.toSorted(
    (a, b) =>
      Number(b.spec.schedule !== undefined) - Number(a.spec.schedule !== undefined) || lastMs(b) - lastMs(a),
  )[0];
}

/** One backup now, stored where and as `model` stores its own. */
export function manualBackup(
  cluster: string,
  namespace: string,
  model: KeptBackup,
  atMs: number,
): EtcdBackup {
  return {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdBackup',
    metadata: { name: lastBackupName(cluster, `now-${momentText(atMs)}`), namespace },
    spec: onceLike(model, cluster),
  };
}
