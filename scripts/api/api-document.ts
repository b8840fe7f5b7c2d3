/** Renders `docs/reference/api.md`, the API reference, which lists every field with its type, default and description. */
import { type DocComment, tagOf } from './doc-comment.ts';
import type { Kind, KindRule } from './kind.ts';
import type { Field, Shape, Types } from './read-types.ts';
import { fieldsOf, isRequired, type Schema, schemaOf } from './schema.ts';

const INTRODUCTION = `<!-- Generated from src/api by \`make manifests\`; do not edit. -->

# API

Group \`etcd.etcd.io\`, version \`v1alpha1\`. All kinds are namespaced, and can refer only to objects in the same namespace.
The API server drops unknown fields, but \`kubectl apply\` and \`kubectl create\` ask it to reject them.
For TypeScript, \`make build\` builds the types: \`import type { EtcdCluster } from 'quorate/api'\`.

The API server writes a default that is shown as \`code\` into the object. A default that is described in words is what the
operator uses when the field is absent.

The API server enforces the validation rules on Kubernetes 1.25 or newer. An older API server accepts invalid objects, and
the operator reports the error in their status. Rules marked with * cannot be expressed in a schema. They are enforced by
the chart's ValidatingAdmissionPolicy (Kubernetes 1.30 or newer), and by the webhook if it is enabled
(see [Admission control](../install/installation.md#admission-control)).
`;

/** Renders the complete API reference. */
export function renderApiDocument(types: Types, kinds: readonly Kind[]): string {
  return [INTRODUCTION, ...kinds.map((kind) => kindSection(types, kind, kinds))].join('\n');
}

function kindSection(types: Types, kind: Kind, kinds: readonly Kind[]): string {
  const columns = kind.columns.map(({ name, isWide }) => (isWide ? `${name} (wide)` : name)).join(' · ');
  return [
    `## ${kind.name}\n`,
    `${kind.description}\n`,
    `\`kubectl get ${kind.shortName}\`: ${columns}\n`,
    `### ${kind.name}.spec\n`,
    ...specTable(rowsBelow(types, `${kind.name}Spec`, kinds)),
    `### ${kind.name}.status\n`,
    ...statusTable(rowsBelow(types, `${kind.name}Status`, kinds)),
    `### ${kind.name} validation rules\n`,
    ...ruleTable(kind),
  ].join('\n');
}

type Row = {
  readonly path: string;
  readonly type: string;
  readonly defaultText: string;
  readonly description: string;
};

function specTable(rows: readonly Row[]): readonly string[] {
  return [
    '| Field | Type | Default | Description |',
    '|---|---|---|---|',
    ...rows.map((row) => lineOf(`\`${row.path}\``, row.type, row.defaultText, row.description)),
    '',
  ];
}

function statusTable(rows: readonly Row[]): readonly string[] {
  return [
    '| Field | Type | Description |',
    '|---|---|---|',
    ...rows.map((row) => lineOf(`\`${row.path}\``, row.type, row.description)),
    '',
  ];
}

function lineOf(...cells: readonly string[]): string {
  return `| ${cells.map((text) => text.replaceAll('|', '\\|')).join(' | ')} |`;
}

function rowsBelow(types: Types, typeName: string, kinds: readonly Kind[]): readonly Row[] {
  const otherSpecs = new Set(kinds.map(({ name }) => `${name}Spec`).filter((name) => name !== typeName));
  return rowsOf(types, fieldsOf(types, typeName), '', otherSpecs);
}

/** Returns a row for each field, followed by rows for its nested fields. The spec of another kind is linked instead. */
function rowsOf(
  types: Types,
  fields: readonly Field[],
  prefix: string,
  otherSpecs: ReadonlySet<string>,
): readonly Row[] {
  return fields.flatMap((field) => {
    const path = `${prefix}${field.name}`;
    const inner = innerInterface(types, field.shape);
    const texts = { path, defaultText: defaultText(field), description: description(types, field) };
    if (inner !== undefined && otherSpecs.has(inner)) {
      return [{ ...texts, type: linkTo(inner) }];
    }
    const below = inner === undefined ? [] : fieldsOf(types, inner);
    return [
      { ...texts, type: typeText(schemaOf(types, field.shape, field.doc)) },
      ...rowsOf(types, below, `${path}${suffixOf(field.shape)}.`, otherSpecs),
    ];
  });
}

/** Returns a link to the heading of another kind's spec. */
function linkTo(specName: string): string {
  const kind = specName.replace(/Spec$/, '');
  return `same as [${kind}.spec](#${kind.toLowerCase()}spec)`;
}

function innerInterface(types: Types, shape: Shape): string | undefined {
  switch (shape.kind) {
    case 'named':
      return innerOfNamed(types, shape.name);
    case 'list':
      return innerInterface(types, shape.items);
    case 'map':
      return innerInterface(types, shape.values);
    default:
      return undefined;
  }
}

function innerOfNamed(types: Types, name: string): string | undefined {
  const type = types.get(name);
  return type?.kind === 'alias' ? innerInterface(types, type.shape) : name;
}

function suffixOf(shape: Shape): string {
  return shape.kind === 'list' ? '[]' : shape.kind === 'map' ? '.*' : '';
}

function typeText(schema: Schema): string {
  if (schema['x-kubernetes-int-or-string'] === true) {
    return 'quantity';
  }
  if (schema['x-kubernetes-preserve-unknown-fields'] === true) {
    return 'Kubernetes object';
  }
  if (schema.items !== undefined) {
    return `list of ${typeText(schema.items)}`;
  }
  if (schema.additionalProperties !== undefined) {
    return `map of ${typeText(schema.additionalProperties)}`;
  }
  if (schema.enum !== undefined) {
    return schema.enum.map((value) => `\`${value}\``).join(', ');
  }
  return `${schema.format === 'date-time' ? 'time' : schema.type}${rangeText(schema)}`;
}

function rangeText({ minimum, maximum }: Schema): string {
  if (minimum === undefined && maximum === undefined) {
    return '';
  }
  return maximum === undefined ? ` (minimum ${minimum})` : ` ${minimum}–${maximum}`;
}

function defaultText(field: Field): string {
  const schemaDefault = tagOf(field.doc, 'default');
  const assumed = tagOf(field.doc, 'assumed');
  return schemaDefault === undefined
    ? (assumed ?? (isRequired(field) ? 'required' : ''))
    : `\`${schemaDefault}\``;
}

function description(types: Types, field: Field): string {
  return field.doc.text === '' ? docOf(types, field.shape).text : field.doc.text;
}

function docOf(types: Types, shape: Shape): DocComment {
  const doc = shape.kind === 'named' ? types.get(shape.name)?.doc : undefined;
  return doc ?? { text: '', tags: [] };
}

function ruleTable({ rules, transitions, requests }: Kind): readonly string[] {
  const own = rules.filter(({ field }) => !field.startsWith('spec.clusterTemplate'));
  const hasTemplate = own.length < rules.length;
  return [
    '| Rule | Field | Message |',
    '|---|---|---|',
    ...[...own, ...transitions].map((rule) => ruleRow(rule, rule.cel === undefined)),
    ...requests.map((rule) => ruleRow(rule, true)),
    '',
    ...(hasTemplate
      ? ['The validation rules for the spec of an EtcdCluster also apply to `clusterTemplate`.\n']
      : []),
  ];
}

function ruleRow({ name, field, message }: Omit<KindRule, 'cel'>, needsPolicy: boolean): string {
  return lineOf(needsPolicy ? `${name} *` : name, `\`${field}\``, message);
}
