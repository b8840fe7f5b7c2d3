/** Checks without Helm that the chart's generated files are up to date, and that the chart matches the operator. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parse } from 'yaml';
import {
  ADMISSION_FILE,
  hashChartSources,
  INSTALL_FILE,
  MONITORING_FILE,
  NETWORK_POLICY_FILE,
} from '../../scripts/chart/render-install.ts';
import { renderValuesFile, renderValuesTable } from '../../scripts/chart/render-values.ts';
import { type ChartEntry, flattenValues, readValuesSchema } from '../../scripts/chart/values-schema.ts';
import { CHART, renderChart } from '../../scripts/generate-chart.ts';
import { operatorCommand } from '../../src/operator/command.ts';
import { IMAGE_NODE, IMAGE_PROGRAM } from '../../src/resources/container-paths.ts';
import { PORTS } from '../../src/resources/ports.ts';
import { LOG_LEVELS } from '../../src/runtime/log-level.ts';
import { LOW_MEMORY_ENVIRONMENT } from '../../src/runtime/low-memory-settings.ts';
import { valueAt } from '../support/real-api-server-client.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const readText = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const template = (name: string): string => readText(`${CHART}/templates/${name}`);
const SCHEMA_TEXT = readText(`${CHART}/values.schema.json`);
const SCHEMA: unknown = JSON.parse(SCHEMA_TEXT);
const schemaAt = (path: string): unknown => valueAt(SCHEMA, `properties.${path}`);

describe('the generated files', () => {
  for (const [path, text] of renderChart(ROOT)) {
    it(`${path} is up to date (if not, run \`make manifests\`)`, () => {
      assert.equal(readText(path), text);
    });
  }

  for (const file of [INSTALL_FILE, ADMISSION_FILE, MONITORING_FILE]) {
    it(`${file} was generated from the current chart (if not, run \`make manifests\`)`, () => {
      assert.equal(/sha256:([0-9a-f]{64})/.exec(readText(file))?.[1], hashChartSources(ROOT));
    });
  }

  it('have the admission policies, which require Kubernetes 1.30, in a separate file', () => {
    assert.doesNotMatch(readText(INSTALL_FILE), /^kind: ValidatingAdmission/m);
    const kinds = [...readText(ADMISSION_FILE).matchAll(/^kind: (\w+)$/gm)].map(([, kind]) => kind);
    assert.deepEqual([...new Set(kinds)], ['ValidatingAdmissionPolicy', 'ValidatingAdmissionPolicyBinding']);
  });

  it('use the package version for the chart and the image', () => {
    const { version } = JSON.parse(readText('package.json'));
    const { version: chart, appVersion } = parse(readText(`${CHART}/Chart.yaml`));
    assert.deepEqual([chart, appVersion], [version, version]);
    assert.ok(readText(INSTALL_FILE).includes(`image: quorate:${version}\n`));
  });
});

describe('the values', () => {
  it('each have a description, and the same default in the schema and in values.yaml', () => {
    const entries = readValuesSchema(SCHEMA_TEXT);
    const values: unknown = parse(readText(`${CHART}/values.yaml`));
    for (const { path, default: expected, description } of flattenValues(entries)) {
      assert.deepEqual(valueAt(values, path.join('.')), expected, path.join('.'));
      assert.match(description, /[.;:`)]$/, path.join('.'));
    }
  });

  it('match the operator’s options and memory settings', () => {
    assert.deepEqual([...Object(schemaAt('logLevel.enum'))].toSorted(), [...LOG_LEVELS].toSorted());
    assert.deepEqual(schemaAt('sidecarMode.enum'), ['auto', 'native', 'ordinary']);
    assert.deepEqual(schemaAt('env.default'), LOW_MEMORY_ENVIRONMENT);
  });
});

describe('a section of values', () => {
  const entries: readonly ChartEntry[] = [
    {
      path: ['image'],
      description: 'The image.',
      entries: [{ path: ['image', 'tag'], description: 'Which | one.', default: ['a', 'b'] }],
    },
  ];

  it('is rendered as YAML with each default below its description', () => {
    assert.match(
      renderValuesFile(entries),
      /# The image\.\nimage:\n {2}# Which \| one\.\n {2}tag:\n {4}- a\n {4}- b\n$/,
    );
  });

  it('is rendered as a table with a row for each value', () => {
    assert.match(renderValuesTable(entries), /^\| `image\.tag` \| `\["a","b"\]` \| Which \\\| one\. \|$/m);
  });

  it('is rejected if a value has no description or no default', () => {
    const schemaOf = (node: unknown): string => JSON.stringify({ properties: { size: node } });
    assert.throws(() => readValuesSchema(schemaOf({ default: 3 })), /size has no description/);
    assert.throws(() => readValuesSchema(schemaOf({ description: 'How many.' })), /size has no default/);
  });
});

describe('the Deployment', () => {
  const deployment = template('deployment.yaml');

  it('starts the operator from the image, with only flags that the operator accepts', () => {
    assert.ok(deployment.includes(`- ${IMAGE_NODE}\n`));
    assert.ok(deployment.includes(`- ${IMAGE_PROGRAM}\n            - operator\n`));
    const known = operatorCommand().options.map(({ long }) => long);
    const flags = [...deployment.matchAll(/- (--[a-z-]+)=/g)].map(([, flag]) => flag);
    assert.deepEqual(
      flags.filter((flag) => !known.includes(flag ?? '')),
      [],
    );
    assert.ok(flags.length >= 7);
  });

  it('sets only environment variables that the operator reads', () => {
    const read = operatorCommand().options.flatMap(({ envVar }) => envVar ?? []);
    const set = [...deployment.matchAll(/- name: ([A-Z_]+)$/gm)].map(([, name]) => name);
    assert.deepEqual(
      set.filter((name) => !read.includes(name ?? '')),
      [],
    );
  });
});

describe('the templates', () => {
  it('grant access to the Lease that the operator uses', () => {
    const name = /--lease-name=(.+)$/m.exec(template('deployment.yaml'))?.[1];
    assert.ok(name !== undefined && template('lease-role.yaml').includes(`resourceNames: [${name}]`));
  });

  it('pass the operator the names of its Secrets ClusterRole and its ServiceAccount', () => {
    const role = /--secrets-role=(.+)-secrets$/m.exec(template('deployment.yaml'))?.[1];
    assert.ok(role !== undefined);
    assert.ok(
      template('secrets-role.yaml').includes(
        `printf "%s-secrets" (${role.replaceAll(/^\{\{ | \}\}$/g, '')})`,
      ),
    );
    assert.match(
      template('deployment.yaml'),
      /POD_SERVICE_ACCOUNT\n[^-]+fieldPath: spec\.serviceAccountName/,
    );
  });

  it('allow egress from the operator to the agents', () => {
    assert.ok(readFileSync(NETWORK_POLICY_FILE, 'utf8').includes(`- port: ${PORTS.agent}\n`));
  });

  it('set the operator Pod labels that the clusters’ NetworkPolicies select', () => {
    const labels = /OPERATOR_LABELS = \{([^}]+)\}/.exec(readText('src/operator/main.ts'))?.[1] ?? '';
    const expected = [...labels.matchAll(/'([^']+)': '([^']+)'/g)].map(
      ([, name, value]) => `${name}: ${value}`,
    );
    assert.ok(expected.length > 0);
    for (const label of expected) {
      assert.ok(template('_helpers.tpl').includes(label), label);
    }
  });

  it('scrape the agents on their metrics port', () => {
    const monitor = template('pod-monitor.yaml');
    assert.ok(monitor.includes(`regex: (.+):${PORTS.metrics}\n`));
    assert.ok(monitor.includes(`replacement: $1:${PORTS.agentMetrics}\n`));
  });
});
