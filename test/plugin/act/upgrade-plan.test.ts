import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EtcdVersion, parseEtcdVersion } from '../../../src/model/etcd-version.ts';
import { versionStep } from '../../../src/model/version-step.ts';
import { planUpgrade } from '../../../src/plugin/act/upgrade-plan.ts';

function version(text: string): EtcdVersion {
  const parsed = parseEtcdVersion(text);
  assert.ok(parsed !== undefined);
  return parsed;
}

function way(from: string, to: string): readonly string[] | string {
  const plan = planUpgrade(version(from), version(to), true);
  return plan.kind === 'blocked' ? plan.why : plan.steps.map((step) => step.to);
}

test('the way to a version goes over the patches and minors between', () => {
  assert.deepEqual(way('3.6.16', '3.6.16'), []);
  assert.deepEqual(way('3.6.3', '3.6.16'), ['3.6.16']);
  assert.deepEqual(way('3.6.16', '3.7.3'), ['3.7.3']);
  assert.deepEqual(way('3.5.4', '3.7.3'), ['3.5.35', '3.6.16', '3.7.3']);
  assert.deepEqual(way('3.5.30', '3.7.3'), ['3.6.16', '3.7.3']);
  assert.match(String(way('3.7.3', '3.6.16')), /does not go back/);
  assert.match(String(way('3.6.16', '3.9.0')), /none of the supported versions/);
});

test('each of its steps is one that the operator takes', () => {
  for (let minor = 5; minor <= 7; minor++) {
    for (let patch = 0; patch <= 40; patch++) {
      let from: EtcdVersion = { major: 3, minor, patch };
      const plan = planUpgrade(from, version('3.7.3'), false);
      assert.ok(plan.kind === 'steps');
      for (const { to } of plan.steps) {
        assert.equal(versionStep(from, version(to)).kind, 'allowed', `3.${minor}.${patch}: ${to}`);
        from = version(to);
      }
    }
  }
});
