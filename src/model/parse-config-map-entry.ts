import * as v from 'valibot';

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
