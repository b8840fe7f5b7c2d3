/** Rolls volumes back to a copy that was taken while their members were serving, as a disk snapshot would (F15). */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { keysOf, put, untilPhase } from './support/backup-steps.ts';
import { bareContainer, barePod } from './support/bare-pod.ts';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { replacePods } from './support/replace-pods.ts';
import { applyCluster, type TestCluster } from './support/test-cluster.ts';

const KEYS = 20;
const VOLUME = '/var/lib/etcd';
const NODE = ['/usr/local/bin/node', '--eval'];
const COPY = `fs.cpSync('${VOLUME}/data', '${VOLUME}/copy', { recursive: true, filter: (path) => !path.endsWith('.tmp') })`;
const PUT_BACK = `fs.rmSync('${VOLUME}/data', { recursive: true }); fs.renameSync('${VOLUME}/copy', '${VOLUME}/data')`;
const COMMAND = /`(kubectl [^`]* patch etcdcluster [^`]*)`/;

e2eTest(
  'F15: a rolled-back volume is quarantined, and its member rejoins as a new member',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await rollBack(cluster, ['demo-1']);
    await assertInvariants(cluster, {
      size: 3,
      quarantined: ['demo-1'],
      warnings: [
        { about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /DataRolledBack|LostIdentity/ },
      ],
    });
    const reports = cluster.space.logs
      .lines('agent')
      .filter(({ line }) => line['reason'] === 'DataRolledBack');
    assert.deepEqual([...new Set(reports.map(({ file }) => file.split('.')[0]))], ['demo-1']);
    assert.equal(Object.keys(await keysOf(cluster, 'later/')).length, KEYS);
  },
);

e2eTest(
  'F15: two rolled-back volumes of three form no quorum, and the recovery command in the status loses no data',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await rollBack(cluster, ['demo-0', 'demo-1']);
    const message = await cluster.space.view.until('the status reports both volumes as rolled back', () => {
      const { conditions, quorumLoss } = cluster.status();
      const rolledBack = (quorumLoss?.survivors ?? []).filter(
        ({ rolledBackFrom }) => rolledBackFrom !== undefined,
      );
      return (
        rolledBack
          .map(({ name }) => name)
          .toSorted()
          .join() === 'demo-0,demo-1' &&
        conditions?.find(({ type, status }) => type === 'QuorumLost' && status === 'True')?.message
      );
    });
    testbed.note(message);
    assert.match(message, /demo-0 .*rolled back.*demo-1 .*rolled back/);
    const command = COMMAND.exec(message)?.[1]?.replace(/^kubectl/, testbed.facts.kubectl) ?? 'false';
    assert.equal(spawnSync('sh', ['-c', command]).status, 0, command);
    await cluster.space.view.until('a new cluster is formed', () => cluster.status().generation === 2);
    await untilPhase(cluster.space, 'etcdrestore', 'demo-recovery-g2', 'Completed');
    await assertInvariants(cluster, {
      size: 3,
      quarantined: ['demo-0', 'demo-1', 'demo-2'],
      warnings: [
        { about: 'EtcdCluster/demo', reason: 'QuorumLost' },
        { about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /DataDiscarded/ },
      ],
    });
    assert.equal(Object.keys(await keysOf(cluster, 'later/')).length, KEYS);
  },
);

/** Copies the data of `pods`, writes more keys, stops the cluster, restores the copies, and starts the cluster. */
async function rollBack(cluster: TestCluster, pods: readonly string[]): Promise<void> {
  const { kubectl, view } = cluster.space;
  await cluster.untilSettled({ size: 3 });
  for (const pod of pods) {
    await kubectl.must(['exec', pod, '-c', 'agent', '--', ...NODE, COPY]);
  }
  for (let number = 0; number < KEYS; number++) {
    await put(cluster, `later/${number}`, 'yes');
  }
  // Every agent reports a leader change immediately. Otherwise, it reports its applied index only every 20 s.
  await replacePods(cluster, [cluster.leader()]);
  await cluster.untilSettled({ size: 3 });
  await cluster.edit({ size: 0 });
  await view.until('the Pods are gone', () => cluster.pods().length === 0);
  for (const pod of pods) {
    const container = bareContainer('put-back', cluster.testbed.facts.image, [...NODE, PUT_BACK]);
    const restorer = barePod(`put-back-${pod}`, {
      containers: [{ ...container, volumeMounts: [{ name: 'data', mountPath: VOLUME }] }],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: `data-${pod}` } }],
    });
    await kubectl.must(['create', '-f', '-'], { input: JSON.stringify(restorer) });
    await kubectl.must([
      'wait',
      `pod/put-back-${pod}`,
      '--for=jsonpath={.status.phase}=Succeeded',
      '--timeout=50s',
    ]);
    await kubectl.must(['delete', `pod/put-back-${pod}`]);
  }
  await cluster.edit({ size: 3 });
}
