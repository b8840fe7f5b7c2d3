/** Every test file runs in the gate or in a shard, with reproducible input. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parse } from 'yaml';
import { filesOfStep, type TestStep } from '../../scripts/test-groups/test-group.ts';
import { allTestFiles } from '../../scripts/test-suites.ts';
import { TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import { GATE, groupsNamed, SHARDS } from '../test-groups.ts';
import { readSources, readText } from './source-files.ts';

const STEPS = [...GATE, ...SHARDS].flatMap(({ steps }) => steps).filter((step) => 'suite' in step);
const SOURCES = new Map(readSources('test').map((file) => [file.path, file]));

/** Returns the `files` that no matching step runs in full. A step with `titles` runs only a part of each file. */
function missingFrom(files: readonly string[], matches: (step: TestStep) => boolean): readonly string[] {
  const listed = STEPS.filter((step) => step.titles === undefined && matches(step)).flatMap(filesOfStep);
  return files.filter((file) => !listed.includes(file));
}

function importsTransitively(path: string, target: string, seen = new Set<string>()): boolean {
  seen.add(path);
  return (SOURCES.get(path)?.imports ?? []).some(
    ({ file }) =>
      file === target || (file !== undefined && !seen.has(file) && importsTransitively(file, target, seen)),
  );
}

describe('test/test-groups.ts', () => {
  it('runs every test file in full', () => {
    assert.deepEqual(
      missingFrom(allTestFiles(), () => true),
      [],
    );
  });

  it('names only files that exist', () => {
    const files = allTestFiles();
    const named = STEPS.flatMap((step) => [
      ...filesOfStep(step),
      ...filesOfStep({ suite: step.suite, files: step.except ?? [] }),
    ]);
    assert.deepEqual(
      named.filter((file) => !files.includes(file)),
      [],
    );
  });

  for (const minor of TESTED_ETCD_VERSIONS.map((version) => version.replace(/\.\d+$/, ''))) {
    it(`runs every file that depends on the etcd version with etcd ${minor}`, () => {
      const files = allTestFiles().filter((file) =>
        importsTransitively(file, 'test/support/tried-etcd-versions.ts'),
      );
      assert.ok(files.length > 0);
      assert.deepEqual(
        missingFrom(files, ({ env }) => (env?.['QUORATE_TEST_ETCD'] ?? minor) === minor),
        [],
      );
    });
  }

  it('has its shards in docs/contributing/testing.md', () => {
    const text = readText('docs/contributing/testing.md');
    assert.deepEqual(
      SHARDS.map(({ name }) => name).filter((name) => !text.includes(`\`${name}\``)),
      [],
    );
  });

  it('has its shards in the nightly workflow, which has the history and cannot skip a test', () => {
    const { strategy, steps } = parse(readText('.github/workflows/nightly.yaml')).jobs.shard;
    assert.deepEqual(
      [...strategy.matrix.shard, 'rbac'],
      SHARDS.map(({ name }) => name),
    );
    assert.equal(steps[0].with['fetch-depth'], 0);
    assert.ok(steps.some(({ run = '' }) => run.includes('make qualify')));
  });

  it('accepts the names of former shards', () => {
    const names = `etcd-3.5 etcd-3.7 slow minio random restore-simulation migration-simulation chart-simulation
      kubernetes-newest kubernetes-1.29 e2e-data e2e-restores e2e-restore-kills e2e-migration-kills e2e-migration-faults
      e2e-imports e2e-configuration e2e-chart-faults e2e-chart-helm-3 e2e-chart-faults-helm-3 e2e-chart-gitops e2e-bitnami
      e2e-applications e2e-site-loss e2e-damage e2e-loads e2e-overlaps e2e-outages e2e-maintenance e2e-plain on-call-operator
      e2e-histories e2e-renewed-ca e2e-chart-overlaps e2e-incidents`;
    assert.deepEqual(
      names.split(/\s+/).filter((name) => groupsNamed(name).length === 0),
      [],
    );
  });
});

describe('generated test input', () => {
  it('comes from fast-check only through the module that fixes its seed', () => {
    const importers = [...SOURCES.values()].filter(({ imports }) =>
      imports.some(({ from }) => from === 'fast-check'),
    );
    assert.deepEqual(
      importers.map(({ path }) => path),
      ['test/support/fast-check.ts'],
    );
  });

  it('is unseeded only for addresses, which must differ between concurrent runs', () => {
    const unseeded = [...SOURCES.values()].filter(({ code }) => /Math\.random\b/.test(code));
    assert.deepEqual(
      unseeded.map(({ path }) => path),
      ['test/support/fake-pod-addresses.ts', 'test/support/loopback-address.ts'],
    );
  });
});
