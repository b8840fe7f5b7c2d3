/** Finds the changes that can break what users wrote against an earlier release. */

import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';

/** The keywords of a JSON schema, and these facts. */
export type Facts = Readonly<Record<string, unknown>> & {
  readonly isRequired?: boolean;
  /** Whether an object refuses unknown fields. */
  readonly isClosed?: boolean;
  /** Whether a chart value has no effect. */
  readonly isIgnored?: boolean;
  /** If set, the chart refuses all other values. */
  readonly onlyValues?: unknown;
  /** The keys that the chart uses in this map, or `ANY`. Undefined if the release has no table of values. */
  readonly onlyKeys?: unknown;
  /** Names that must remain, such as the labels of a metric or the variable of a flag. */
  readonly keys?: unknown;
  /** The CEL rules, by message. */
  readonly rules?: Readonly<Record<string, string>>;
};

/** The fields, values, flags, metrics and reasons, by name. */
export type Interface = ReadonlyMap<string, Facts>;

export const ANY = '*';

const LOWER_LIMITS = ['minimum', 'exclusiveMinimum', 'minLength', 'minItems', 'minProperties'];
const UPPER_LIMITS = ['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems', 'maxProperties'];
/** Whether another value of these keywords accepts more or less cannot be computed. */
const OPAQUE = [
  'pattern',
  'format',
  'const',
  'anyOf',
  'oneOf',
  'allOf',
  'not',
  'if',
  'then',
  '$ref',
  'propertyNames',
  'uniqueItems',
  'x-kubernetes-list-type',
  'x-kubernetes-list-map-keys',
];

/** Returns one line for each removal, each changed default, and for each rule that is, or might be, tighter. */
export function findBreakingChanges(before: Interface, after: Interface): readonly string[] {
  const changed = [...before].flatMap(([name, old]) => {
    const facts = after.get(name);
    if (facts === undefined) {
      return before.has(parentOf(name)) && !after.has(parentOf(name)) ? [] : `${name} was removed`;
    }
    return tighteningsOf(old, facts).map((change) => `${name} ${change}`);
  });
  const required = [...after].flatMap(([name, { isRequired }]) =>
    isRequired && !before.has(name) && before.has(parentOf(name)) ? `${name} is new and required` : [],
  );
  return [...changed, ...required];
}

/** Returns the object of a field, or the command of a flag. Other names have no parent. */
function parentOf(name: string): string {
  return /^(.*)(\.[^.]+|\[\]| --\S+| argument \d+)$/.exec(name)?.[1] ?? '';
}

function tighteningsOf(old: Facts, now: Facts): readonly string[] {
  const differs = (keyword: string): boolean => JSON.stringify(old[keyword]) !== JSON.stringify(now[keyword]);
  const stricter = [
    ...LOWER_LIMITS.filter((keyword) => Number(now[keyword]) > Number(old[keyword] ?? -Infinity)),
    ...UPPER_LIMITS.filter((keyword) => Number(now[keyword]) < Number(old[keyword] ?? Infinity)),
    ...['isRequired', 'isClosed', 'isIgnored'].filter((keyword) => now[keyword] && !old[keyword]),
    ...['type', 'enum', 'onlyValues'].filter(
      (keyword) =>
        now[keyword] !== undefined && (old[keyword] === undefined || lostIn(old[keyword], now[keyword])),
    ),
    ...['valueType', 'onlyKeys'].filter(
      (keyword) => now[keyword] !== ANY && lostIn(old[keyword], now[keyword]),
    ),
    ...(now.keys !== undefined && lostIn(old.keys, now.keys) ? ['keys'] : []),
    ...(old['x-kubernetes-preserve-unknown-fields'] && differs('x-kubernetes-preserve-unknown-fields')
      ? ['properties']
      : []),
    ...OPAQUE.filter((keyword) => now[keyword] !== undefined && differs(keyword)),
  ];
  const oldRules = Object.values(old.rules ?? {});
  const rules = Object.entries(now.rules ?? {}).filter(([, rule]) => !oldRules.includes(rule));
  return [
    ...stricter.map((keyword) => `may have a tighter ${keyword} (${digestOf(now[keyword])})`),
    ...(old['default'] !== undefined && differs('default')
      ? [`has another default (${digestOf(now['default'])})`]
      : []),
    ...rules.map(([message, rule]) => `has the rule "${message.slice(0, 40)}" (${digestOf(rule)})`),
  ];
}

function lostIn(old: unknown, now: unknown): boolean {
  const kept = [now].flat();
  return [old ?? []].flat().some((each) => !kept.some((other) => isDeepStrictEqual(each, other)));
}

/** Makes an accepted change apply only to the rule that was reviewed. */
function digestOf(value: unknown): string {
  return createHash('sha256')
    .update(JSON.stringify(value ?? null))
    .digest('hex')
    .slice(0, 6);
}
