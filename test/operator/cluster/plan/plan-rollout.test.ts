import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { healthGapsOf } from '../../../../src/cluster/members/find-unhealthy-members.ts';
import { isHealthyVoter } from '../../../../src/cluster/members/member-health.ts';
import {
  isRollingOut,
  planRollout,
  type RolloutPlan,
} from '../../../../src/operator/cluster/plan/plan-rollout.ts';
import fc from '../../../support/fast-check.ts';
import { anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { NOW_MS } from '../../../support/observed-objects-fixture.ts';
import { anyFormedCluster } from './arbitrary-formed-cluster.ts';
import { CASES, edited, joiningEphemeral, leaderless } from './plan-rollout-cases.ts';

describe('a rollout', () => {
  for (const [behavior, { observed }, expected] of CASES) {
    it(`${behavior}: ${expected}`, () => {
      const plan = planRollout(observed);
      assert.ok(summaryOf(plan).includes(expected), summaryOf(plan));
      assert.equal(isRollingOut(plan), /^(replace|waiting|inconsistent)/.test(expected));
    });
  }

  it('returns when to check again for members that may still recover', () => {
    for (const { observed } of [leaderless(edited(5), 40_000, 3, 4), joiningEphemeral(40_000)]) {
      const plan = planRollout(observed);
      assert.equal(plan.kind === 'waiting' ? plan.againAtMs : undefined, NOW_MS + 20_000);
    }
  });

  it('does not spin while the next report of a joining Pod is due', () => {
    const plan = planRollout(joiningEphemeral(59_950).observed);
    assert.equal(plan.kind === 'waiting' ? plan.againAtMs : undefined, NOW_MS + 5_000);
  });

  it('never stops a serving voter while anything else is unhealthy', () => {
    fc.assert(
      fc.property(anyFormedCluster(), ({ observed }) => {
        const plan = planRollout(observed);
        if (plan.kind !== 'replace') {
          return;
        }
        const { pod } = plan;
        assert.ok(!pod.deleting, 'a Pod that is being deleted is not deleted again');
        assert.notEqual(pod.revision, observed.statefulSet?.updateRevision);
        const others = healthGapsOf(observed).filter((gap) => gap.pod !== pod);
        const stopsVoter = pod.ready || isHealthyVoter(observed, pod);
        assert.ok(!stopsVoter || others.length === 0, others.map(({ name }) => name).join());
      }),
    );
  });

  it('restarts members with old WAL entries before an upgrade: followers first, and only while all are healthy', () => {
    const old = anObservedCluster(3)
      .withSpec({ version: '3.7.3' })
      .withAgentStatus(0, { log: 'old' })
      .withAgentStatus(1, { log: 'old' });
    assert.match(messageOf(old.plan.rollout), /demo-1 .*etcd 3\.5.*Followers/);
    assert.match(messageOf(old.starting(2).plan.rollout), /^$/);
    const next = old.withAgentStatus(1, { log: 'clean' });
    assert.match(messageOf(next.plan.rollout), /demo-0 .*etcd 3\.5.*is the leader/);
    assert.equal(next.withAgentStatus(0, { log: 'clean' }).plan.rollout.kind, 'complete');
  });

  it('replaces the leader only when all other Pods have the current template', () => {
    fc.assert(
      fc.property(anyFormedCluster(), ({ observed }) => {
        const plan = planRollout(observed);
        if (plan.kind === 'replace' && plan.pod.ordinal === 0 && isHealthyVoter(observed, plan.pod)) {
          const outdated = observed.pods.filter(({ revision }) => revision !== 'r2');
          assert.deepEqual(outdated, [plan.pod]);
        }
      }),
    );
  });
});

/** The keyword by which each cause of a replacement is recognized in the plan's message. */
const CAUSES = {
  follower: /Followers/,
  leader: /is the leader/,
  'no quorum': /no quorum/,
  unhealthy: /unhealthy/,
};

function causesOf(message: string): string {
  return Object.entries(CAUSES)
    .filter(([, keyword]) => keyword.test(message))
    .map(([cause]) => cause)
    .join();
}

function summaryOf(plan: RolloutPlan): string {
  switch (plan.kind) {
    case 'replace':
      return `replace ${plan.pod.name}: ${causesOf(plan.message)}`;
    case 'waiting':
      return plan.message;
    default:
      return plan.kind;
  }
}

function messageOf(plan: RolloutPlan): string {
  return 'message' in plan ? plan.message : '';
}
