import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planNewVolumes } from '../../../../src/operator/cluster/plan/new-volumes.ts';
import { unformed } from '../../../support/a-member-view.ts';
import { type AnObservedCluster, anObservedCluster, NOW_MS } from '../../../support/an-observed-cluster.ts';

const BORN_AT = new Date(NOW_MS - 60_000).toISOString();

/** Ordinals 0 and 1 have waited for this long for the word of ordinal 2, which no node takes. */
function waiting(forMs = 10_000): AnObservedCluster {
  const empty = { hasData: false, isEmpty: true, data: null };
  const cluster = anObservedCluster(3)
    .unwritten()
    .recorded(unformed())
    .called({ creationTimestamp: BORN_AT });
  return [0, 1].reduce(
    (next, ordinal) =>
      next
        .gated(ordinal, 'VolumeUnheard', empty)
        .word(ordinal, { decision: { since: new Date(NOW_MS - forMs).toISOString() } }),
    cluster.stuck(2, 'Unschedulable'),
  );
}

function claimedAs(cluster: AnObservedCluster, fields: Partial<{ isNew: boolean; createdAtMs: number }>) {
  const { observed } = cluster;
  return { ...observed, claims: observed.claims.map((claim) => ({ ...claim, ...fields })) };
}

describe('a new cluster that waits for a member', () => {
  it('is formed without it where its volume was made for this cluster', () => {
    const plan = planNewVolumes(waiting().observed);
    assert.ok(plan.kind === 'vouch');
    assert.deepEqual([plan.names, plan.resourceVersion], [['demo-2'], '7']);
    assert.equal(planNewVolumes(waiting().withoutPod(2).observed).kind, 'vouch');
  });

  it('is given time: most members are there soon', () => {
    assert.deepEqual(planNewVolumes(waiting(4_000).observed), { kind: 'early', afterMs: 6_000 });
  });

  it('waits on where earlier data may be on that volume', () => {
    assert.equal(planNewVolumes(claimedAs(waiting(), { isNew: false })).kind, 'none');
    assert.equal(planNewVolumes(claimedAs(waiting(), { createdAtMs: NOW_MS - 61_000 })).kind, 'none');
    assert.equal(planNewVolumes(waiting().claiming(0, 1).observed).kind, 'none', 'no claim is known');
    assert.equal(planNewVolumes(waiting().word(2, { hasData: true, isEmpty: false }).observed).kind, 'none');
  });

  it('has no earlier data in memory', () => {
    const ephemeral = waiting()
      .claiming()
      .wanting({ storage: { medium: 'Ephemeral' } });
    assert.equal(planNewVolumes(ephemeral.observed).kind, 'vouch');
  });

  it('is left alone once it was formed, be its record reset by hand', () => {
    assert.equal(planNewVolumes(waiting().remembering({ clusterID: 'c1' }).observed).kind, 'none');
  });

  it('is told once, beside what a human has said', () => {
    const record = { kind: 'present', record: unformed(), resourceVersion: '8' } as const;
    const told = (...formWithout: readonly string[]) =>
      planNewVolumes(waiting().withRecord({ ...record, formWithout }).observed);
    assert.equal(told('demo-2').kind, 'none');
    const plan = told('demo-1');
    assert.deepEqual(plan.kind === 'vouch' && plan.names, ['demo-1', 'demo-2']);
  });
});
