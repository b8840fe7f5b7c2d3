import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import fc from './fast-check.ts';

/** The subset of a CRD's OpenAPI schema that quorate uses. */
export type Schema = {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema;
  readonly items?: Schema;
  readonly enum?: readonly string[];
  readonly pattern?: string;
  readonly format?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly maxItems?: number;
  readonly minItems?: number;
  readonly 'x-kubernetes-int-or-string'?: boolean;
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
};

/** Returns the schema of one of quorate's CRDs, such as `etcdclusters`, from the manifests. */
export function installedSchema(plural: string): Schema {
  const path = join(import.meta.dirname, '..', '..', 'manifests', 'crd', `etcd.etcd.io_${plural}.yaml`);
  return parse(readFileSync(path, 'utf8')).spec.versions[0].schema.openAPIV3Schema;
}

/** Small limits, because each property is tested hundreds of times. */
const ITEMS_MAX = 3;
const CHARACTERS_MAX = 64;

/** Generates any value that the API server accepts for this schema without CEL rules (before Kubernetes 1.25). */
export function anyOf(schema: Schema): fc.Arbitrary<unknown> {
  if (schema['x-kubernetes-int-or-string'] === true) {
    return fc.oneof(fc.integer(), aText(schema));
  }
  switch (schema.type) {
    case 'object':
      return anObject(schema);
    case 'array':
      return fc.array(anyOf(schema.items ?? {}), {
        minLength: schema.minItems ?? 0,
        maxLength: Math.min(schema.maxItems ?? ITEMS_MAX, ITEMS_MAX),
      });
    case 'boolean':
      return fc.boolean();
    case 'integer':
      return fc.integer({ min: schema.minimum ?? -(2 ** 31), max: schema.maximum ?? 2 ** 31 - 1 });
    case 'number':
      return fc.double({
        min: schema.minimum ?? -Number.MAX_VALUE,
        max: schema.maximum ?? Number.MAX_VALUE,
        noNaN: true,
        noDefaultInfinity: true,
      });
    case 'string':
      return aText(schema);
    default:
      return fc.jsonValue();
  }
}

function anObject(schema: Schema): fc.Arbitrary<unknown> {
  const { properties = {}, required = [], additionalProperties } = schema;
  const fields = Object.fromEntries(Object.entries(properties).map(([name, each]) => [name, anyOf(each)]));
  const known = fc.record(fields, {
    requiredKeys: required.filter((name) => Object.hasOwn(fields, name)),
    noNullPrototype: true,
  });
  const more =
    additionalProperties === undefined
      ? schema['x-kubernetes-preserve-unknown-fields']
        ? fc.jsonValue()
        : undefined
      : anyOf(additionalProperties);
  return more === undefined
    ? known
    : fc
        .tuple(known, fc.dictionary(fc.string({ maxLength: 20 }), more, { maxKeys: ITEMS_MAX }))
        .map(([some, rest]) => ({ ...rest, ...some }));
}

function aText({ enum: words, pattern, format, minLength, maxLength }: Schema): fc.Arbitrary<string> {
  if (words !== undefined) {
    return fc.constantFrom(...words);
  }
  if (format === 'date-time') {
    return fc.date({ noInvalidDate: true }).map((date) => date.toISOString());
  }
  const most = Math.min(maxLength ?? CHARACTERS_MAX, CHARACTERS_MAX);
  return pattern === undefined
    ? fc.string({ minLength: minLength ?? 0, maxLength: most })
    : fc.stringMatching(new RegExp(pattern), { maxLength: most });
}
