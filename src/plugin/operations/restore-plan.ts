/** Builds an EtcdRestore, and describes its effects without reading the store. */

import type { Secret } from '../../adapters/kube/kubernetes-models.ts';
import type { StoredHistory } from '../../api/types/backup-catalog.ts';
import type { EtcdCluster } from '../../api/types/etcd-cluster.ts';
import type { EtcdRestore, EtcdRestoreSpec, RestoreUpload } from '../../api/types/etcd-restore.ts';
import type { PointInTime } from '../../api/types/times.ts';
import { podSettingsOf, storeOf } from '../../resources/backup/pod-cloud-identity.ts';
import { nameEndingWith } from '../../resources/backup/run-name.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { templateOf } from '../../resources/restore/cluster-template.ts';
import { compactTimestampOf } from '../output/compact-timestamp.ts';

export type RestorePlan = {
  readonly manifest: EtcdRestore;
  /** Sentences that describe which data is restored and which data is discarded. */
  readonly effects: readonly string[];
  /** A Secret that must be created before the restore. */
  readonly secret?: Secret | undefined;
};

type Source = {
  readonly backup: CachedBackup;
  /** If set, `backup` only provides the store and the key. */
  readonly path?: string;
  readonly pointInTime: PointInTime | undefined;
  readonly history?: string | undefined;
  /** The newest listing of the store of `backup`. */
  readonly histories?: readonly StoredHistory[] | undefined;
};

export type RestoreOrigin = Source | { readonly file: string; readonly upload: RestoreUpload };

type ClusterName = { readonly name: string; readonly namespace: string };

export function planRestore(
  { metadata, status = {} }: EtcdCluster,
  source: RestoreOrigin,
  nowMs: number,
): RestorePlan {
  const { name, namespace = 'default' } = metadata;
  // The cluster ID keeps this manifest from replacing the data of a later restore.
  const fence = status.clusterID === undefined ? {} : { clusterID: status.clusterID };
  return {
    manifest: manifestOf({ name, namespace }, source, { restoreType: 'Replace', ...fence }, nowMs),
    effects: [
      `${name} will be restored to ${sourceText(source)}.`,
      `All later writes will be discarded. Each of the ${status.members?.length ?? status.size ?? 0} members keeps its old data in quarantine/ on its volume.`,
      'The cluster is unavailable until the first member has the restored data. The cluster gets a new cluster ID, and a revision higher than any that clients have seen.',
    ],
  };
}

/** `original` is the cluster that was backed up, if it still exists. */
export function planNewCluster(
  place: ClusterName,
  original: EtcdCluster | undefined,
  source: RestoreOrigin,
  nowMs: number,
): RestorePlan {
  const fallback =
    'upload' in source
      ? 'the default spec'
      : 'the spec that is stored with the backup, or else the default spec';
  const specText = original === undefined ? fallback : `the spec of ${original.metadata.name}`;
  const template = original === undefined ? {} : { clusterTemplate: templateOf(original.spec ?? {}) };
  return {
    manifest: manifestOf(place, source, { restoreType: 'New', ...template }, nowMs),
    effects: [`${place.name} will be created with ${specText}, and restored to ${sourceText(source)}.`],
  };
}

function manifestOf(
  { name, namespace }: ClusterName,
  source: RestoreOrigin,
  fields: Partial<EtcdRestoreSpec>,
  nowMs: number,
): EtcdRestore {
  return {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdRestore',
    // A restore runs at most once under one name.
    metadata: { name: nameEndingWith(name, `-restore-${compactTimestampOf(nowMs)}`), namespace },
    spec: {
      ...('upload' in source ? { upload: source.upload } : backupFieldsOf(source)),
      clusterName: name,
      ...fields,
    },
  };
}

function backupFieldsOf({ backup, path, pointInTime, history }: Source): Partial<EtcdRestoreSpec> {
  const { encryption } = backup.spec;
  return {
    ...(path === undefined
      ? { backupName: backup.name }
      : {
          source: { ...storeOf(backup.spec), ...(encryption && { encryption }), path },
          ...podSettingsOf(backup),
        }),
    ...(history === undefined ? {} : { history }),
    ...(pointInTime === undefined ? {} : { pointInTime }),
  };
}

function sourceText(source: RestoreOrigin): string {
  if ('upload' in source) {
    return `the data of the file ${source.file} (${source.upload.bytes} bytes)`;
  }
  const { backup, path, pointInTime, history } = source;
  const latest = describeLatest(source);
  if (backup.status.takeover !== undefined && (path ?? history) === undefined) {
    return `the data in the backup store of EtcdBackup ${backup.name}${pointText(pointInTime)}. A restore has taken over from its cluster, so these are the backups of the successor if the store has any; to choose, use --history`;
  }
  if (history !== undefined) {
    return `the data of backup history ${history}${pointText(pointInTime)}, from the backup store of EtcdBackup ${backup.name}${latest === undefined ? '' : `: ${latest}`}`;
  }
  return path === undefined
    ? `the data of EtcdBackup ${backup.name}${pointText(pointInTime)}: ${latest ?? describeStoredData(backup)}`
    : `the data of ${path}${pointText(pointInTime)}, from the backup store of EtcdBackup ${backup.name}`;
}

/** Repeats what the selection answered when a Job last listed the store. */
function describeLatest({ backup, path, pointInTime, history, histories = [] }: Source): string | undefined {
  const isLatest = backup.spec.schedule !== undefined && path === undefined && pointInTime === undefined;
  const selected = histories.find(({ id, isDefault }) =>
    history === undefined
      ? isDefault && id === (backup.status.archive?.history ?? id)
      : id === history.toLowerCase(),
  );
  return isLatest && selected?.latest !== undefined
    ? `at the last listing, that was revision ${selected.latest.revision} (${selected.latest.time}) of backup history ${selected.id}`
    : undefined;
}

function pointText(point: PointInTime | undefined): string {
  const { time, revision } = point ?? {};
  return time === undefined
    ? revision === undefined
      ? ''
      : ` as of revision ${revision}`
    : ` as of ${time}`;
}

function describeStoredData({ spec, status }: CachedBackup): string {
  const { archive, lastSuccessfulTime, completionTime, etcdRevision } = status;
  if (archive?.newestRevision !== undefined) {
    return `every change up to revision ${archive.newestRevision} (${archive.newestTime}) is stored`;
  }
  const time = spec.schedule === undefined ? completionTime : lastSuccessfulTime;
  if (time === undefined) {
    return 'nothing is stored yet';
  }
  return `the newest backup is from ${time}${etcdRevision === undefined ? '' : `, revision ${etcdRevision}`}`;
}
