/** Every test file runs in the gate or in a shard, with reproducible input. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parse } from 'yaml';
import { filesOfStep, type TestStep } from '../../scripts/test-groups/test-group.ts';
import { allTestFiles } from '../../scripts/test-suites.ts';
import { TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import { GATE, SHARDS } from '../test-groups.ts';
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

  it('has its shards in the nightly workflow, except those that kind cannot run', () => {
    const { jobs } = parse(readText('.github/workflows/nightly.yaml'));
    const nightly = [
      ...jobs.local.strategy.matrix.shard,
      ...jobs.kind.strategy.matrix.shard,
      'release',
      'minio',
    ];
    const notOnKind = [
      'on-call',
      'on-call-operator',
      'e2e-applications',
      'e2e-bitnami',
      'e2e-platform',
      'e2e-overlaps',
      'e2e-chart-overlaps',
      'kubernetes-1.29',
      'e2e-site-loss',
      'rbac',
    ];
    assert.deepEqual([...nightly, ...notOnKind].toSorted(), SHARDS.map(({ name }) => name).toSorted());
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
