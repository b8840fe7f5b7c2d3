/** Builds an EtcdRestore, and describes its effects without reading the store. */

import type { EtcdCluster } from '../../api/types/etcd-cluster.ts';
import type { EtcdRestore, EtcdRestoreSpec } from '../../api/types/etcd-restore.ts';
import type { PointInTime } from '../../api/types/times.ts';
import { nameEndingWith } from '../../resources/backup/run-name.ts';
import { podSettingsOf, storeOf } from '../../resources/backup/store-identity.ts';
import type { KeptBackup } from '../../resources/read/read-backup.ts';
import { momentText } from '../output/moment-text.ts';

export type RestorePlan = {
  readonly manifest: EtcdRestore;
  /** Sentences: what comes back, and what is given up. */
  readonly effects: readonly string[];
};

type Source = {
  readonly backup: KeptBackup;
  /** If set, `backup` only provides the store and the key. */
  readonly path?: string;
  readonly pointInTime: PointInTime | undefined;
  readonly history?: string | undefined;
};

type Place = { readonly name: string; readonly namespace: string };

export function planRestore(
  { metadata, status = {} }: EtcdCluster,
  source: Source,
  nowMs: number,
): RestorePlan {
  const { name, namespace = 'default' } = metadata;
  // With the ID, the manifest cannot replace the data that a later restore brings.
  const fence = status.clusterID === undefined ? {} : { clusterID: status.clusterID };
  return {
    manifest: manifestOf({ name, namespace }, source, { restoreType: 'Replace', ...fence }, nowMs),
    effects: [
      `${name} gets ${sourceText(source)}.`,
      `All later writes are discarded. Each of its ${status.members?.length ?? status.size ?? 0} members keeps its old data in quarantine/.`,
      'Clients are not served until the first member has the data. The cluster gets a new ID, and a higher revision than any that they know.',
    ],
  };
}

/** `original` is the cluster that was backed up, if it still exists. */
export function planNewCluster(
  place: Place,
  original: EtcdCluster | undefined,
  source: Source,
  nowMs: number,
): RestorePlan {
  const { recovery: _recovery, pause: _pause, size, ...spec } = original?.spec ?? {};
  const clusterTemplate = { ...spec, ...(size ? { size } : {}) };
  const specText = original === undefined ? 'the default spec' : `the spec of ${original.metadata.name}`;
  return {
    manifest: manifestOf(place, source, { restoreType: 'New', clusterTemplate }, nowMs),
    effects: [`${place.name} is created with ${specText}, and gets ${sourceText(source)}.`],
  };
}

function manifestOf(
  { name, namespace }: Place,
  { backup, path, pointInTime, history }: Source,
  fields: Partial<EtcdRestoreSpec>,
  nowMs: number,
): EtcdRestore {
  const { encryption } = backup.spec;
  return {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdRestore',
    // A restore runs at most once under one name.
    metadata: { name: nameEndingWith(name, `-restore-${momentText(nowMs)}`), namespace },
    spec: {
      ...(path === undefined
        ? { backupName: backup.name }
        : {
            source: { ...storeOf(backup.spec), ...(encryption && { encryption }), path },
            ...podSettingsOf(backup),
          }),
      clusterName: name,
      ...fields,
      ...(history === undefined ? {} : { history }),
      ...(pointInTime === undefined ? {} : { pointInTime }),
    },
  };
}

function sourceText({ backup, path, pointInTime, history }: Source): string {
  if (history !== undefined) {
    return `the data of history ${history}${pointText(pointInTime)}, from the store of EtcdBackup ${backup.name}`;
  }
  return path === undefined
    ? `the data of EtcdBackup ${backup.name}${pointText(pointInTime)}: ${whatIsStored(backup)}`
    : `the data of ${path}${pointText(pointInTime)}, from the store of EtcdBackup ${backup.name}`;
}

function pointText(point: PointInTime | undefined): string {
  const { time, revision } = point ?? {};
  return time === undefined
    ? revision === undefined
      ? ''
      : ` as of revision ${revision}`
    : ` as of ${time}`;
}

function whatIsStored({ spec, status }: KeptBackup): string {
  const { archive, lastSuccessfulTime, completionTime, etcdRevision } = status;
  if (archive?.newestRevision !== undefined) {
    return `every change up to revision ${archive.newestRevision} (${archive.newestTime}) is stored`;
  }
  const time = spec.schedule === undefined ? completionTime : lastSuccessfulTime;
  if (time === undefined) {
    return 'nothing is stored yet';
  }
  return `its newest backup is of ${time}${etcdRevision === undefined ? '' : `, revision ${etcdRevision}`}`;
}
