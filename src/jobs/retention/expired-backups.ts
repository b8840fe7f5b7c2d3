/** Which backups of a schedule have had their time. Pure. */

/** As in the spec, in milliseconds; what is undefined removes nothing. */
export type RetentionPolicy = {
  readonly maxBackups: number | undefined;
  readonly maxAgeMs: number | undefined;
  /** How many of the newest hours, days, … have their last backup kept; all others go. */
  readonly keep: KeptPeriods | undefined;
};

type KeptPeriods = { readonly [period in Period]?: number | undefined };

type Period = 'hourly' | 'daily' | 'weekly' | 'monthly';

type Dated = { readonly takenAtMs: number };

/** Returns the backups that may be deleted. `backups` are ordered newest first, and the first one is always kept. */
export function expiredBackups<B extends Dated>(
  backups: readonly B[],
  { maxBackups, maxAgeMs, keep }: RetentionPolicy,
  nowMs: number,
): readonly B[] {
  const [newest, ...older] = backups;
  if (newest === undefined) {
    return [];
  }
  const thinned = keep === undefined ? undefined : new Set(lastOfPeriods([newest, ...older], keep));
  return older.filter(
    (backup, index) =>
      // The newest one counts, too.
      (maxBackups !== undefined && index + 1 >= maxBackups) ||
      (maxAgeMs !== undefined && nowMs - backup.takenAtMs > maxAgeMs) ||
      (thinned !== undefined && !thinned.has(backup)),
  );
}

/** `backups` are sorted, the newest first, so that the first one of each period is its last. */
function lastOfPeriods<B extends Dated>(backups: readonly B[], keep: KeptPeriods): readonly B[] {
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

/** What names the period that a time is in, in UTC. */
const PERIOD_OF: Readonly<Record<Period, (date: Date) => string>> = {
  hourly: (date) => date.toISOString().slice(0, 'YYYY-MM-DDTHH'.length),
  daily: (date) => date.toISOString().slice(0, 'YYYY-MM-DD'.length),
  // Weeks begin on Monday, and 1970 began on a Thursday.
  weekly: (date) => String(Math.floor((date.getTime() / DAY_MS + 3) / 7)),
  monthly: (date) => date.toISOString().slice(0, 'YYYY-MM'.length),
};
