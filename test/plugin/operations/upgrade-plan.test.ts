import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkVersionChange } from '../../../src/model/allowed-version-changes.ts';
import { type EtcdVersion, parseEtcdVersion } from '../../../src/model/etcd-version.ts';
import { planUpgrade } from '../../../src/plugin/operations/upgrade-plan.ts';

function version(text: string): EtcdVersion {
  const parsed = parseEtcdVersion(text);
  assert.ok(parsed !== undefined);
  return parsed;
}

function upgradePath(from: string, to: string): readonly string[] | string {
  const plan = planUpgrade(version(from), version(to), true);
  return plan.kind === 'blocked' ? plan.why : plan.steps.map((step) => step.to);
}

test('an upgrade path goes through the required patch releases and minor versions', () => {
  assert.deepEqual(upgradePath('3.6.16', '3.6.16'), []);
  assert.deepEqual(upgradePath('3.6.3', '3.6.16'), ['3.6.16']);
  assert.deepEqual(upgradePath('3.6.16', '3.7.3'), ['3.7.3']);
  assert.deepEqual(upgradePath('3.5.4', '3.7.3'), ['3.5.35', '3.6.16', '3.7.3']);
  assert.deepEqual(upgradePath('3.5.30', '3.7.3'), ['3.6.16', '3.7.3']);
  assert.match(String(upgradePath('3.7.3', '3.6.16')), /3\.7\.3.*3\.6\.16.*restore a backup/);
  assert.match(String(upgradePath('3.6.16', '3.9.0')), /3\.9\.0.*3\.5, 3\.6, 3\.7/);
});

test('the operator allows every planned step', () => {
  for (let minor = 5; minor <= 7; minor++) {
    for (let patch = 0; patch <= 40; patch++) {
      let from: EtcdVersion = { major: 3, minor, patch };
      const plan = planUpgrade(from, version('3.7.3'), false);
      assert.ok(plan.kind === 'steps');
      for (const { to } of plan.steps) {
        assert.equal(checkVersionChange(from, version(to)).kind, 'allowed', `3.${minor}.${patch}: ${to}`);
        from = version(to);
      }
    }
  }
});
