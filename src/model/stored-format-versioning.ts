/**
 * Format versioning for the formation record and the marker. Old and new agents run side by side during a rollout, so
 * each preserves the fields that it does not know.
 */

import * as v from 'valibot';

/** The format of both. Data from the first releases has no format number and counts as format 1. */
const STORED_FORMAT = 1;

/** Returns a clause if `stored` has a format that is too new for this release. */
export function newerFormat(stored: unknown): string | undefined {
  const format = isObject(stored) ? stored['format'] : undefined;
  return typeof format === 'number' && format > STORED_FORMAT
    ? `a newer release wrote it in format ${format}, but this release supports only format ${STORED_FORMAT}; run the newer release of quorate`
    : undefined;
}

/** Returns `next`, plus the fields of the previous text `before` that are not in `known`. */
export function withUnknownFields(
  next: object,
  before: string | undefined,
  known: readonly string[],
): object {
  const foreign = Object.entries(objectIn(before)).filter(
    ([name]) => name !== 'format' && !known.includes(name),
  );
  return { format: STORED_FORMAT, ...next, ...Object.fromEntries(foreign) };
}

function objectIn(text: string | undefined): object {
  try {
    const json: unknown = JSON.parse(text ?? '');
    return isObject(json) ? json : {};
  } catch {
    return {};
  }
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * Parses the JSON value of one key of the formation ConfigMap. Returns the value, or a clause that says what is wrong
 * with it.
 */
export function parseConfigMapEntry<T>(
  schema: v.GenericSchema<unknown, T>,
  text: string,
): T | { readonly invalid: string } {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), text);
  return parsed.success ? parsed.output : { invalid: v.summarize(parsed.issues).replaceAll(/\s+/g, ' ') };
}
