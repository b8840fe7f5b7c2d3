/** Spreads the Jobs of many objects that share a cron expression over the minutes after the scheduled time. */

import { createHash } from 'node:crypto';
import { parseCronLine } from '../../api/validation/cron-line.ts';

/** This many objects can share a schedule and still run at the time that they specify. */
const SHARERS_MAX = 10;
const SPREAD_MINUTES_MAX = 30;

type Schedule = { readonly line: string; readonly timeZone: string | undefined };

/** Counts the objects of one kind by schedule. Keys are `namespace/name`. */
export class CronSpread {
  readonly #wake: (key: string) => void;
  readonly #groupOf = new Map<string, string>();
  readonly #groups = new Map<string, Set<string>>();

  /** `wake` is called for each object whose schedule starts or stops being spread. */
  constructor(wake: (key: string) => void) {
    this.#wake = wake;
  }

  /** Records the schedule of an object. Pass undefined for an object that is deleted or has no valid schedule. */
  set(key: string, schedule: Schedule | undefined): void {
    const before = this.#groupOf.get(key);
    const after = schedule && groupOf(schedule);
    if (before === after) {
      return;
    }
    this.#groupOf.delete(key);
    if (before !== undefined) {
      this.#resize(before, (keys) => keys.delete(key));
    }
    if (after !== undefined) {
      this.#groupOf.set(key, after);
      this.#resize(after, (keys) => keys.add(key));
    }
  }

  /** Returns the cron expression on which the Jobs of an object run, if the object specifies `line`. */
  lineOf(key: string, line: string): string {
    const sharers = this.#groups.get(this.#groupOf.get(key) ?? '')?.size ?? 0;
    return sharers > SHARERS_MAX ? delayedLine(line, key) : line;
  }

  #resize(group: string, change: (keys: Set<string>) => void): void {
    const keys = this.#groups.get(group) ?? new Set();
    const wasSpread = keys.size > SHARERS_MAX;
    change(keys);
    if (keys.size === 0) {
      this.#groups.delete(group);
    } else {
      this.#groups.set(group, keys);
    }
    for (const key of wasSpread === keys.size > SHARERS_MAX ? [] : keys) {
      this.#wake(key);
    }
  }
}

/** Returns a text that is equal for schedules that run at the same times. An interval starts with its own CronJob. */
function groupOf({ line, timeZone }: Schedule): string | undefined {
  const parsed = parseCronLine(line);
  const zone = (parsed.timeZone ?? timeZone ?? 'UTC').replace(/^Etc\/UTC$/, 'UTC');
  return 'fields' in parsed ? JSON.stringify([zone, parsed.fields]) : undefined;
}

/**
 * Delays every run by the same number of minutes, which depends only on `key` and `line`. A run stays within its hour,
 * and before the next run.
 */
function delayedLine(line: string, key: string): string {
  const parsed = parseCronLine(line);
  const [minutes, ...others] = 'fields' in parsed ? parsed.fields : [];
  if (minutes === undefined) {
    return line;
  }
  const gaps = minutes.map((minute, index) => (minutes[index + 1] ?? 60) - minute);
  const delay =
    createHash('sha256').update(key).digest().readUInt32BE() % Math.min(SPREAD_MINUTES_MAX, ...gaps);
  const fields = [minutes.map((minute) => minute + delay), ...others].map(
    (values) => values?.join(',') ?? '*',
  );
  const zone = parsed.timeZone === undefined ? [] : [`CRON_TZ=${parsed.timeZone}`];
  return delay === 0 ? line : [...zone, ...fields].join(' ');
}
