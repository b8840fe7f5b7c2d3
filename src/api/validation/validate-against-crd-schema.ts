/**
 * Validates values against a CRD schema inside the operator. An API server with the current schema rejects everything
 * that fails here, but an API server with an older or manually edited CRD can accept anything.
 */

/** The schema of one field (apiextensions.k8s.io/v1 JSONSchemaProps), without defaults and CEL rules. */
type FieldSchema = {
  readonly type?: 'object' | 'array' | 'string' | 'integer' | 'number' | 'boolean';
  readonly 'x-kubernetes-int-or-string'?: true;
  readonly required?: readonly string[];
  readonly maxProperties?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly format?: string;
  readonly enum?: readonly string[];
  readonly pattern?: string;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minimum?: number;
  readonly maximum?: number;
};

/** Field schemas keyed by path, such as `spec.size`. In a path, `.*` is any map key and `[]` is any list item. */
export type ObjectSchema = Readonly<Record<string, FieldSchema>>;

/** A schema violation. It never includes a string value from the object, because the value might be secret. */
export type SchemaFault = {
  /** The path of the invalid value, such as `spec.podTemplate.env[0].name`. */
  readonly field: string;
  /** The violated requirement, as a phrase that follows `field` in a sentence. */
  readonly message: string;
};

/** The valid fields of a value, and its first schema violation. */
export type ValidFields = {
  readonly fields: Readonly<Record<string, unknown>>;
  readonly fault: SchemaFault | undefined;
};

/** The maximum length of a key in a reported path. Without a schema, keys can be arbitrarily long. */
const KEY_CHARS_MAX = 64;

/**
 * Returns the valid fields of `part`, such as `spec`, and the first violation. A value that is not an object has no
 * valid fields.
 */
export function pickValidFields(schema: ObjectSchema, part: string, value: unknown): ValidFields {
  const fields = Object.entries(isObject(value) ? value : {}).filter(
    ([name, each]) => findSchemaFault(schema, each, pathOf(schema, part, name)) === undefined,
  );
  return { fields: Object.fromEntries(fields), fault: findSchemaFault(schema, value, part) };
}

/**
 * Returns the first schema violation in `value`, or undefined if the value is valid. Values that the schema does not
 * describe are accepted, however deeply they are nested. Never throws.
 * @param path the path in the schema
 * @param field the actual path in the object
 */
export function findSchemaFault(
  schema: ObjectSchema,
  value: unknown,
  path: string,
  field: string = path,
): SchemaFault | undefined {
  const fieldSchema = Object.hasOwn(schema, path) ? schema[path] : undefined;
  if (fieldSchema === undefined) {
    return undefined;
  }
  const [expected, isExpected] = expectedKindOf(fieldSchema);
  if (!isExpected(value)) {
    return { field, message: `must be ${expected}, but is ${kindOf(value)}` };
  }
  if (Array.isArray(value)) {
    return (
      rangeFault(field, value.length, fieldSchema.minItems, fieldSchema.maxItems, ' items long') ??
      firstOf(value.entries(), ([index, item]) =>
        findSchemaFault(schema, item, `${path}[]`, `${field}[${index}]`),
      )
    );
  }
  return isObject(value)
    ? objectFault(schema, fieldSchema, value, path, field)
    : scalarFault(fieldSchema, value, field);
}

function objectFault(
  schema: ObjectSchema,
  fieldSchema: FieldSchema,
  value: Readonly<Record<string, unknown>>,
  path: string,
  field: string,
): SchemaFault | undefined {
  const missing = fieldSchema.required?.find((name) => !Object.hasOwn(value, name));
  if (missing !== undefined) {
    return { field: `${field}.${missing}`, message: 'is missing' };
  }
  const names = Object.keys(value);
  return (
    rangeFault(field, names.length, undefined, fieldSchema.maxProperties, ' entries long') ??
    firstOf(names, (name) => {
      const part = `${field}.${name.slice(0, KEY_CHARS_MAX)}`;
      return findSchemaFault(schema, value[name], pathOf(schema, path, name), part);
    })
  );
}

/**
 * Returns the schema path of a key. A map key can be any string, such as `size.of.it`, but a field name is one word.
 */
function pathOf(schema: ObjectSchema, path: string, name: string): string {
  const childPath = `${path}.${name}`;
  return /^\w+$/.test(name) && Object.hasOwn(schema, childPath) ? childPath : `${path}.*`;
}

function scalarFault(fieldSchema: FieldSchema, value: unknown, field: string): SchemaFault | undefined {
  switch (typeof value) {
    case 'string':
      return stringFault(fieldSchema, value, field);
    case 'number':
      return rangeFault(field, value, fieldSchema.minimum, fieldSchema.maximum, '');
    default:
      return undefined;
  }
}

function stringFault(fieldSchema: FieldSchema, value: string, field: string): SchemaFault | undefined {
  const { enum: allowed, pattern, format, minLength, maxLength } = fieldSchema;
  if (allowed !== undefined && !allowed.includes(value)) {
    return { field, message: `must be one of ${allowed.join(', ')}` };
  }
  // The API server counts code points, not UTF-16 code units.
  const length = rangeFault(field, [...value].length, minLength, maxLength, ' characters long');
  if (length !== undefined) {
    return length;
  }
  if (pattern !== undefined && !new RegExp(pattern).test(value)) {
    return { field, message: `must match ${pattern}` };
  }
  return format === 'date-time' && Number.isNaN(Date.parse(value))
    ? { field, message: 'must be a timestamp such as 2026-01-02T03:04:05Z' }
    : undefined;
}

type Kind = readonly [name: string, is: (value: unknown) => boolean];

const isString = (value: unknown): boolean => typeof value === 'string';

const KINDS: Readonly<Record<NonNullable<FieldSchema['type']>, Kind>> = {
  object: ['an object', isObject],
  array: ['a list', Array.isArray],
  string: ['a string', isString],
  integer: ['an integer', Number.isInteger],
  number: ['a number', Number.isFinite],
  boolean: ['true or false', (value) => typeof value === 'boolean'],
};

const INT_OR_STRING: Kind = ['an integer or a string', (value) => Number.isInteger(value) || isString(value)];

const ANYTHING: Kind = ['anything', () => true];

function expectedKindOf(fieldSchema: FieldSchema): Kind {
  if (fieldSchema['x-kubernetes-int-or-string'] === true) {
    return INT_OR_STRING;
  }
  return fieldSchema.type === undefined ? ANYTHING : KINDS[fieldSchema.type];
}

function kindOf(value: unknown): string {
  if (value === null) {
    return 'null';
  }
  if (Array.isArray(value)) {
    return 'a list';
  }
  switch (typeof value) {
    case 'string':
      return 'a string';
    case 'number':
      return Number.isInteger(value) ? 'a number' : 'a decimal number';
    case 'boolean':
      return String(value);
    default:
      return 'an object';
  }
}

function rangeFault(
  field: string,
  amount: number,
  min: number | undefined,
  max: number | undefined,
  unit: string,
): SchemaFault | undefined {
  if (min !== undefined && amount < min) {
    return { field, message: `must be at least ${min}${unit}, but is ${amount}` };
  }
  if (max !== undefined && amount > max) {
    return { field, message: `must be at most ${max}${unit}, but is ${amount}` };
  }
  return undefined;
}

function firstOf<T>(
  values: Iterable<T>,
  faultOf: (value: T) => SchemaFault | undefined,
): SchemaFault | undefined {
  for (const value of values) {
    const fault = faultOf(value);
    if (fault !== undefined) {
      return fault;
    }
  }
  return undefined;
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
