/** Parses the cron expressions that users write, and translates them into the syntax that a CronJob accepts. */
import { parseDurationMs } from '../parse-duration.ts';

type Field = {
  readonly min: number;
  readonly max: number;
  readonly value: string;
  readonly names?: readonly string[];
};

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const WEEKDAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];

/** Minute, hour, day of month, month and day of week. `value` matches the numbers that users can write. */
const FIELDS: readonly Field[] = [
  { min: 0, max: 59, value: '[1-5]?[0-9]' },
  { min: 0, max: 23, value: '1?[0-9]|2[0-3]' },
  { min: 1, max: 31, value: '[1-9]|[12][0-9]|3[01]' },
  { min: 1, max: 12, value: '[1-9]|1[0-2]', names: MONTHS },
  { min: 0, max: 6, value: '[0-7]', names: WEEKDAYS },
];

const MACROS: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};

const ZONE_PREFIX = '^ *((CRON_)?TZ=[^ ]+ +)?';

function fieldPattern({ value, names = [] }: Field): string {
  const one = `(0*(${value})${names.map((name) => `|${name}`).join('')})`;
  return `([*?]|${one}(-${one})?)(/0*[1-9][0-9]{0,3})?`;
}

function listPattern(field: Field): string {
  return `${fieldPattern(field)}(,+${fieldPattern(field)})*,*`;
}

const EVERY = '@every +0*[1-9][0-9]{0,4}[wdhm]([0-9]{1,5}[dhms])*';

/** Patterns for the admission rules. They are matched case-insensitively. */
export const CRON_PATTERNS = {
  /** A macro, an interval, or five fields with any content. */
  shape: `${ZONE_PREFIX}(${Object.keys(MACROS).join('|')}|${EVERY}|[^ @=]+( +[^ ]+){4}) *$`,
  fiveFields: `${ZONE_PREFIX}[^ @=]+( +[^ ]+){4} *$`,
  values: `${ZONE_PREFIX}${FIELDS.map(listPattern).join(' +')} *$`,
  never: `${ZONE_PREFIX}[^ ]+ +[^ ]+ +((3[01][,-]?)+ +(0?2|feb)|31 +((0?[2469]|11|feb|apr|jun|sep|nov),?)+) +[*?] *$`,
} as const;

export type CronSchedule = {
  /** The time zone that the expression specifies. */
  readonly timeZone: string | undefined;
  /** The expression in the syntax that a CronJob accepts. */
  readonly line: string;
} & (
  | { readonly everyMs: number }
  /** The values of the five fields. Undefined means `*`, which matters for day of month and day of week. */
  | { readonly fields: readonly (readonly number[] | undefined)[] }
);

/** Parses a cron expression that the admission rules accept. */
export function parseCronLine(text: string): CronSchedule {
  const [, timeZone, rest = ''] = /^ *(?:(?:CRON_)?TZ=(\S+) +)?(.*?) *$/is.exec(text) ?? [];
  const line = rest.toLowerCase();
  if (line.startsWith('@every')) {
    const minutes = Math.ceil(parseDurationMs(line) / 60_000);
    return {
      timeZone,
      line: `@every ${minutes % 60 === 0 ? `${minutes / 60}h` : `${minutes}m`}`,
      everyMs: minutes * 60_000,
    };
  }
  const typed = (MACROS[line] ?? rest).split(/ +/);
  const parsed = FIELDS.map((field, index) => parseField(field, typed[index] ?? '*'));
  return {
    timeZone,
    line: line in MACROS ? line : parsed.map((each) => each.text).join(' '),
    fields: parsed.map(({ values }) => values),
  };
}

/**
 * Parses one field. Kubernetes rejects weekday 7 and ranges that wrap around, so such a field is rewritten as a list.
 */
function parseField(
  field: Field,
  text: string,
): { readonly text: string; readonly values: readonly number[] | undefined } {
  const items = text
    .split(',')
    .filter((item) => item !== '')
    .map((item) => parseItem(field, item));
  const values = [...new Set(items.flatMap((item) => item.values))].toSorted((a, b) => a - b);
  const isAny = items.some((item) => item.isAny);
  const listed = isAny ? '*' : values.join(',');
  return { text: items.every((item) => item.isAccepted) ? text : listed, values: isAny ? undefined : values };
}

function parseItem({ min, max, names = [] }: Field, item: string) {
  const [range = '', stepText] = item.toLowerCase().split('/');
  const step = Math.max(1, Number(stepText ?? 1));
  const isStar = range === '*' || range === '?';
  const [from = min, end] = isStar
    ? [min, max]
    : range.split('-').map((each) => (names.includes(each) ? names.indexOf(each) + min : Number(each)));
  const to = end ?? (stepText === undefined ? from : Math.max(from, max));
  const period = max - min + 1;
  const values: number[] = [];
  for (let value = from; value <= (to < from ? to + period : to); value += step) {
    values.push(min + ((value - min) % period));
  }
  return { values, isAny: isStar && step === 1, isAccepted: from <= to && to <= max };
}
