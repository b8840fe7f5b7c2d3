/** Times as users write them. */

/**
 * A cron line of five fields such as `0 2 * * *`, a word such as `@daily`, or an interval such as `@every 6h`. It may start
 * with `CRON_TZ=ZONE`.
 * @maxLength 128
 */
export type CronLine = string;

/**
 * A span of time, such as `72h`, `30d` or `1h30m`.
 * @pattern ^([0-9]+(s|m|h|d|w))+$
 * @maxLength 16
 */
export type TimeSpan = string;

/**
 * A span of time, such as `72h`, `30d` or `1h30m`.
 * @maxLength 16
 */
export type BackupTimeSpan = string;

/**
 * The ID of a history in a store, as `kubectl etcd backups` lists it.
 * @maxLength 32
 */
export type HistoryID = string;

/** A point in the history of a cluster, as a time or as a revision. */
export interface PointInTime {
  /**
   * At this time or before.
   * @dateTime
   */
  readonly time?: string;
  /**
   * At this revision or before.
   * @format int64
   * @minimum 1
   */
  readonly revision?: number;
}
