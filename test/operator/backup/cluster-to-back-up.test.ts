import assert from 'node:assert/strict';
import { it } from 'node:test';
import { clusterToBackUp } from '../../../src/operator/backup/cluster-to-back-up.ts';
import { someSettings } from '../../resources/resolved-spec-fixture.ts';
import { anObservedCluster } from '../../support/observed-cluster-fixture.ts';

it('a cluster is still backed up if an entry that backups do not need is unreadable', () => {
  const { observed } = anObservedCluster(3);
  assert.ok(observed.record.kind === 'present' && observed.record.record.phase === 'Formed');
  const idWith = (valid: object) =>
    clusterToBackUp(
      {
        ...observed,
        name: 'demo',
        namespace: 'default',
        uid: 'u',
        record: { kind: 'unreadable', why: '', ...valid },
      } as never,
      someSettings(),
    )?.clusterId;
  assert.equal(idWith({ valid: observed.record }), observed.record.record.clusterId);
  assert.equal(idWith({}), undefined);
});

it('a backup uses TLS only when all members accept it', () => {
  const { observed } = anObservedCluster(3);
  const tls = { client: 'both', peer: 'prepared' };
  const modeWith = (replaced: number) => {
    const pods = observed.pods.map((pod) => (pod.ordinal < replaced ? { ...pod, tls } : pod));
    const cluster = { ...observed, name: 'demo', pods, statefulSet: { ...observed.statefulSet, tls } };
    return clusterToBackUp(Object(cluster), someSettings())?.tls.client;
  };
  assert.deepEqual([0, 2, 3].map(modeWith), ['plain', 'plain', 'both']);
});
