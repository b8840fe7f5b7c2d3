/**
 * Reads what users can write against from a source tree. It uses only files that every release has, so it reads an
 * earlier release too. Tests keep the tables of the reference pages equal to the names in the source.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { ANY, type Facts, type Interface } from './compare-interfaces.ts';

type Entry = readonly [name: string, facts: Facts];

/** A JSON schema, or a row of the etcd chart's table of values. */
type Node = Record<string, unknown> & {
  readonly properties?: Record<string, Node>;
  readonly rows?: Record<string, Node>;
  readonly items?: Node;
  readonly additionalProperties?: Node | boolean;
  readonly required?: readonly string[];
  readonly 'x-kubernetes-validations'?: readonly { readonly rule: string; readonly message?: string }[];
};

type Crd = {
  readonly scope: string;
  readonly names: Readonly<Record<string, string | readonly string[]>>;
  readonly versions: readonly {
    readonly name: string;
    readonly served: boolean;
    readonly subresources?: object;
    readonly schema: { readonly openAPIV3Schema: Node };
  }[];
};

export function readInterface(root: string): Interface {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const crds = globSync('manifests/crd/*_*.yaml', { cwd: root }).map((path) => parse(read(path)).spec);
  const values = ['etcd-operator', 'etcd'].flatMap((chart) =>
    fieldsOf(`chart ${chart}: values`, JSON.parse(read(`manifests/charts/${chart}/values.schema.json`))),
  );
  const table = 'manifests/charts/etcd/files/values-table.yaml';
  const rows = new Map(existsSync(join(root, table)) ? rowsOf('chart etcd: values', parse(read(table))) : []);
  return new Map([
    ...crds.flatMap(versionsOf),
    // The templates of the etcd chart check the items of lists and maps.
    ...values
      .filter(([name]) => !(name.startsWith('chart etcd:') && /\[\]|\*/.test(name)))
      .map(([name, facts]): Entry => [name, { ...facts, ...rows.get(name) }]),
    ...['metrics', 'status', 'errors', 'configuration'].flatMap((page) =>
      namesOf(page, read(`docs/reference/${page}.md`)),
    ),
    ...commandsOf(root),
  ]);
}

function versionsOf({ scope, names: { kind, ...names }, versions }: Crd): Entry[] {
  return versions.flatMap(({ name, served, subresources = {}, schema }): Entry[] => [
    [
      `${kind}/${name} access`,
      { keys: [scope, served, ...Object.values(names).flat(), ...Object.keys(subresources)] },
    ],
    // A new default changes existing objects too.
    ...fieldsOf(`${kind}/${name}`, schema.openAPIV3Schema).map(
      ([path, facts]): Entry => [path, { default: null, ...facts }],
    ),
  ]);
}

function fieldsOf(path: string, node: Node, isRequired = false): Entry[] {
  const { properties = {}, items, additionalProperties: others, required = [], ...keywords } = node;
  const rules = node['x-kubernetes-validations']?.map(({ rule, message }) => [message ?? rule, rule]);
  const facts = {
    ...keywords,
    isRequired,
    isClosed: others === false,
    rules: Object.fromEntries(rules ?? []),
  };
  return [
    [path, facts],
    ...Object.entries(properties).flatMap(([name, field]) =>
      fieldsOf(`${path}.${name}`, field, required.includes(name)),
    ),
    ...(items === undefined ? [] : fieldsOf(`${path}[]`, items)),
    ...(typeof others === 'object' ? fieldsOf(`${path}.*`, others) : []),
  ];
}

/** The templates of the etcd chart enforce these rules, because a schema would also apply to a disabled dependency. */
function rowsOf(path: string, row: Node): Entry[] {
  const { rows = {}, kind, type, usual = [], choices, format, keys, otherKeys } = row;
  const facts = {
    isIgnored: kind === 'ignored',
    onlyValues: kind === 'refused' ? usual : undefined,
    valueType: type ?? ANY,
    isClosed: otherKeys === 'refuse',
    // The empty string selects the default.
    enum: Array.isArray(choices) ? ['', ...choices] : undefined,
    pattern: Array.isArray(format) ? format[0] : undefined,
    onlyKeys: keys ?? ANY,
  };
  return [[path, facts], ...Object.entries(rows).flatMap(([name, each]) => rowsOf(`${path}.${name}`, each))];
}

/** Returns the metrics, reasons, codes, variables, annotations and routes in the first column of the tables. */
function namesOf(page: string, text: string): Entry[] {
  return [...text.matchAll(/^\| `([^`{]+)(?:\{([^}`]*)\})?`/gm)].map(([, name, labels]) => [
    `${page}: ${name}`,
    { keys: labels?.split(/, ?/) },
  ]);
}

/** `quorate` includes the commands of the plugin, the agent and the operator, and loads only commander at startup. */
function commandsOf(root: string): Entry[] {
  const printer = join(import.meta.dirname, 'print-commands.ts');
  const earlier = join(root, 'src/playground/main.ts');
  const program = existsSync(earlier) ? earlier : join(root, 'scripts/playground-main.ts');
  return JSON.parse(execFileSync(process.execPath, ['--import', printer, program], { encoding: 'utf8' }));
}
