/** Volumes are set back to a copy that was made while their members served, as by a snapshot of the disk (F15). */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { keysOf, put, untilPhase } from './support/a-backup.ts';
import { applyCluster, type TestCluster } from './support/a-cluster.ts';
import { bareContainer, barePod } from './support/bare-pod.ts';
import { e2eTest } from './support/e2e-test.ts';
import { assertSound } from './support/oracle.ts';
import { replacePods } from './support/replace-pods.ts';

const KEYS = 20;
const VOLUME = '/var/lib/etcd';
const NODE = ['/usr/local/bin/node', '--eval'];
const COPY = `fs.cpSync('${VOLUME}/data', '${VOLUME}/copy', { recursive: true, filter: (path) => !path.endsWith('.tmp') })`;
const PUT_BACK = `fs.rmSync('${VOLUME}/data', { recursive: true }); fs.renameSync('${VOLUME}/copy', '${VOLUME}/data')`;
const COMMAND = /`(kubectl .*? patch etcdcluster .*?)`/;

e2eTest(
  'F15: a volume that was rolled back is set aside, and its member joins anew',
  { minutes: 10 },
  async (ground) => {
    const cluster = await applyCluster(ground, { spec: { size: 3 } });
    await rollBack(cluster, ['demo-1']);
    await assertSound(cluster, {
      size: 3,
      quarantined: ['demo-1'],
      warnings: [
        { about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /DataRolledBack|LostIdentity/ },
      ],
    });
    const told = cluster.space.logs.lines('agent').filter(({ line }) => line['reason'] === 'DataRolledBack');
    assert.deepEqual([...new Set(told.map(({ file }) => file.split('.')[0]))], ['demo-1']);
    assert.equal(Object.keys(await keysOf(cluster, 'later/')).length, KEYS);
  },
);

e2eTest(
  'F15: two volumes of three that were rolled back form no quorum, and the command in the status loses nothing',
  { minutes: 10 },
  async (ground) => {
    const cluster = await applyCluster(ground, { spec: { size: 3 } });
    await rollBack(cluster, ['demo-0', 'demo-1']);
    const message = await cluster.space.view.until('both are named', () => {
      const lost = cluster.status().conditions?.find(({ type }) => type === 'QuorumLost')?.message ?? '';
      return /demo-0 \([^)]*rolled back.*demo-1 \([^)]*rolled back/.test(lost) ? lost : undefined;
    });
    ground.note(message);
    const command = COMMAND.exec(message)?.[1]?.replace(/^kubectl/, ground.facts.kubectl) ?? 'false';
    assert.equal(spawnSync('sh', ['-c', command]).status, 0, command);
    await cluster.space.view.until('a new cluster is formed', () => cluster.status().generation === 2);
    await untilPhase(cluster.space, 'etcdrestore', 'demo-recovery-g2', 'Completed');
    await assertSound(cluster, {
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

/** Copies the data of `pods`, writes more, stops the cluster, puts the copies back, and starts it. */
async function rollBack(cluster: TestCluster, pods: readonly string[]): Promise<void> {
  const { kubectl, view } = cluster.space;
  await cluster.untilSettled({ size: 3 });
  for (const pod of pods) {
    await kubectl.must(['exec', pod, '-c', 'agent', '--', ...NODE, COPY]);
  }
  for (let number = 0; number < KEYS; number++) {
    await put(cluster, `later/${number}`, 'yes');
  }
  // Of another leader every agent reports at once, and else how far it has come only every 20 s.
  await replacePods(cluster, [cluster.leader()]);
  await cluster.untilSettled({ size: 3 });
  await cluster.edit({ size: 0 });
  await view.until('its Pods are gone', () => cluster.pods().length === 0);
  for (const pod of pods) {
    const container = bareContainer('put-back', cluster.ground.facts.image, [...NODE, PUT_BACK]);
    const putter = barePod(`put-back-${pod}`, {
      containers: [{ ...container, volumeMounts: [{ name: 'data', mountPath: VOLUME }] }],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: `data-${pod}` } }],
    });
    await kubectl.must(['create', '-f', '-'], { input: JSON.stringify(putter) });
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
