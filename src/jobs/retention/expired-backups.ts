/** Decides which backups of a schedule have expired. Pure. */

/** The retention settings of the spec, with durations in milliseconds. An undefined setting deletes nothing. */
export type RetentionPolicy = {
  readonly maxBackups?: number | undefined;
  readonly maxAgeMs?: number | undefined;
  /**
   * For how many of the most recent hours, days, weeks and months the last backup is kept. All other backups expire.
   * A value without any count is treated as not set.
   */
  readonly keep?: PeriodCounts | undefined;
};

type PeriodCounts = { readonly [period in Period]?: number | undefined };

type Period = 'hourly' | 'daily' | 'weekly' | 'monthly';

type Dated = { readonly takenAtMs: number };

/** Returns the backups that can be deleted. `backups` is sorted newest first, and the newest backup is always kept. */
export function expiredBackups<B extends Dated>(
  backups: readonly B[],
  { maxBackups, maxAgeMs, keep }: RetentionPolicy,
  nowMs: number,
): readonly B[] {
  const [newest, ...older] = backups;
  if (newest === undefined) {
    return [];
  }
  const hasCounts = keep !== undefined && Object.values(keep).some((count = 0) => count > 0);
  const retained = hasCounts ? new Set(lastOfPeriods([newest, ...older], keep)) : undefined;
  return older.filter(
    (backup, index) =>
      // The newest backup also counts toward the limit.
      (maxBackups !== undefined && index + 1 >= maxBackups) ||
      (maxAgeMs !== undefined && nowMs - backup.takenAtMs > maxAgeMs) ||
      (retained !== undefined && !retained.has(backup)),
  );
}

/** Returns the last backup of each retained period. `backups` is sorted newest first, so that is the first match. */
function lastOfPeriods<B extends Dated>(backups: readonly B[], keep: PeriodCounts): readonly B[] {
  return Object.entries(keep).flatMap(([period, count = 0]) => {
    const seen = new Map<string, B>();
    for (const backup of backups) {
      const key = PERIOD_OF[period as Period](new Date(backup.takenAtMs));
      if (!seen.has(key) && seen.size < count) {
        seen.set(key, backup);
      }
    }
    return [...seen.values()];
  });
}

const DAY_MS = 86_400_000;

/** Functions that return a key for the UTC period that contains a time. */
const PERIOD_OF: Readonly<Record<Period, (date: Date) => string>> = {
  hourly: (date) => date.toISOString().slice(0, 'YYYY-MM-DDTHH'.length),
  daily: (date) => date.toISOString().slice(0, 'YYYY-MM-DD'.length),
  // Weeks begin on Monday, and 1970 began on a Thursday.
  weekly: (date) => String(Math.floor((date.getTime() / DAY_MS + 3) / 7)),
  monthly: (date) => date.toISOString().slice(0, 'YYYY-MM'.length),
};
