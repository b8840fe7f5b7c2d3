/** Whatever users wrote against the last release must keep working. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { ACCEPTED_CHANGES } from '../../scripts/compatibility/accepted-changes.ts';
import { CHANGES_SINCE_FIRST_CHART } from '../../scripts/compatibility/changes-since-d8f18d8e.ts';
import { type Facts, findBreakingChanges } from '../../scripts/compatibility/compare-interfaces.ts';
import { readInterface } from '../../scripts/compatibility/read-interface.ts';
import {
  CHART_FORMAT_1_COMMIT,
  LAST_RELEASE_COMMIT,
  whyNotBuilt,
} from '../../scripts/tools/ensure-earlier-release.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const CURRENT = readInterface(ROOT);

function interfaceAt(commit: string) {
  assert.equal(whyNotBuilt(commit), undefined);
  using release = mkdtempDisposableSync(join(tmpdir(), 'quorate-release-'));
  const archive = join(release.path, 'source.tar');
  execFileSync('git', ['-C', ROOT, 'archive', `--output=${archive}`, commit]);
  execFileSync('tar', ['-xf', archive, '-C', release.path]);
  symlinkSync(join(ROOT, 'node_modules'), join(release.path, 'node_modules'));
  return readInterface(release.path);
}

// The earlier baseline also accepts the later changes.
for (const [commit, own, later] of [
  [LAST_RELEASE_COMMIT, ACCEPTED_CHANGES, []],
  [CHART_FORMAT_1_COMMIT, CHANGES_SINCE_FIRST_CHART, ACCEPTED_CHANGES],
] as const) {
  it(`nothing was removed or tightened since ${commit}, unless it is listed with its reason`, () => {
    const found = findBreakingChanges(interfaceAt(commit), CURRENT);
    const listed = own.flatMap(({ changes }) => changes);
    const accepted = [...listed, ...later.flatMap(({ changes }) => changes)];
    assert.deepEqual(
      {
        'undo these, or list them in scripts/compatibility': found.filter((each) => !accepted.includes(each)),
        'remove these from that list': listed.filter((each) => !found.includes(each)),
      },
      { 'undo these, or list them in scripts/compatibility': [], 'remove these from that list': [] },
    );
  });
}

const SIZE = 'EtcdCluster/v1alpha1.spec.size';

/** Returns what the check finds after one change to the current interface. */
function findAfter(name: string, change?: Facts): readonly string[] {
  const changed = new Map(CURRENT).set(name, { ...CURRENT.get(name), ...change });
  if (change === undefined) {
    changed.delete(name);
  }
  return findBreakingChanges(CURRENT, changed);
}

it('finds the removal of each kind of name', () => {
  for (const name of [
    SIZE,
    'chart etcd-operator: values.replicas',
    'chart etcd: values.backup.schedule',
    'quorate operator --workers',
    'quorate ctl restore --from-file',
    'quorate up',
    'metrics: quorate_operator_leading',
    'status: FormationUnknown',
    'errors: HISTORY_AMBIGUOUS',
    'configuration: QUORATE_POD_NAME',
  ]) {
    assert.deepEqual(findAfter(name), [`${name} was removed`]);
  }
});

it('finds tighter rules, and accepts looser ones', () => {
  for (const [name, change] of [
    [SIZE, { maximum: 7 }],
    [SIZE, { minimum: 1 }],
    [SIZE, { type: 'string' }],
    [SIZE, { enum: [3] }],
    [SIZE, { default: 5 }],
    [SIZE, { isRequired: true }],
    [SIZE, { rules: { 'must be small': 'self < 5' } }],
    ['EtcdCluster/v1alpha1.spec.version', { pattern: '^3$' }],
    ['EtcdCluster/v1alpha1.spec.added', { isRequired: true }],
    ['EtcdCluster/v1alpha1.spec.etcd', { default: {} }],
    ['EtcdCluster/v1alpha1 access', { keys: ['Namespaced', true, 'status'] }],
    ['chart etcd: values.backup.schedule', { isIgnored: true }],
    ['chart etcd: values.backup.schedule', { valueType: 'integer' }],
    ['chart etcd: values.podManagementPolicy', { isIgnored: false, onlyValues: [] }],
    ['chart etcd: values.podLabels', { onlyKeys: ['team'] }],
    ['quorate operator --lease-name', { default: 'other' }],
    ['quorate operator --workers', { keys: [] }],
    ['quorate operator --added', { isRequired: true }],
  ] as const) {
    assert.equal(findAfter(name, change).length, 1, JSON.stringify([name, change]));
  }
  assert.deepEqual(findAfter(SIZE, { maximum: 99, minimum: undefined, rules: {} }), []);
  assert.deepEqual(findAfter('EtcdCluster/v1alpha1.spec.added', {}), []);
});
