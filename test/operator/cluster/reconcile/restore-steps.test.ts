import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { RecoverySpec } from '../../../../src/api/types/etcd-cluster.ts';
import { RESTORE_RULES } from '../../../../src/api/validation/restore-rules.ts';
import { findViolatedRule } from '../../../../src/api/validation/rule-definition.ts';
import { beginRecovery } from '../../../../src/operator/cluster/reconcile/restore-steps.ts';
import type { ReconcileContext } from '../../../../src/operator/cluster/reconcile/run-reconcile-steps.ts';
import type { AnyObject } from '../../../support/any-object.ts';
import { anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

/**
 * Runs the step for a cluster of generation 1 with this `spec.recovery`. Returns the result and the created objects.
 */
async function runStep(t: TestContext, recovery: RecoverySpec | undefined, schedule?: string) {
  const { observed } = anObservedCluster(3).withSpec(recovery === undefined ? {} : { recovery });
  const created: AnyObject[] = [];
  const schedules =
    schedule === undefined
      ? []
      : [{ name: schedule, lastSuccessMs: undefined, lastVerifiedMs: undefined, late: undefined }];
  const context = {
    observed: { ...observed, schedules, namespace: 'shop', name: 'demo', uid: 'uid-1' },
    records: {
      create: async (_type: unknown, object: AnyObject) => {
        created.push(object);
        return { kind: 'done' };
      },
    },
  } as unknown as ReconcileContext;
  const end = await beginRecovery(context, t.signal);
  return { end, created };
}

describe('a recovery in the spec', () => {
  it('starts only for the next generation', async (t) => {
    for (const recovery of [undefined, { generation: 3, from: 'Survivor' } as const]) {
      assert.deepEqual(await runStep(t, recovery), { end: { kind: 'continue' }, created: [] });
    }
  });

  it('creates a valid EtcdRestore that the cluster owns', async (t) => {
    const { created } = await runStep(t, { generation: 2, from: 'Survivor' });
    const [object] = created;
    assert.ok(object);
    assert.equal(object.metadata.name, 'demo-recovery-g2');
    assert.equal(object.metadata.ownerReferences?.[0]?.uid, 'uid-1');
    const spec = {
      clusterName: 'demo',
      clusterID: 'c1',
      requireQuorumLoss: true,
      restoreType: 'Replace',
      survivor: 'Newest',
    } as const;
    assert.deepEqual(object['spec'], spec);
    assert.equal(findViolatedRule(RESTORE_RULES, { metadata: object.metadata, spec }), undefined);
  });

  it('uses the backup schedule, or reports that there is none', async (t) => {
    const pointInTime = { revision: 4711 };
    const { created } = await runStep(t, { generation: 2, from: 'PointInTime', pointInTime }, 'nightly');
    const spec = {
      clusterName: 'demo',
      clusterID: 'c1',
      requireQuorumLoss: true,
      restoreType: 'Replace',
      backupName: 'nightly',
      pointInTime,
    };
    assert.deepEqual(created[0]?.['spec'], spec);
    const { end } = await runStep(t, { generation: 2, from: 'Backup' });
    assert.ok(end.kind === 'failed');
    assert.match(end.why, /recovery\.backupName/);
  });
});
