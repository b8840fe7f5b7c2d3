/** Builds an EtcdRestore, and describes its effects without reading the store. */

import type { Secret } from '../../adapters/kube/kubernetes-models.ts';
import type { StoredHistory } from '../../api/types/backup-catalog.ts';
import type { EtcdCluster, EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import type { EtcdRestore, EtcdRestoreSpec, RestoreUpload } from '../../api/types/etcd-restore.ts';
import type { PointInTime } from '../../api/types/times.ts';
import { DEFAULT_ETCD_VERSION } from '../../model/etcd-version.ts';
import { podSettingsOf, storeOf } from '../../resources/backup/pod-cloud-identity.ts';
import { nameEndingWith } from '../../resources/backup/run-name.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import type { CachedRestore } from '../../resources/read/parse-restore-resource.ts';
import { templateOf, withVersionOfBackup } from '../../resources/restore/cluster-template.ts';
import { compactTimestampOf } from '../output/compact-timestamp.ts';

export type RestorePlan = {
  readonly manifest: EtcdRestore;
  /** Sentences that describe which data is restored and which data is discarded. */
  readonly effects: readonly string[];
  /** A Secret that must be created before the restore. */
  readonly secret?: Secret | undefined;
  /** The spec that the cluster would get now, which the API server can check even if the manifest does not pin it. */
  readonly clusterTemplate?: EtcdClusterSpec;
};

export type Source = {
  readonly backup: CachedBackup;
  /** If set, `backup` only provides the store and the key. */
  readonly path?: string;
  readonly pointInTime: PointInTime | undefined;
  readonly history?: string | undefined;
  readonly newest?: boolean | undefined;
  /** Whether the Pods of `backup` have stored the spec of its cluster. */
  readonly hasStoredSpec?: boolean;
  /** The newest listing of the store of `backup`. */
  readonly histories?: readonly StoredHistory[] | undefined;
};

export type RestoreOrigin = Source | { readonly file: string; readonly upload: RestoreUpload };

type ClusterName = { readonly name: string; readonly namespace: string };

export function planRestore(
  { metadata, status = {} }: EtcdCluster,
  source: RestoreOrigin,
  nowMs: number,
  takeOver = false,
): RestorePlan {
  const { name, namespace = 'default' } = metadata;
  // The cluster ID keeps this manifest from replacing the data of a later restore.
  const fence = status.clusterID === undefined ? {} : { clusterID: status.clusterID };
  return {
    manifest: manifestOf(
      { name, namespace },
      source,
      { restoreType: 'Replace', ...fence, ...(takeOver && { takeOver }) },
      nowMs,
    ),
    effects: [
      `${name} will be restored to ${sourceText(source)}.`,
      `All later writes will be discarded. Each of the ${status.members?.length ?? status.size ?? 0} members keeps its old data in quarantine/ on its volume.`,
      'The cluster is unavailable until the first member has the restored data. The cluster gets a new cluster ID, and a revision higher than any that clients have seen.',
      ...(takeOver ? [TAKEOVER_EFFECT] : []),
    ],
  };
}

export const TAKEOVER_EFFECT =
  'The old cluster will be marked as superseded in the backup store. It stops if it reads the mark and has onSuperseded: Stop.';

type NewClusterOptions = {
  /** The EtcdCluster that the user gave. */
  readonly template?: EtcdCluster | undefined;
  /** The cluster that was backed up, whose spec serves unless the store has a trusted one. */
  readonly original?: EtcdCluster | undefined;
  readonly takeOver?: boolean | undefined;
};

export function planNewCluster(
  place: ClusterName,
  { template, original, takeOver }: NewClusterOptions,
  source: RestoreOrigin,
  nowMs: number,
): RestorePlan {
  const isFile = 'upload' in source;
  const model = template ?? (isFile || hasTrustedSpec(source) ? undefined : original);
  const stored = isFile
    ? 'the default spec'
    : 'the spec that is stored with the backup, or else the default spec';
  const specText = model === undefined ? stored : `the spec of ${model.metadata.name}`;

  const isOneBackup = !isFile && (source.path ?? source.backup.spec.schedule) === undefined;
  const version = isOneBackup ? source.backup.status.etcdVersion : undefined;
  const spec = model && templateOf(model.spec ?? {});
  const clusterTemplate: EtcdClusterSpec | undefined =
    spec && version && !template ? withVersionOfBackup({ ...spec }, version, false) : spec;

  return {
    manifest: manifestOf(
      place,
      source,
      { restoreType: 'New', ...(clusterTemplate && { clusterTemplate }), ...(takeOver && { takeOver }) },
      nowMs,
    ),
    effects: [
      `${place.name} will be created with ${specText}, and restored to ${sourceText(source)}.`,
      ...(isFile ? [] : [describeVersion(version, clusterTemplate)]),
      ...(takeOver ? [TAKEOVER_EFFECT] : []),
    ],
  };
}

/** Any writer of the store can change a spec that is not encrypted. Another history may have no spec at all. */
function hasTrustedSpec({ hasStoredSpec = false, backup, path, history }: Source): boolean {
  return hasStoredSpec && backup.spec.encryption !== undefined && (path ?? history) === undefined;
}

function describeVersion(version: string | undefined, spec: EtcdClusterSpec | undefined): string {
  const minor = version?.replace(/^(\d+\.\d+).*/, 'etcd $1');
  const runs =
    spec === undefined
      ? `${minor ?? 'the minor version of etcd that ran at the restored point'}, if a spec is stored`
      : `etcd ${(spec.version ?? DEFAULT_ETCD_VERSION).replace('v', '')}`;
  return version === undefined
    ? `The cluster runs ${runs}.`
    : `The backup is from etcd ${version}, and the cluster runs ${runs}.`;
}

/** Repeats the EtcdRestore `earlier` under a new name. `source` replaces its backup, and `changes` other fields. */
export function planRepetition(
  place: ClusterName,
  earlier: Pick<CachedRestore, 'name' | 'spec'>,
  {
    source,
    ...changes
  }: Pick<EtcdRestoreSpec, 'history' | 'newest' | 'pointInTime'> & { readonly source?: Source },
  nowMs: number,
): RestorePlan {
  const { backupName: _name, source: _source, newest: _newest, ...others } = earlier.spec;
  const spec = { ...(source ? { ...others, ...backupFieldsOf(source) } : earlier.spec), ...changes };
  const action = spec.dryRun
    ? 'Nothing will be changed, because it is a dry run.'
    : spec.restoreType === 'Replace'
      ? `The data of ${place.name} will be replaced, and all later writes will be discarded.`
      : `${place.name} will be created${spec.takeOver ? ', and will take over from the old cluster' : ''}.`;
  const data = spec.source?.path ?? `EtcdBackup ${spec.backupName}`;
  const history = spec.history === undefined ? '' : `backup history ${spec.history} of `;
  return {
    manifest: {
      apiVersion: 'etcd.etcd.io/v1alpha1',
      kind: 'EtcdRestore',
      metadata: metadataOf(place, nowMs),
      spec,
    },
    effects: [
      `The EtcdRestore ${earlier.name} will be repeated with ${history}${data}${pointText(spec.pointInTime)}.`,
      action,
    ],
  };
}

/** A restore runs at most once under one name. */
function metadataOf({ name, namespace }: ClusterName, nowMs: number): EtcdRestore['metadata'] {
  return { name: nameEndingWith(name, `-restore-${compactTimestampOf(nowMs)}`), namespace };
}

function manifestOf(
  place: ClusterName,
  source: RestoreOrigin,
  fields: Partial<EtcdRestoreSpec>,
  nowMs: number,
): EtcdRestore {
  return {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdRestore',
    metadata: metadataOf(place, nowMs),
    spec: {
      ...('upload' in source ? { upload: source.upload } : backupFieldsOf(source)),
      clusterName: place.name,
      ...fields,
    },
  };
}

function backupFieldsOf({ backup, path, pointInTime, history, newest }: Source): Partial<EtcdRestoreSpec> {
  const { encryption } = backup.spec;
  return {
    ...(path === undefined
      ? { backupName: backup.name, ...(newest && { newest }) }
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
    return `the data in the backup store of EtcdBackup ${backup.name}${pointText(pointInTime)}. A restore has taken over from its cluster, so the restore uses the backups of the successor, or fails if the store has none; to choose, use --history`;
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
