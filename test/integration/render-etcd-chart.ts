/** Renders the etcd chart, or a parent of it, with the real Helm. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { ETCD_CHART } from '../../scripts/generate-etcd-chart.ts';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../scripts/tools/go-tools.ts';
import { parseChartConfig } from '../../src/chart/config.ts';

const helm = await ensureGoTool(HELM);

export const CHART_DIRECTORY = join(import.meta.dirname, '..', '..', ETCD_CHART);

export function render(values: object, chart = CHART_DIRECTORY) {
  const args = ['template', 'shop', chart, '--namespace=team', '--values=-'];
  const text = execFileSync(helm, args, { input: JSON.stringify(values), encoding: 'utf8', stdio: 'pipe' });
  const objects = parseAllDocuments(text).flatMap((document) => document.toJSON() ?? []);
  const all = (kind: string) => objects.filter((object) => object.kind === kind);
  const [set] = all('StatefulSet');
  const pod = set.spec.template.spec;
  const variable = (name: string) =>
    pod.initContainers.at(-1).env.find((each: { name: string }) => each.name === name)?.value;
  return {
    objects,
    all,
    find: (kind: string, name: string) => all(kind).find(({ metadata }) => metadata.name === name),
    set,
    pod,
    etcd: pod.containers[0],
    variable,
    version: variable('QUORATE_ETCD_VERSION'),
    options: JSON.parse(variable('QUORATE_ETCD_OPTIONS')),
    config: parseChartConfig(
      all('Job')[0].spec.template.spec.containers[0].env.find(
        ({ name }: { name: string }) => name === 'QUORATE_CHART',
      ).value,
    ),
    notes: String(set.metadata.annotations['etcd.etcd.io/values-notes'] ?? ''),
  };
}

/** Returns the refusals of the chart, which are none if it renders. Throws if a template crashes. */
export function findRefusals(values: object): readonly string[] {
  try {
    render(values);
    return [];
  } catch (error) {
    const [, list] = /cannot honor these values:\n- (.*?)\n\n/s.exec(Object(error).stderr) ?? [];
    if (list === undefined) {
      throw error;
    }
    return list.split('\n- ');
  }
}
