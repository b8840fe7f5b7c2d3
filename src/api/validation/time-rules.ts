/** Rules for cron lines, time zones and time spans. They are rules, not schema patterns, so that each has a sentence. */

import { matches, text } from './cel.ts';
import { CRON_PATTERNS } from './cron-line.ts';
import type { Rule } from './rule.ts';
import { rulesAbout } from './rule.ts';

const caseless = (path: string, pattern: string): string => `${path}.matches(${text(`(?i)${pattern}`)})`;
const fits = (line: string, pattern: string): boolean => new RegExp(pattern, 'i').test(line);

/** The API server reports an unknown zone as an evaluation error, followed by the message of the rule. */
const knownZone = (zone: string): string => `timestamp('2020-01-01T00:00:00Z').getHours(${zone}) >= 0`;

const ZONE = /^[A-Z][A-Za-z0-9+_-]*(\/[A-Za-z0-9+_-]+)*$/;
const ZONE_ADVICE =
  'an IANA time zone with its exact capitalisation, such as Europe/Berlin, Asia/Shanghai or UTC; offsets such as UTC+8 and abbreviations such as CEST are not zones';

function isKnownZone(zone: string): boolean {
  try {
    const known = new Intl.DateTimeFormat('en', { timeZone: zone }).resolvedOptions().timeZone;
    return ZONE.test(zone) && (known === zone || known.toLowerCase() !== zone.toLowerCase());
  } catch {
    return false;
  }
}

/** `name` is the path below `spec`, and `id` starts the names of the rules. */
export function cronRules<Spec>(
  name: string,
  id: string,
  lineIn: (spec: Spec) => string | undefined,
): readonly Rule<Spec>[] {
  const rule = rulesAbout(`spec.${name}`, lineIn);
  const { shape, fiveFields, values, never } = CRON_PATTERNS;
  return [
    rule({
      name: `${id}-has-five-fields`,
      cel: caseless('self', shape),
      isKept: (line) => fits(line, shape),
      message: `${name} must have five fields (minute, hour, day of month, month, day of week) such as "0 2 * * *", or be a word such as @daily, or an interval of at least a minute such as "@every 6h": if it has a field for seconds or years, remove that field`,
    }),
    rule({
      name: `${id}-values-in-range`,
      cel: `!${caseless('self', fiveFields)} || ${caseless('self', values)}`,
      isKept: (line) => !fits(line, fiveFields) || fits(line, values),
      message: `${name} has a value that cron does not know: use 0-59 for minutes, 0-23 for hours, 1-31 for days, 1-12 or JAN-DEC for months, and 0-7 or SUN-SAT for weekdays; L, W and # are not supported`,
    }),
    rule({
      name: `${id}-date-exists`,
      cel: `!${caseless('self', never)}`,
      isKept: (line) => !fits(line, never),
      message: `${name} names a day that its month never has, so it would never run: choose another day, or set suspend to true to pause a schedule`,
    }),
    rule({
      name: `${id}-zone-exists`,
      cel: `self.findAll('=[^ ]+', 1).all(zone, zone.matches('^=[A-Z][A-Za-z0-9+_/-]*$') && zone != '=Local' && ${knownZone('zone.substring(1)')})`,
      isKept: (line) => (/=([^ ]+)/.exec(line)?.slice(1) ?? []).every(isKnownZone),
      message: `CRON_TZ in ${name} must be ${ZONE_ADVICE}: correct it`,
    }),
  ];
}

export function timeZoneRule<Spec>(name: string, zoneIn: (spec: Spec) => string | undefined): Rule<Spec> {
  return rulesAbout(
    `spec.${name}`,
    zoneIn,
  )({
    name: 'time-zone-exists',
    cel: `${matches('self', ZONE)} && self != 'Local' && ${knownZone('self')}`,
    isKept: isKnownZone,
    message: `${name} must be ${ZONE_ADVICE}: correct it`,
  });
}

const SPAN = /^([0-9]+[smhdw])+$/;

export function timeSpanRule<Spec>(
  name: string,
  id: string,
  spanIn: (spec: Spec) => string | undefined,
): Rule<Spec> {
  return rulesAbout(
    `spec.${name}`,
    spanIn,
  )({
    name: `${id}-is-a-time-span`,
    cel: matches('self', SPAN),
    isKept: (span) => SPAN.test(span),
    message: `${name} must be whole numbers with the units s, m, h, d or w, such as 30s, 1h30m or 90d: use 365d for a year, and 30d for a month`,
  });
}
