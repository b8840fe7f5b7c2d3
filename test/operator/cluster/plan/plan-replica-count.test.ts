import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isHealthyVoter } from '../../../../src/cluster/members/member-health.ts';
import { planReplicaCount } from '../../../../src/operator/cluster/plan/plan-replica-count.ts';
import fc from '../../../support/fast-check.ts';
import { version } from '../../../support/observed-objects-fixture.ts';
import { assertFacts } from '../message-facts.ts';
import { anyFormedCluster } from './arbitrary-formed-cluster.ts';
import { CASES, STOPPING } from './plan-replica-count-cases.ts';
import { LIFECYCLE_CASES } from './plan-replica-count-lifecycle-cases.ts';

const aVersion = fc.constantFrom(version('3.5.35'), version('3.6.16'));

describe('the replica count', () => {
  for (const [behavior, { plan }, expected] of [...CASES, ...LIFECYCLE_CASES]) {
    it(`${behavior}: ${expected.split(':')[0]}`, () => {
      const { replicas, blocked } = plan.size;
      const [outcome = '', facts = ''] = expected.split(': ');
      assert.equal(blocked === undefined ? `${replicas}` : `${replicas} ${blocked.reason}`, outcome);
      assertFacts(blocked?.message ?? '', facts);
      assert.match(blocked?.message ?? '.', /\.$/);
    });
  }

  it('is planned again when the grace period of an awaited voter ends', () => {
    assert.equal(STOPPING.plan.size.againAtMs, STOPPING.observed.pods[1]?.endsByMs);
  });

  it('never drops below a healthy majority of the members that could still vote', () => {
    fc.assert(
      fc.property(anyFormedCluster(), aVersion, ({ observed }, planned) => {
        const { replicas } = planReplicaCount(observed, planned);
        const before = observed.statefulSet?.replicas ?? 0;
        if (replicas === 0 || replicas >= before) {
          return;
        }
        const leaving = observed.pods.filter((pod) => pod.ordinal >= replicas);
        const unreachable = leaving.filter(
          ({ nodeName, agent }) => nodeName !== undefined && !(agent.kind === 'heard' && agent.reachable),
        ).length;
        const voters = replicas + unreachable;
        const healthy = observed.pods.filter(
          (pod) => pod.ordinal < replicas && isHealthyVoter(observed, pod),
        ).length;
        assert.ok(healthy >= Math.floor(voters / 2) + 1, `${healthy} of ${voters}`);
      }),
    );
  });

  it('is the desired size, the current size, the previous size or an intermediate step', () => {
    fc.assert(
      fc.property(anyFormedCluster(), aVersion, ({ observed }, planned) => {
        const { replicas, blocked } = planReplicaCount(observed, planned);
        const { size } = observed.cluster.spec;
        assert.ok(replicas === size || blocked !== undefined);
        const known = [size, observed.statefulSet?.replicas, observed.claims.length];
        assert.ok(known.includes(replicas) || blocked?.reason === 'ScalingInSteps');
      }),
    );
  });
});
