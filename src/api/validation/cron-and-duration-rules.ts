/**
 * Validation rules for cron expressions, time zones and durations. They are rules instead of schema patterns so that
 * each can have a helpful message.
 */

import { celMatches, celString } from './cel.ts';
import { CRON_PATTERNS } from './cron-line.ts';
import type { Rule } from './rule-definition.ts';
import { ruleFactoryFor } from './rule-definition.ts';

const celMatchesIgnoringCase = (path: string, pattern: string): string =>
  `${path}.matches(${celString(`(?i)${pattern}`)})`;
const matchesIgnoringCase = (line: string, pattern: string): boolean => new RegExp(pattern, 'i').test(line);

/** The API server reports an unknown zone as an evaluation error, followed by the message of the rule. */
const celIsKnownZone = (zone: string): string => `timestamp('2020-01-01T00:00:00Z').getHours(${zone}) >= 0`;

const ZONE = /^[A-Z][A-Za-z0-9+_-]*(\/[A-Za-z0-9+_-]+)*$/;
const ZONE_ADVICE =
  'an IANA time zone with exact capitalization, such as Europe/Berlin, Asia/Shanghai or UTC, and not an offset such as UTC+8 or an abbreviation such as CEST';

function isKnownZone(zone: string): boolean {
  try {
    const known = new Intl.DateTimeFormat('en', { timeZone: zone }).resolvedOptions().timeZone;
    return ZONE.test(zone) && (known === zone || known.toLowerCase() !== zone.toLowerCase());
  } catch {
    return false;
  }
}

/**
 * Returns the rules for a cron field. `name` is its path relative to `spec`, and `id` is the prefix of the rule names.
 */
export function cronRules<Spec>(
  name: string,
  id: string,
  lineIn: (spec: Spec) => string | undefined,
): readonly Rule<Spec>[] {
  const rule = ruleFactoryFor(`spec.${name}`, lineIn);
  const { shape, fiveFields, values, never } = CRON_PATTERNS;

  return [
    rule({
      name: `${id}-has-five-fields`,
      cel: celMatchesIgnoringCase('self', shape),
      isSatisfied: (line) => matchesIgnoringCase(line, shape),
      message: `${name} must have five fields (minute, hour, day of month, month, day of week) such as "0 2 * * *", or be a macro such as @daily, or an interval of at least one minute such as "@every 6h": remove any field for seconds or years`,
    }),
    rule({
      name: `${id}-values-in-range`,
      cel: `!${celMatchesIgnoringCase('self', fiveFields)} || ${celMatchesIgnoringCase('self', values)}`,
      isSatisfied: (line) => !matchesIgnoringCase(line, fiveFields) || matchesIgnoringCase(line, values),
      message: `${name} contains an invalid cron value (L, W and # are not supported): use 0-59 for minutes, 0-23 for hours, 1-31 for days, 1-12 or JAN-DEC for months, and 0-7 or SUN-SAT for weekdays`,
    }),
    rule({
      name: `${id}-date-exists`,
      cel: `!${celMatchesIgnoringCase('self', never)}`,
      isSatisfied: (line) => !matchesIgnoringCase(line, never),
      message: `${name} specifies a day that does not exist in its month, so it would never run: choose another day, or set suspend to true to pause a backup schedule`,
    }),
    rule({
      name: `${id}-zone-exists`,
      // Kubernetes 1.25 assumes an unlimited cost for a pattern that is matched against the result of a function.
      cel: `!self.matches('=[^ ]') || (self.matches('^ *[^= ]+=[A-Z][A-Za-z0-9+_/-]*( |$)') && !self.matches('=Local( |$)') && ${celIsKnownZone("self.findAll('[^= ]+', 2)[1]")})`,
      isSatisfied: (line) => (/=([^ ]+)/.exec(line)?.slice(1) ?? []).every(isKnownZone),
      message: `CRON_TZ in ${name} must be ${ZONE_ADVICE}: correct the time zone`,
    }),
  ];
}

export function timeZoneRule<Spec>(name: string, zoneIn: (spec: Spec) => string | undefined): Rule<Spec> {
  return ruleFactoryFor(
    `spec.${name}`,
    zoneIn,
  )({
    name: 'time-zone-exists',
    cel: `${celMatches('self', ZONE)} && self != 'Local' && ${celIsKnownZone('self')}`,
    isSatisfied: isKnownZone,
    message: `${name} must be ${ZONE_ADVICE}: correct the time zone`,
  });
}

const SPAN = /^([0-9]+[smhdw])+$/;

export function timeSpanRule<Spec>(
  name: string,
  id: string,
  spanIn: (spec: Spec) => string | undefined,
): Rule<Spec> {
  return ruleFactoryFor(
    `spec.${name}`,
    spanIn,
  )({
    name: `${id}-is-a-time-span`,
    cel: celMatches('self', SPAN),
    isSatisfied: (span) => SPAN.test(span),
    message: `${name} must be a duration of integers with the units s, m, h, d or w, such as 30s, 1h30m or 90d: use 365d for a year, and 30d for a month`,
  });
}
