/** The rows of the table of values. `templates/_values.tpl` reads the user's values with this table. */

/** `map` and `texts` hold only text. `list` holds objects, and `any` is a list whose items the templates check. */
type ValueType = 'text' | 'integer' | 'boolean' | 'map' | 'object' | 'texts' | 'list' | 'any';

type Rules = {
  readonly type?: ValueType;
  readonly choices?: readonly (string | number)[];
  /** A regular expression, and the words for it in a refusal. */
  readonly format?: readonly [pattern: string, description: string];
  /** Null and the empty string mean "none", as in the Bitnami chart. Otherwise, they select the default. */
  readonly isNullable?: true;
  /** Templates in the value are not evaluated. */
  readonly isVerbatim?: true;
  /** The only keys that an object can have, and those that it must have unless it is empty. */
  readonly keys?: readonly string[];
  readonly requiredKeys?: readonly string[];
};

type HonoredRow = Rules & {
  readonly kind: 'honored';
  readonly description: string;
  /** Absent if the value is not listed in `values.yaml`. */
  readonly default?: unknown;
};

/** An unsupported value is always accepted if it is empty, or one of `usual`. */
type UnsupportedRow = {
  readonly kind: 'ignored' | 'refused';
  /** Why the value has no effect, or what replaces it. */
  readonly description: string;
  /** Bitnami's defaults. */
  readonly usual: readonly unknown[];
  /** Set for values that parent charts read, and that must therefore be in `values.yaml`. */
  readonly default?: unknown;
};

type SectionRules = {
  /** The row that enables the others. While it is false, they are not checked. */
  readonly switch?: string;
  /** What happens to keys without a row. By default, the release notes name them. */
  readonly otherKeys?: 'refuse' | 'keep';
};

export type Section = SectionRules & {
  readonly kind: 'section';
  readonly description: string;
  readonly rows: Rows;
};

export type Row = HonoredRow | UnsupportedRow | Section;
export type Rows = Readonly<Record<string, Row>>;

export const PULL_POLICY: Rules = { choices: ['Always', 'IfNotPresent', 'Never'] };
export const RESOURCES: Rules = { keys: ['requests', 'limits', 'claims'] };
export const PORT: Rules = {
  type: 'integer',
  format: [
    '^([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$',
    'a port',
  ],
};
export const QUANTITY: Rules = { format: ['^[0-9.]+([KMGTP]i|[kMGTP])?$', 'a size, such as 8Gi'] };
export const MAP: Rules = { type: 'map' };
export const TEXTS: Rules = { type: 'texts' };
export const NULLABLE: Rules = { isNullable: true };
export const SWITCHED: SectionRules = { switch: 'enabled' };
/** For sections that Bitnami does not have, and in which a misspelled key could cost data or security. */
export const CLOSED: SectionRules = { otherKeys: 'refuse' };

export function section(description: string, rows: Rows, rules: SectionRules = {}): Section {
  return { kind: 'section', description, ...rules, rows };
}

/** An honored value. Its type is that of its default, unless `rules` has another. */
export function value(fallback: unknown, description: string, rules: Rules = {}): Row {
  return { kind: 'honored', description, type: typeOf(fallback), default: fallback, ...rules };
}

/** An honored value that is not listed in `values.yaml`. */
export function optional(type: ValueType, description: string, rules: Rules = {}): Row {
  return { kind: 'honored', description, type, ...rules };
}

export function ignored(reason: string, ...usual: readonly unknown[]): UnsupportedRow {
  return { kind: 'ignored', description: reason, usual };
}

export function refused(replacement: string, ...usual: readonly unknown[]): UnsupportedRow {
  return { kind: 'refused', description: replacement, usual };
}

function typeOf(fallback: unknown): ValueType {
  const scalars: Record<string, ValueType> = { string: 'text', number: 'integer', boolean: 'boolean' };
  return scalars[typeof fallback] ?? (Array.isArray(fallback) ? 'list' : 'object');
}
