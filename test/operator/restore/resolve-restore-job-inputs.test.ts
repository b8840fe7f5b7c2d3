import assert from 'node:assert/strict';
import { it } from 'node:test';
import { resolveRestore } from '../../../src/operator/restore/resolve-restore-job-inputs.ts';
import { anObservedCluster } from '../../support/observed-cluster-fixture.ts';

it('builds no Job from the spec while the recorded StatefulSet is missing', () => {
  const { observed } = anObservedCluster().withSpec({ version: '3.7.3' });
  const resolved = resolveRestore({
    restore: { spec: { clusterName: 'demo' } },
    active: { workload: { version: '3.6.16' } },
    observed: { ...observed, statefulSet: undefined },
  } as never);
  assert.equal(resolved, 'Waiting for the StatefulSet of demo to be created again.');
});
