/** Schedules, durations and points in time, in the formats that users write. */

/**
 * A five-field cron expression such as `0 2 * * *`, a macro such as `@daily`, or an interval such as `@every 6h`. It
 * can start with `CRON_TZ=ZONE`.
 * @maxLength 128
 */
export type CronLine = string;

/**
 * A duration, such as `72h`, `30d` or `1h30m`.
 * @pattern ^([0-9]+(s|m|h|d|w))+$
 * @maxLength 16
 */
export type TimeSpan = string;

/**
 * A duration, such as `72h`, `30d` or `1h30m`.
 * @maxLength 16
 */
export type BackupTimeSpan = string;

/**
 * The ID of a backup history in a backup store, as `kubectl etcd backups` lists it.
 * @maxLength 32
 */
export type HistoryID = string;

/** A point in the history of a cluster, specified as either a time or a revision. */
export interface PointInTime {
  /**
   * The time to restore to. Changes made after this time are not restored.
   * @dateTime
   */
  readonly time?: string;
  /**
   * The revision to restore to. Later revisions are not restored.
   * @format int64
   * @minimum 1
   */
  readonly revision?: number;
}
