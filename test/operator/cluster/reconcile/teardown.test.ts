import assert from 'node:assert/strict';
import { it } from 'node:test';
import { SAFETY_BACKUP_MS_MAX } from '../../../../src/operator/backup/safety-backup-status.ts';
import { tearDownCluster } from '../../../../src/operator/cluster/reconcile/teardown.ts';
import { anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

it('says why the final backup was stuck when it deletes a cluster without one', async () => {
  const { observed } = anObservedCluster(3).withSpec({ backupBeforeDelete: { backupName: 'nightly' } });
  const deletedAtMs = observed.nowMs - SAFETY_BACKUP_MS_MAX;
  const metadata = { ...observed.cluster.metadata, deletionTimestamp: new Date(deletedAtMs).toISOString() };
  const backup = {
    metadata: { name: 'final', creationTimestamp: new Date(deletedAtMs + 1_000).toISOString() },
    status: {
      phase: 'Pending',
      conditions: [
        {
          type: 'Ready',
          status: 'False',
          reason: 'PodWaits',
          lastTransitionTime: metadata.deletionTimestamp,
          message: 'No quota.',
        },
      ],
    },
  };

  const warnings: string[] = [];
  const context = {
    observed: {
      ...observed,
      uid: 'uid',
      name: 'demo',
      markOf: () => undefined,
      cluster: { ...observed.cluster, metadata, status: { clusterID: 'c1' } },
    },
    reader: {
      read: async ({ kind }: { kind: string }) =>
        kind === 'EtcdBackup' ? { kind: 'done', value: backup } : { kind: 'not-found' },
    },
    writer: { remove: async () => ({ kind: 'done' }) },
    announce: (_: string, message: string) => warnings.push(message),
  };
  await tearDownCluster(context as never, new AbortController().signal);

  assert.match(warnings.join(), /did not complete in time: No quota\. The volumes are retained\.$/);
});
