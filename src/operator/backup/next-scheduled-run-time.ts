import { Cron } from 'croner';
import { parseCronLine } from '../../api/validation/cron-line.ts';

/**
 * Limits the search. Daylight saving time can skip a run on a day that exists only in leap years, but not twice in a
 * row.
 */
const SKIPS_MAX = 64;

/** One format for each valid time zone. Each format holds native memory until the next full garbage collection. */
const hourFormats = new Map<string, Intl.DateTimeFormat>();

/** Returns the first time after `afterMs` at which Kubernetes runs the schedule, or undefined if it never does. */
export function nextRunMs(line: string, zone: string | undefined, afterMs: number): number | undefined {
  const schedule = parseCronLine(line);
  if ('everyMs' in schedule) {
    return afterMs + schedule.everyMs;
  }
  const timezone = schedule.timeZone ?? zone ?? 'UTC';
  // Explicit lists leave no syntax on which the library and Kubernetes could disagree.
  const cron = new Cron(schedule.fields.map((values) => values?.join(',') ?? '*').join(' '), { timezone });
  const [, hours] = schedule.fields;
  const hourFormat =
    hourFormats.get(timezone) ??
    new Intl.DateTimeFormat('en', { timeZone: timezone, hour: 'numeric', hourCycle: 'h23' });
  hourFormats.set(timezone, hourFormat);
  let next = cron.nextRun(new Date(afterMs));
  // If daylight saving time skips the hour of a run, the library moves that run, but Kubernetes omits it.
  for (
    let skips = 0;
    next !== null && hours?.includes(Number(hourFormat.format(next))) === false && skips < SKIPS_MAX;
    skips++
  ) {
    next = cron.nextRun(next);
  }
  return next?.getTime();
}
