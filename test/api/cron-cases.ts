import type { RuleCase } from './rule-case.ts';
import { casesOf } from './rule-case.ts';

/** Cron expressions as users write them, each with its translation for the CronJob. */
export const CRON_LINES: readonly (readonly [typed: string, line: string])[] = [
  ['0 2 * * *', '0 2 * * *'],
  ['0 2 * * 7', '0 2 * * 0'],
  ['0 2 * * 5-7', '0 2 * * 0,5,6'],
  ['0 2 * * 1-7', '0 2 * * 0,1,2,3,4,5,6'],
  ['0 2 * * FRI-mon', '0 2 * * 0,1,5,6'],
  ['0 22-2 * * *', '0 0,1,2,22,23 * * *'],
  ['00 02 ? JAN,jul Mon-Fri', '00 02 ? JAN,jul Mon-Fri'],
  ['5/15 */2 1,15 * *', '5/15 */2 1,15 * *'],
  [' 0  2 * * * ', '0 2 * * *'],
  ['0 0 29 2 *', '0 0 29 2 *'],
  ['0 0 30 2 1', '0 0 30 2 1'],
  ['@Daily', '@daily'],
  ['@every 6h', '@every 6h'],
  ['@every 1d', '@every 24h'],
  ['@every 1h30m', '@every 90m'],
  ['CRON_TZ=Asia/Tokyo 0 2 * * *', '0 2 * * *'],
  ['TZ=America/Argentina/Buenos_Aires @weekly', '@weekly'],
];

/** Returns the cases for the rules of a cron field. The rule names start with `id`. */
export function cronCases<Spec>(id: string, specOf: (line: string) => Spec): readonly RuleCase<Spec>[] {
  const cases = (rule: string, invalid: readonly string[], valid: readonly string[]) =>
    casesOf<Spec>(`${id}-${rule}`, { invalid: invalid.map(specOf), valid: valid.map(specOf) });
  return [
    ...cases(
      'has-five-fields',
      ['0 0 2 * * *', '0 2 * *', 'daily', '@reboot', '@every 30s', '@every 0m', ''],
      CRON_LINES.map(([typed]) => typed),
    ),
    ...cases(
      'values-in-range',
      [
        '0 24 * * *',
        '60 2 * * *',
        '0 2 L * *',
        '0 2 0 * *',
        '0 2 * 13 *',
        '0 2 * * 8',
        '0 2 * * 1#2',
        '*/0 * * * *',
      ],
      ['59 23 31 12 7'],
    ),
    ...cases('date-exists', ['0 2 30 2 *', '0 2 31 4,jun *', '0 2 30-31 FEB ?'], ['0 2 31 4,5 *']),
    ...cases(
      'zone-exists',
      ['CRON_TZ=UTC+8 0 2 * * *', 'TZ=asia/tokyo @daily', 'TZ=Local @daily'],
      ['CRON_TZ=UTC 0 2 * * *'],
    ),
  ];
}
