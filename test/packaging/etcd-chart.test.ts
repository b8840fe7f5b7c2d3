import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { parse } from 'yaml';
import { ETCD_CHART, renderEtcdChart } from '../../scripts/generate-etcd-chart.ts';

const read = (path: string): string => readFileSync(join(import.meta.dirname, '..', '..', path), 'utf8');

it('the generated files of the etcd chart are up to date; run `make manifests`', () => {
  for (const [path, text] of renderEtcdChart()) {
    assert.equal(read(path), text, path);
  }
});

it('the etcd chart has the version of the package', () => {
  const { version } = JSON.parse(read('package.json'));
  assert.partialDeepStrictEqual(parse(read(`${ETCD_CHART}/Chart.yaml`)), { version, appVersion: version });
});
