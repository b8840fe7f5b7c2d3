/** Reads `values.schema.json`, the single source of the chart's values, their defaults and their documentation. */
import * as v from 'valibot';

/** A value that a user can set. */
export type ChartValue = {
  /** The path of the value, such as `['image', 'tag']`. */
  readonly path: readonly string[];
  readonly description: string;
  readonly default: unknown;
};

/** A group of values, such as `image`. */
type ChartSection = {
  readonly path: readonly string[];
  readonly description: string;
  readonly entries: readonly ChartEntry[];
};

export type ChartEntry = ChartValue | ChartSection;

type SchemaNode = {
  readonly description?: string | undefined;
  readonly default?: unknown;
  readonly properties?: Readonly<Record<string, SchemaNode>> | undefined;
};

const nodeSchema: v.GenericSchema<SchemaNode> = v.object({
  description: v.optional(v.string()),
  default: v.optional(v.unknown()),
  properties: v.optional(
    v.record(
      v.string(),
      v.lazy(() => nodeSchema),
    ),
  ),
});

/** Helm 3 and 4 can pass this value to any chart. This chart does not use it. */
const HELM_GLOBAL = 'global';

/**
 * Returns all values and sections in the order of the schema.
 * @throws Error if a value has no description or no default
 */
export function readValuesSchema(text: string): readonly ChartEntry[] {
  const { properties = {} } = v.parse(v.pipe(v.string(), v.parseJson(), nodeSchema), text);
  return Object.entries(properties)
    .filter(([name]) => name !== HELM_GLOBAL)
    .map(([name, node]) => parseEntry([name], node));
}

/** Returns the values of all sections as a flat list. */
export function flattenValues(entries: readonly ChartEntry[]): readonly ChartValue[] {
  return entries.flatMap((entry) => ('entries' in entry ? flattenValues(entry.entries) : [entry]));
}

function parseEntry(path: readonly string[], node: SchemaNode): ChartEntry {
  const { description, properties } = node;
  if (description === undefined) {
    throw new Error(`values.schema.json: ${path.join('.')} has no description`);
  }
  if (properties !== undefined) {
    const entries = Object.entries(properties).map(([name, inner]) => parseEntry([...path, name], inner));
    return { path, description, entries };
  }
  if (node.default === undefined) {
    throw new Error(`values.schema.json: ${path.join('.')} has no default`);
  }
  return { path, description, default: node.default };
}
