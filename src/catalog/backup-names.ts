/** How backups are called in a store, so that a person finds one, and a program all of a cluster or of a schedule. */
import type { BackupManifest } from './manifest.ts';

export type NamedCluster = Pick<BackupManifest['cluster'], 'namespace' | 'name'>;

/** What the name of a stored backup says of it. */
export type NamedBackup = {
  /** Without endings. */
  readonly stem: string;
  readonly revision: number;
  readonly takenAtMs: number;
  /** Name of the EtcdBackup whose schedule it is of. */
  readonly schedule: string | undefined;
};

/** Wide enough for every revision, so that names sort as revisions do. */
const REVISION_DIGITS = 19;

export const MANIFEST_ENDING = '.json';

/** Of the manifest, and of the snapshot however it is packed. */
const NAME =
  /^(?<stem>.*\/[0-9a-f]{1,16}(?:\.[0-9]+)?\/snapshots\/(?<revision>[0-9]{19})-(?<time>[0-9]{8}T[0-9]{6}Z)(?:-(?<schedule>[a-z0-9.-]+?))?)(?:\.json|\.db(?:\.zst)?(?:\.enc)?)$/;

/** What a snapshot and its manifest are called beyond their common name. */
export const ENDINGS = /(\.json|\.db(\.zst)?(\.enc)?)$/;

/** The folder of all backups of the clusters that had this name: `NAMESPACE/NAME/`. */
export function folderOf({ namespace, name }: NamedCluster): string {
  return `${namespace ?? 'local'}/${name}/`;
}

/** Returns the cluster ID, followed by the timeline if the cluster was rolled back. */
export function historyIdOf({
  id,
  timeline = 1,
}: Pick<BackupManifest['cluster'], 'id' | 'timeline'>): string {
  return timeline === 1 ? id : `${id}.${timeline}`;
}

/** Returns `NAMESPACE/NAME/HISTORY/snapshots/REVISION-TIME-SCHEDULE`, to which extensions are added. */
export function snapshotNameOf({
  cluster,
  takenAt,
  etcd,
  schedule,
}: Pick<BackupManifest, 'cluster' | 'takenAt' | 'etcd' | 'schedule'>): string {
  const revision = String(etcd.revision).padStart(REVISION_DIGITS, '0');
  const time = takenAt.replaceAll(/[-:]/g, '');
  const own = schedule === null ? '' : `-${schedule}`;
  return `${folderOf(cluster)}${historyIdOf(cluster)}/snapshots/${revision}-${time}${own}`;
}

/** What `snapshotNameOf` has made into `name`; undefined for anything else. */
export function readSnapshotName(name: string): NamedBackup | undefined {
  const { stem, revision, time, schedule } = NAME.exec(name)?.groups ?? {};
  if (stem === undefined || revision === undefined || time === undefined) {
    return undefined;
  }
  const iso = time.replace(/^(....)(..)(..)T(..)(..)(..)Z$/, '$1-$2-$3T$4:$5:$6Z');
  return { stem, revision: Number(revision), takenAtMs: Date.parse(iso), schedule };
}
