/** Builds the nodes of a JSON schema for Helm values. */

export type SchemaNode = {
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly [keyword: string]: unknown;
};

export const STRING: SchemaNode = { type: 'string' };
export const BOOLEAN: SchemaNode = { type: 'boolean' };
export const INTEGER: SchemaNode = { type: 'integer', minimum: 0 };
export const STRING_MAP: SchemaNode = { type: 'object', additionalProperties: STRING };

/** An object that rejects every key it does not list, so that Helm fails with the name of an unsupported value. */
export function closed(properties: Readonly<Record<string, SchemaNode>>): SchemaNode {
  return { type: 'object', additionalProperties: false, properties };
}

export function section(description: string, properties: Readonly<Record<string, SchemaNode>>): SchemaNode {
  return { description, ...closed(properties) };
}

/** A documented value. Its type is that of its default, unless `rules` has another. */
export function value(fallback: unknown, description: string, rules: SchemaNode = {}): SchemaNode {
  const type = Array.isArray(fallback) ? 'array' : typeof fallback === 'number' ? 'integer' : typeof fallback;
  return { description, type, default: fallback, ...rules };
}

/** The rules for an object that is empty by default, and otherwise has the `required` keys. */
export function optionalObject(
  properties: Readonly<Record<string, SchemaNode>>,
  required: readonly string[] = [],
): SchemaNode {
  return {
    allOf: [closed(properties)],
    ...(required.length === 0
      ? {}
      : { if: { minProperties: 1 }, ...Object.fromEntries([['then', { required }]]) }),
  };
}

/** Adds the properties of `extra` to those of `base`, at every level. */
export function mergeSchemas(base: SchemaNode, extra: SchemaNode): SchemaNode {
  const properties = { ...base.properties };
  for (const [name, node] of Object.entries(extra.properties ?? {})) {
    const existing = properties[name];
    properties[name] = existing === undefined ? node : mergeSchemas(existing, node);
  }
  return { ...base, properties };
}

export function strings(...names: readonly string[]): Readonly<Record<string, SchemaNode>> {
  return Object.fromEntries(names.map((name) => [name, STRING]));
}
