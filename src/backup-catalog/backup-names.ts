/**
 * Defines the names of backups in a store. The names let a user find a backup, and let a program list all backups of a
 * cluster or a schedule.
 */
import type { BackupManifest } from './manifest.ts';

type NamedCluster = Pick<BackupManifest['cluster'], 'namespace' | 'name'>;

/** The information that is encoded in the name of a stored backup. */
export type NamedBackup = {
  /** The name without file extensions. */
  readonly stem: string;
  /** A name has the revision and the second at which the backup began. The catalog takes both from the manifest. */
  readonly revision: number;
  readonly takenAtMs: number;
  /** The name of the scheduled EtcdBackup that took this backup. */
  readonly schedule: string | undefined;
};

/** Wide enough for every revision, so that names sort by revision. */
const REVISION_DIGITS = 19;

export const MANIFEST_EXTENSION = '.json';

/** Matches the name of a manifest or a snapshot, with any compression and encryption. */
const NAME =
  /^(?<stem>(?<folder>(?:.*\/)?)(?<id>[0-9a-f]{1,16}(?:\.[0-9]+)?)\/snapshots\/(?<revision>[0-9]{19})-(?<time>[0-9]{8}T[0-9]{6}Z)(?:-(?<schedule>[a-z0-9.-]+?))?)(?:\.json|\.db(?:\.zst)?(?:\.enc)?)$/;

/** Matches the file extensions that a snapshot and its manifest add to their common stem. */
export const BACKUP_EXTENSIONS = /(\.json|\.db(\.zst)?(\.enc)?)$/;

/** Returns `NAMESPACE/NAME/`, the directory for the backups of all clusters that have had this name. */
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
  const time = takenAt.replaceAll(/[-:]|\.[0-9]+/g, '');
  const scheduleSuffix = schedule === null ? '' : `-${schedule}`;
  return `${folderOf(cluster)}${historyIdOf(cluster)}/snapshots/${revision}-${time}${scheduleSuffix}`;
}

/** Parses a name that `snapshotNameOf` produced. Returns undefined for any other name. */
export function readSnapshotName(name: string): NamedBackup | undefined {
  const { stem, revision, time, schedule } = NAME.exec(name)?.groups ?? {};
  if (stem === undefined || revision === undefined || time === undefined) {
    return undefined;
  }
  const iso = time.replace(/^(....)(..)(..)T(..)(..)(..)Z$/, '$1-$2-$3T$4:$5:$6Z');
  return { stem, revision: Number(revision), takenAtMs: Date.parse(iso), schedule };
}

/** Returns the history whose directory holds a snapshot, or undefined unless `snapshotNameOf` produced the name. */
export function locateSnapshot(name: string): { readonly folder: string; readonly id: string } | undefined {
  const { folder = '', id } = NAME.exec(name)?.groups ?? {};
  return id === undefined ? undefined : { folder, id };
}

/** Returns the directory part of an object's name, with its trailing slash. */
export function directoryOf(name: string): string {
  return name.slice(0, name.lastIndexOf('/') + 1);
}

/** Returns the name of the manifest of a backup, whose name can have any of its extensions or none. */
export function manifestNameFor(name: string): string {
  return `${name.replace(BACKUP_EXTENSIONS, '')}${MANIFEST_EXTENSION}`;
}
