import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  DEFAULT_ETCD_VERSION,
  formatEtcdVersion,
  TESTED_ETCD_VERSIONS,
} from '../../../src/model/etcd-version.ts';
import { etcdVersionsOf } from '../../../src/playground/commands/etcd-version-arguments.ts';

function namesOf(args: readonly string[]): readonly string[] {
  const versions = etcdVersionsOf(args);
  assert.ok(!('invalid' in versions));
  return versions.map(formatEtcdVersion);
}

test('selects the default version if there are no arguments', () => {
  assert.deepEqual(namesOf([]), [DEFAULT_ETCD_VERSION]);
});

test('expands "all" to the tested versions', () => {
  assert.deepEqual(namesOf(['all']), TESTED_ETCD_VERSIONS);
});

test('preserves the order and removes duplicates', () => {
  assert.deepEqual(namesOf(['v3.7.3', '3.5.1', 'all']), ['3.7.3', '3.5.1', '3.5.35', '3.6.16']);
});

for (const text of ['3.4.23', '3.8.0', '4.0.0', '3.6', 'latest', '']) {
  test(`rejects "${text}" and lists the valid values`, () => {
    const versions = etcdVersionsOf(['3.6.16', text]);
    assert.ok('invalid' in versions);
    assert.ok(versions.invalid.startsWith(`"${text}" `), versions.invalid);
    assert.match(versions.invalid, /3\.5\.x, 3\.6\.x, 3\.7\.x.*3\.6\.16.*"all"/);
  });
}
