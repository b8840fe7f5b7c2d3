/** Compares the templates that the chart's simulator fakes with what Helm renders. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { it } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { ETCD_CHART } from '../../scripts/generate-etcd-chart.ts';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../scripts/tools/go-tools.ts';
import { CHART_CONFIG_VARIABLE, parseChartConfig } from '../../src/chart/config.ts';
import { readChartAnnotation } from '../../src/resources/chart-annotation.ts';
import { readStatefulSet } from '../../src/resources/read/parse-kubernetes-objects.ts';
import { DEFAULT_VALUES, OWN_TLS, render, VAULT, type Values } from '../simulation/chart/render-values.ts';
import type { Json } from '../simulation/operator/object-store.ts';

const helm = await ensureGoTool(HELM);
const RESTORE = { name: 'a', path: '', time: '', history: '', survivor: 'Newest', notAfter: '' };
const CHANGES: readonly Partial<Values>[] = [
  {},
  { size: 1 },
  { version: '3.5.35' },
  { cpu: 2 },
  { hasOwnTls: true },
  ...([{ auth: 'generated' }, { auth: 'existingSecret' }] as const),
  { auth: { rootPassword: 'a' } },
  { auth: { rootPassword: 'b' } },
  { restore: RESTORE },
  { restore: { ...RESTORE, name: 'b' } },
];

/** Returns the hook, and the objects of the kinds that the fake has. */
function renderWithHelm({ size, version, cpu, auth, hasOwnTls, restore }: Values): Json[] {
  const source = typeof auth === 'string' ? { existingSecret: auth === 'existingSecret' ? VAULT : '' } : auth;
  const values = {
    fullnameOverride: 'sim',
    replicaCount: size,
    version,
    resources: { requests: { cpu } },
    auth: { rbac: { create: auth !== 'none', ...source } },
    tls: { enabled: hasOwnTls, existingSecret: hasOwnTls ? OWN_TLS : '' },
    restore: restore ?? {},
  };
  const args = ['template', 'sim', join(import.meta.dirname, '..', '..', ETCD_CHART), '-n=sim', '--values=-'];
  return parseAllDocuments(execFileSync(helm, args, { input: JSON.stringify(values), encoding: 'utf8' }))
    .flatMap((document) => document.toJSON() ?? [])
    .filter(({ kind, metadata }) =>
      kind === 'Secret' ? !metadata.annotations?.['helm.sh/hook'] : /^(Job|StatefulSet)$/.test(kind),
    );
}

const NOT_SIMULATED = { flags: {}, options: {}, immutableFields: {}, networkPolicy: {}, podTemplate: {} };

/** Returns what the Jobs and agents read from an object, as far as the simulator has it. */
function factsOf({ kind, metadata, spec, data }: Json): Json {
  const common = { kind, name: metadata.name };
  if (kind === 'Secret') {
    return { ...common, data };
  }
  if (kind === 'Job') {
    const { env = [] } = spec.template?.spec.containers[0] ?? {};
    const config =
      spec.config ?? parseChartConfig(env.find(({ name }: Json) => name === CHART_CONFIG_VARIABLE).value);
    const hasPassword =
      spec.environment?.QUORATE_ROOT_PASSWORD !== undefined ||
      env.some(({ name }: Json) => name === 'QUORATE_ROOT_PASSWORD');
    const cluster = metadata.labels['etcd.etcd.io/cluster'];
    return { ...common, ...config, job: metadata.name, cluster, hasPassword, ...NOT_SIMULATED };
  }
  const { replicas, tls, templateVersion } =
    readStatefulSet({ metadata: { ...metadata, uid: '' }, spec }) ?? {};
  const { updateStrategy } = spec;
  return {
    ...common,
    ...readChartAnnotation({ metadata }),
    replicas,
    tls,
    templateVersion,
    updateStrategy,
    flags: {},
  };
}

/** Numbers the digests and the names of setup Jobs, so that it only matters which of them are equal. */
function normalize(releases: readonly (readonly Json[])[]): unknown {
  const numbers = new Map<string, number>();
  const facts = releases.map((objects) =>
    objects.map(factsOf).toSorted((a, b) => `${a.kind}${a.job}`.localeCompare(`${b.kind}${b.job}`)),
  );
  for (const each of facts
    .flat()
    .flatMap(({ templateDigest, claimDigest, setupJob }) => [templateDigest, claimDigest, setupJob])) {
    numbers.set(each, numbers.get(each) ?? numbers.size);
  }
  return JSON.parse(JSON.stringify(facts), (_key, value) => numbers.get(value) ?? value);
}

it("gives the simulator's Jobs and agents the same input as the real chart", () => {
  const all = CHANGES.map((change) => ({ ...DEFAULT_VALUES, ...change }));
  const fakes = all.map((values) => render(values, 1)).map(({ hook, objects }) => [hook, ...objects]);
  assert.deepEqual(normalize(fakes), normalize(all.map(renderWithHelm)));
});
