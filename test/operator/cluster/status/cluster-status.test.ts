import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import fc from '../../../support/fast-check.ts';
import { blocked, unformed } from '../../../support/member-view-fixture.ts';
import {
  AnObservedCluster,
  aNewCluster,
  anObservedCluster,
} from '../../../support/observed-cluster-fixture.ts';
import { aRow } from '../../../support/observed-objects-fixture.ts';
import { assertFacts } from '../message-facts.ts';
import { anyFormedCluster } from '../plan/arbitrary-formed-cluster.ts';
import { CASES, healthy, twoVolumesLost } from './cluster-status-cases.ts';

describe('the phase of a cluster', () => {
  for (const [situation, { status }, phase, message] of CASES) {
    it(`is ${phase} with ${situation}`, () => {
      assert.equal(status.phase, phase);
      assert.match(status.message ?? '', message);
    });
  }

  it('leaves Failed automatically once the cause is gone', () => {
    assert.equal(healthy.withSpec({ size: 4 }).written().withSpec({ size: 3 }).status.phase, 'Running');
    const recovered = twoVolumesLost
      .written()
      .pod(0, { ready: true })
      .withAgentStatus(0, { etcd: { leaderId: 'a0' }, decision: { reason: 'Serving' } });
    assert.equal(recovered.status.phase, 'Recovering');
    const unblocked = aNewCluster().recorded(blocked()).written().recorded(unformed());
    assert.equal(unblocked.status.phase, 'Creating');
  });

  it('is defined for every possible cluster', () => {
    fc.assert(
      fc.property(anyFormedCluster(), ({ status }) => {
        assert.ok(
          ['Running', 'Scaling', 'Upgrading', 'Recovering', 'Failed', 'Stopped'].includes(status.phase ?? ''),
        );
        assert.ok(status.phase === 'Running' || status.message !== undefined);
      }),
    );
  });
});

describe('the status fields of a cluster', () => {
  it('are set from the first reconcile', () => {
    const { conditions, ...status } = aNewCluster().withMetadata({ uid: 'uid-1' }).status;
    assert.deepEqual(status, {
      phase: 'Creating',
      size: 3,
      currentReplicas: 0,
      readyReplicas: 0,
      clientEndpoints: [],
      members: [],
      message: 'No agent has responded yet.',
      targetVersion: 'v3.6.16',
      generation: 1,
      selector: 'app.kubernetes.io/instance=demo',
      observedGeneration: 1,
    });
    assert.equal(conditions?.length, 9);
  });

  it('include the client endpoints once the StatefulSet exists', () => {
    const { observed } = anObservedCluster();
    const { namespace: _, generation: __, ...metadata } = observed.cluster.metadata;
    const nameless = new AnObservedCluster({ ...observed, cluster: { ...observed.cluster, metadata } });
    assert.deepEqual(anObservedCluster().status.clientEndpoints, [
      'http://demo-client.default.svc.cluster.local:2379',
    ]);
    assert.deepEqual(nameless.status.clientEndpoints, ['http://demo-client.default.svc.cluster.local:2379']);
    assert.equal(nameless.status.observedGeneration, undefined);
  });

  it('keep the cluster ID and generation while the record is missing', () => {
    const { clusterID, generation } = anObservedCluster().written().withRecord({ kind: 'absent' }).status;
    assert.deepEqual([clusterID, generation], ['c1', 1]);
  });

  it('never count more serving members than Pods', () => {
    fc.assert(
      fc.property(anyFormedCluster(), ({ status, observed }) => {
        const deleting = observed.pods.filter((pod) => pod.deleting).length;
        assert.ok((status.readyReplicas ?? 0) <= (status.currentReplicas ?? 0) - deleting);
        const ready = status.members?.filter((row) => row.ready === true).length;
        assert.equal(status.readyReplicas, ready);
      }),
    );
  });
});

it('names the voters that an excessive scale-down removed, and the size that restores quorum', () => {
  const report = { decision: { kind: 'wait', reason: 'QuorumLost', message: 'It knows no leader.' } };
  const alone = anObservedCluster(1)
    .written()
    .listing(aRow(0), aRow(1))
    .pod(0, { ready: false })
    .withAgentStatus(0, { ...report, etcd: { leaderId: null } });
  const lost = alone.status.conditions?.find(({ type }) => type === 'QuorumLost');
  assertFacts(lost?.message ?? '', 'It knows no leader. … incomplete … demo-1 … 2 … automatically');
});
