import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planCluster } from '../../../../src/operator/cluster/plan/cluster-plan.ts';
import fc from '../../../support/fast-check.ts';
import {
  type AnObservedCluster,
  aNewCluster,
  anObservedCluster,
} from '../../../support/observed-cluster-fixture.ts';
import { version } from '../../../support/observed-objects-fixture.ts';
import { anyFormedCluster } from './arbitrary-formed-cluster.ts';

/** A cluster whose size, version and template all differ from the spec. */
const edited = anObservedCluster(5).withSpec({ size: 3, version: '3.6.17' }).set({ updateRevision: 'r2' });

const BLOCKED: readonly (readonly [behavior: string, AnObservedCluster, reason: string])[] = [
  [
    'a cluster that is being deleted',
    edited.withMetadata({ deletionTimestamp: '2026-01-01T00:00:00Z' }),
    'Deleting',
  ],
  ['an invalid version', edited.withSpec({ version: '3.6.1000' }), 'SpecInvalid'],
  ['an even size', edited.withSpec({ size: 4 }), 'SpecInvalid'],
  [
    'an option that the agent manages',
    edited.withSpec({ etcd: { extraArgs: { name: 'x' } } }),
    'SpecInvalid',
  ],
  ['a pause', edited.withSpec({ pause: true }), 'Paused'],
];

describe('the plan of a cluster', () => {
  it('changes nothing while the record is unreadable, because a restore might be running', () => {
    const { plan } = edited.withRecord({ kind: 'unreadable', why: 'the entry "hold" is invalid' });
    assert.deepEqual([plan.size, plan.rollout.kind], [{ replicas: 5 }, 'waiting']);
    assert.deepEqual(plan.version.version, version('3.6.16'));
  });

  for (const [behavior, { plan }, reason] of BLOCKED) {
    it(`changes nothing because of ${behavior}`, () => {
      assert.equal(plan.blocked?.reason, reason);
      assert.deepEqual(plan.size, { replicas: 5 });
      assert.deepEqual(plan.version.version, version('3.6.16'));
      assert.equal(plan.version.blocked, undefined);
      assert.equal(plan.rollout.kind, 'waiting');
    });
  }

  it('changes nothing if its objects cannot be built', () => {
    const unbuildable = { reason: 'OptionsInvalid', message: 'No.' } as const;
    assert.equal(planCluster(edited.observed, { spec: unbuildable }).blocked?.reason, 'OptionsInvalid');
  });

  it('creates no Pods for a new cluster that is blocked', () => {
    const { plan } = aNewCluster().withSpec({ size: 4 });
    assert.deepEqual(plan.size, { replicas: 0 });
    assert.deepEqual(plan.version.version, version('3.6.16'));
  });

  it('is not blocked by a request for TLS, or after a pause has ended', () => {
    assert.equal(edited.withSpec({ security: { tls: {} } }).plan.blocked, undefined);
    assert.equal(edited.withSpec({ pause: false }).plan.blocked, undefined);
  });

  it('names the invalid field and the rule, and says that no changes are applied', () => {
    assert.match(
      anObservedCluster().withSpec({ size: 2 }).plan.blocked?.message ?? '',
      /^spec\.size: .*\bodd\b.*no changes/,
    );
  });

  it('does not deadlock if size and version are edited together', () => {
    const both = anObservedCluster(3).withSpec({ size: 5, version: '3.7.3' });
    assert.deepEqual(both.plan.size, { replicas: 5 });
    assert.equal(both.plan.version.blocked?.reason, 'ScalingUnderWay');
    const rolling = both.set({ templateVersion: version('3.7.3'), updateRevision: 'r2' });
    assert.deepEqual(rolling.plan.size, { replicas: 5 });
    assert.equal(rolling.plan.version.blocked, undefined);
    assert.equal(rolling.plan.rollout.kind, 'replace');
  });

  it('never lets the size and the version wait for each other', () => {
    fc.assert(
      fc.property(anyFormedCluster(), ({ plan }) => {
        assert.ok(
          plan.size.blocked?.reason !== 'UpgradeUnderWay' ||
            plan.version.blocked?.reason !== 'ScalingUnderWay',
        );
      }),
    );
  });
});
