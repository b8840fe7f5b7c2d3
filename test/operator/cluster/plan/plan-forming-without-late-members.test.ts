import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planFormingWithoutLateMembers } from '../../../../src/operator/cluster/plan/plan-forming-without-late-members.ts';
import { unformed } from '../../../support/member-view-fixture.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { NOW_MS } from '../../../support/observed-objects-fixture.ts';

const CREATED_AT = new Date(NOW_MS - 60_000).toISOString();

/** Ordinals 0 and 1 have waited `forMs` for a report from ordinal 2, which cannot be scheduled. */
function waiting(forMs = 10_000): AnObservedCluster {
  const empty = { hasData: false, isEmpty: true, data: null };
  const cluster = anObservedCluster(3)
    .unwritten()
    .recorded(unformed())
    .withMetadata({ creationTimestamp: CREATED_AT });
  return [0, 1].reduce(
    (next, ordinal) =>
      next
        .gated(ordinal, 'VolumeUnheard', empty)
        .withAgentStatus(ordinal, { decision: { since: new Date(NOW_MS - forMs).toISOString() } }),
    cluster.stuck(2, 'Unschedulable'),
  );
}

function claimedAs(cluster: AnObservedCluster, fields: Partial<{ isNew: boolean; createdAtMs: number }>) {
  const { observed } = cluster;
  return { ...observed, claims: observed.claims.map((claim) => ({ ...claim, ...fields })) };
}

describe('a new cluster that is waiting for a member', () => {
  it('is formed without the member if its volume was created for this cluster', () => {
    const plan = planFormingWithoutLateMembers(waiting().observed);
    assert.ok(plan.kind === 'confirm');
    assert.deepEqual([plan.names, plan.resourceVersion], [['demo-2'], '7']);
    assert.equal(planFormingWithoutLateMembers(waiting().withoutPod(2).observed).kind, 'confirm');
  });

  it('waits for a short time first, because most members report soon', () => {
    assert.deepEqual(planFormingWithoutLateMembers(waiting(4_000).observed), {
      kind: 'early',
      afterMs: 6_000,
    });
  });

  it('keeps waiting if the volume may hold earlier data', () => {
    assert.equal(planFormingWithoutLateMembers(claimedAs(waiting(), { isNew: false })).kind, 'none');
    assert.equal(
      planFormingWithoutLateMembers(claimedAs(waiting(), { createdAtMs: NOW_MS - 61_000 })).kind,
      'none',
    );
    assert.equal(
      planFormingWithoutLateMembers(waiting().withClaims(0, 1).observed).kind,
      'none',
      'no PVC is known',
    );
    assert.equal(
      planFormingWithoutLateMembers(waiting().withAgentStatus(2, { hasData: true, isEmpty: false }).observed)
        .kind,
      'none',
    );
  });

  it('assumes that ephemeral storage holds no earlier data', () => {
    const ephemeral = waiting()
      .withClaims()
      .withSpec({ storage: { medium: 'Ephemeral' } });
    assert.equal(planFormingWithoutLateMembers(ephemeral.observed).kind, 'confirm');
  });

  it('is left alone if it was formed before, even if its record was reset manually', () => {
    assert.equal(
      planFormingWithoutLateMembers(waiting().withStatusFields({ clusterID: 'c1' }).observed).kind,
      'none',
    );
  });

  it('records each member once, and keeps the names that a user added', () => {
    const record = { kind: 'present', record: unformed(), resourceVersion: '8' } as const;
    const planWith = (...formWithout: readonly string[]) =>
      planFormingWithoutLateMembers(waiting().withRecord({ ...record, formWithout }).observed);
    assert.equal(planWith('demo-2').kind, 'none');
    const plan = planWith('demo-1');
    assert.deepEqual(plan.kind === 'confirm' && plan.names, ['demo-1', 'demo-2']);
  });
});
