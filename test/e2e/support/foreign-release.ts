import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Layout, objectsOf, ROOT_PASSWORD } from './foreign-etcd.ts';
import { bitnamiSecretsOf } from './foreign-secrets.ts';
import type { Testbed } from './testbed.ts';

/** Writes a chart that has the objects of the Bitnami chart, with etcd's own image, and returns its path. */
export function writeForeignChart({ folder, space }: Testbed, layout: Layout): string {
  const secrets = Object.entries(bitnamiSecretsOf(layout.name, ROOT_PASSWORD)).map(([name, stringData]) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name },
    stringData,
  }));
  const chart = join(folder, 'old');
  const pods = Array.from({ length: layout.size }, (_, ordinal) => `${layout.name}-${ordinal}`);
  mkdirSync(join(chart, 'templates'), { recursive: true });
  writeFileSync(
    join(chart, 'Chart.yaml'),
    JSON.stringify({ apiVersion: 'v2', name: 'parent', version: '0.1.0' }),
  );
  writeFileSync(
    join(chart, 'templates', 'all.yaml'),
    [...secrets, ...objectsOf(layout, space.namespace, pods)]
      .map((each) => JSON.stringify(each))
      .join('\n---\n'),
  );
  return chart;
}
