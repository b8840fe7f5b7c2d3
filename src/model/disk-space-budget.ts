/**
 * The disk space that etcd uses on its volume. All code that sets or validates a volume size or a quota uses this
 * formula:
 *
 *     7/8 of the volume = twice the database + the WAL
 *
 * One eighth is for the file system (ext4 uses 5% to 10% of volumes up to 1 GiB). The database counts twice, because
 * defragmentation and receiving a snapshot both write a new copy next to the old one.
 */
import type { EtcdOptions } from './etcd-options.ts';
import type { VolumeSpace } from './member-volume-state.ts';

/** The minimum size of a member's volume. */
export const VOLUME_BYTES_MIN = 512 * 1024 ** 2;

/** The share of a volume that is available for files. */
export const USABLE_SHARE = 7 / 8;

/** etcd allocates its WAL in segments of this size, always one in advance (`SegmentSizeBytes`, 3.5 to 3.7). */
export const LOG_SEGMENT_BYTES = 64_000_000;

/**
 * Three segments are always needed: the preallocated segment, the current one, and the previous one, which is purged
 * within 30 s of the next snapshot. Two more are for a member that rejoins while its old data is in quarantine. At
 * other times, they absorb writes that arrive faster than etcd purges old segments.
 */
const LOG_SEGMENTS = 5;

/**
 * The defaults of etcd's `--max-request-bytes`, `--quota-backend-bytes`, `--max-wals` and `--max-snapshots` (3.5 to
 * 3.7).
 */
const REQUEST_BYTES_DEFAULT = 1.5 * 1024 ** 2;
export const QUOTA_BYTES_DEFAULT = 2 * 1024 ** 3;
const RETAINED_FILES_DEFAULT = 5;

/** The default of `--snapshot-catchup-entries`. */
export const CATCH_UP_ENTRIES_DEFAULT = 5_000;

/** The minimum space for the WAL: the segments above, plus 80 MB of entries between two snapshots. */
export const LOG_BYTES_MIN = 400_000_000;

/**
 * The lowest `snapshot-count` that the budget sets, because more frequent snapshots reduce write throughput. If this
 * many entries do not fit on the volume, the agent triggers the snapshot early (`decideSnapshot`).
 */
const SNAPSHOT_ENTRIES_MIN = 2_000;

/**
 * The additional space that the WAL can use if clients write at full speed (30 s at 140 MB/s). etcd purges old segments
 * every 30 s, and logs even the writes that it rejects during an alarm. On a full file system, etcd exits and restarts
 * without data loss. An emptyDir that exceeds its limit is deleted with its Pod, so its limit is higher by this amount.
 */
export const LOG_AHEAD_BYTES = 4 * 1024 ** 3;

/** The minimum quota, for small volumes that predate `VOLUME_BYTES_MIN`. */
const QUOTA_BYTES_MIN = 16 * 1024 ** 2;

/** Returns the largest quota that fits on a volume of this size. */
export function quotaFitting(volumeBytes: number): number {
  return Math.max(QUOTA_BYTES_MIN, Math.floor((volumeBytes * USABLE_SHARE - LOG_BYTES_MIN) / 2));
}

/**
 * Returns the quota that etcd gets on this volume: the desired quota, limited to what fits. A database that is already
 * larger keeps its previous quota. A lower quota would reject every write, and a quota based on the current size would
 * grow with each restart.
 */
export function quotaOn({ sizeBytes, databaseBytes, quotaBytes }: QuotaInputs, desiredBytes: number): number {
  const fitting = Math.min(desiredBytes, quotaFitting(sizeBytes));
  return databaseBytes <= fitting
    ? fitting
    : Math.min(desiredBytes, Math.max(fitting, quotaBytes ?? desiredBytes));
}

/**
 * A volume, the size of the database that it must hold, and that database's previous quota. An undefined quota means
 * the desired quota.
 */
export type QuotaInputs = Pick<VolumeSpace, 'sizeBytes' | 'databaseBytes'> & {
  readonly quotaBytes?: number | undefined;
};

/**
 * Returns `options` adjusted so that etcd 3.`minor` fits on its volume. This limits the quota, the WAL between two
 * snapshots, and the number of old files, whether they are set or default. Values that already fit do not change.
 */
export function fitOptionsToVolume(space: QuotaInputs, options: EtcdOptions, minor: number): EtcdOptions {
  const desiredBytes = options.quotaBackendBytes ?? QUOTA_BYTES_DEFAULT;
  const quotaBytes = quotaOn(space, desiredBytes);
  const growthBytes = logGrowthBytes(space.sizeBytes, quotaBytes);
  const requestBytes = Number(options.extraArgs['max-request-bytes'] ?? REQUEST_BYTES_DEFAULT);
  const entries = Math.max(SNAPSHOT_ENTRIES_MIN, Math.floor(growthBytes / requestBytes));
  return {
    ...options,
    ...(quotaBytes < desiredBytes ? { quotaBackendBytes: quotaBytes } : {}),
    ...(entries < snapshotCountOf(options, minor) ? { snapshotCount: entries } : {}),
    extraArgs: {
      ...options.extraArgs,
      ...limitRetainedFiles('max-wals', options, logSegmentsFitting(space.sizeBytes, quotaBytes)),
      ...limitRetainedFiles('max-snapshots', options, RETAINED_FILES_DEFAULT),
    },
  };
}

/** Returns the number of entries between two snapshots of etcd 3.`minor`. */
export function snapshotCountOf({ snapshotCount }: EtcdOptions, minor: number): number {
  return snapshotCount ?? (minor === 5 ? 100_000 : 10_000);
}

/** Returns the space for the entries between two snapshots. */
function logGrowthBytes(sizeBytes: number, quotaBytes: number): number {
  return (
    Math.max(sizeBytes * USABLE_SHARE - 2 * quotaBytes, LOG_BYTES_MIN) - LOG_SEGMENTS * LOG_SEGMENT_BYTES
  );
}

/** Returns how many WAL segments etcd can start after a snapshot until the next snapshot is due. At least 2. */
export function logSegmentsFitting(sizeBytes: number, quotaBytes: number): number {
  return 1 + Math.floor(logGrowthBytes(sizeBytes, quotaBytes) / LOG_SEGMENT_BYTES);
}

/** An etcd flag that the agent lowered. A requested value of 0 means unlimited. */
export type LoweredOption = {
  readonly name: string;
  readonly requested: number;
  readonly effective: number;
};

/** Returns the flags that are lower in `effective`, whether they are set or default. */
export function loweredSettings(
  options: EtcdOptions,
  effective: EtcdOptions,
  minor: number,
): LoweredOption[] {
  const flagsOf = (each: EtcdOptions): Readonly<Record<string, number>> => ({
    'quota-backend-bytes': each.quotaBackendBytes ?? QUOTA_BYTES_DEFAULT,
    'snapshot-count': snapshotCountOf(each, minor),
    'snapshot-catchup-entries': Number(
      each.extraArgs['snapshot-catchup-entries'] ?? CATCH_UP_ENTRIES_DEFAULT,
    ),
    'max-wals': Number(each.extraArgs['max-wals'] ?? RETAINED_FILES_DEFAULT),
    'max-snapshots': Number(each.extraArgs['max-snapshots'] ?? RETAINED_FILES_DEFAULT),
  });
  const fitted = flagsOf(effective);
  return Object.entries(flagsOf(options))
    .map(([name, requested]) => ({ name, requested, effective: fitted[name] ?? requested }))
    .filter(({ requested, effective }) => requested !== effective);
}

/**
 * Returns an option that limits the number of old files to `most`, if etcd would keep more. For etcd, 0 means
 * unlimited.
 */
function limitRetainedFiles(
  name: string,
  { extraArgs }: EtcdOptions,
  most: number,
): EtcdOptions['extraArgs'] {
  const configured = Number(extraArgs[name] ?? RETAINED_FILES_DEFAULT) || Number.POSITIVE_INFINITY;
  return configured > most ? { [name]: String(most) } : {};
}
