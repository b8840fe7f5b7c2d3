/**
 * Renders the schema of a kind as a module in `src/api`. The operator uses the module to validate objects that an API
 * server without this schema has accepted.
 */
import type { Kind } from './kind.ts';
import type { Types } from './read-types.ts';
import { fieldsOf, type Schema, schemaOf } from './schema.ts';

/**
 * The schema keywords that the operator validates. The others are descriptions, defaults, or for the API server only.
 */
const VALIDATED_KEYWORDS: ReadonlySet<string> = new Set<keyof Schema>([
  'type',
  'x-kubernetes-int-or-string',
  'required',
  'maxProperties',
  'minItems',
  'maxItems',
  'format',
  'enum',
  'pattern',
  'minLength',
  'maxLength',
  'minimum',
  'maximum',
]);

/** The fields that Kubernetes validates without a schema. */
const STANDARD_FIELDS: ReadonlySet<string> = new Set(['apiVersion', 'kind', 'metadata']);

/** Returns the path of the module for a kind, relative to the repository root. */
export function schemaModulePath({ name }: Kind): string {
  return `src/api/generated/${wordsOf(name).join('-').toLowerCase()}-schema.ts`;
}

/** Renders the source text of the module for a kind. */
export function schemaModule(types: Types, kind: Kind): string {
  const fields = fieldsOf(types, kind.name)
    .filter(({ name }) => !STANDARD_FIELDS.has(name))
    .flatMap(({ name, shape, doc }) => pathsIn(schemaOf(types, shape, doc), name));
  return `/** The field schemas of the ${kind.name} CRD. Generated from src/api by \`make manifests\`; do not edit. */
// biome-ignore-all format: one line per field
import type { ObjectSchema } from '../validation/validate-against-crd-schema.ts';

export const ${wordsOf(kind.name).join('_').toUpperCase()}_SCHEMA: ObjectSchema = {
${fields.map(([path, field]) => `  ${textLiteral(path)}: ${literal(field)},\n`).join('')}};
`;
}

function wordsOf(name: string): readonly string[] {
  return name.split(/(?<=[a-z])(?=[A-Z])/);
}

type FieldSchema = Readonly<Record<string, unknown>>;

/** Flattens the schema at `path` into entries in the format of `src/api/validation/validate-against-crd-schema.ts`. */
function pathsIn(schema: Schema, path: string): readonly (readonly [string, FieldSchema])[] {
  const { properties = {}, additionalProperties, items } = schema;
  const own = Object.fromEntries(Object.entries(schema).filter(([name]) => VALIDATED_KEYWORDS.has(name)));
  return [
    [path, own],
    ...Object.entries(properties).flatMap(([name, each]) => pathsIn(each, `${path}.${name}`)),
    ...(additionalProperties === undefined ? [] : pathsIn(additionalProperties, `${path}.*`)),
    ...(items === undefined ? [] : pathsIn(items, `${path}[]`)),
  ];
}

function literal(field: FieldSchema): string {
  const words = Object.entries(field).map(([name, value]) => `${keyText(name)}: ${valueText(value)}`);
  return `{ ${words.join(', ')} }`;
}

function valueText(value: unknown): string {
  if (Array.isArray(value)) {
    return `[${value.map(valueText).join(', ')}]`;
  }
  return typeof value === 'string' ? textLiteral(value) : JSON.stringify(value);
}

function keyText(name: string): string {
  return /^[A-Za-z_]\w*$/.test(name) ? name : textLiteral(name);
}

function textLiteral(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
}
