/**
 * Classifies every value of the etcd chart, and every value of the Bitnami chart in its versions 6 to 12. A value that
 * both charts honor has the same name and meaning. This table generates the defaults, the schema and the reference.
 */

import type { ChartEntry } from '../../chart/values-schema.ts';
import { BACKUP_VALUES } from './backup.ts';
import { CLUSTER_VALUES } from './cluster.ts';
import { NETWORK_VALUES } from './network.ts';
import { NAME_VALUES, POD_VALUES } from './pods.ts';
import type { Row, Section } from './rows.ts';
import { section } from './rows.ts';
import { SECURITY_VALUES } from './security.ts';

export const VALUES_TABLE: Section = section('The values of the etcd chart.', {
  ...CLUSTER_VALUES,
  ...SECURITY_VALUES,
  ...BACKUP_VALUES,
  ...NETWORK_VALUES,
  ...NAME_VALUES,
  ...POD_VALUES,
});

type Leaf = Exclude<Row, Section> & { readonly path: string };

/** Returns the rows that are not sections, with their full names. */
export function listValues({ rows }: Section = VALUES_TABLE, prefix = ''): readonly Leaf[] {
  return Object.entries(rows).flatMap(([name, row]) =>
    row.kind === 'section' ? listValues(row, `${prefix}${name}.`) : [{ ...row, path: prefix + name }],
  );
}

/** Returns the rows that have a default, for `values.yaml`. */
export function listDefaults({ rows }: Section, parent: readonly string[] = []): readonly ChartEntry[] {
  return Object.entries(rows).flatMap(([name, row]): readonly ChartEntry[] => {
    const common = { path: [...parent, name], description: describeRow(row) };
    if (row.kind !== 'section') {
      return row.default === undefined ? [] : [{ ...common, default: row.default }];
    }
    const entries = listDefaults(row, common.path);
    return entries.length === 0 ? [] : [{ ...common, entries }];
  });
}

/**
 * Returns a JSON schema for editors. It rejects nothing: Helm would stop at a schema error, which cannot name a
 * replacement, before the templates report the other refusals.
 */
export function buildSchema(row: Row): object {
  const description = describeRow(row);
  if (row.kind === 'section') {
    const properties = Object.entries(row.rows).map(([name, inner]) => [name, buildSchema(inner)]);
    return { description, properties: Object.fromEntries(properties) };
  }
  return { description, default: row.default, examples: row.kind === 'honored' ? row.choices : undefined };
}

function describeRow({ kind, description }: Row): string {
  return `${{ section: '', honored: '', ignored: 'Has no effect. ', refused: 'Not supported. ' }[kind]}${description}`;
}
