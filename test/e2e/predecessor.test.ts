/** A GitOps tool re-creates a lost cluster without its data, and the backup schedule continues. */

import assert from 'node:assert/strict';
import { applyBackup, beginRestore, keysOf, put, runSchedule } from './support/backup-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { eventView } from './support/event-view.ts';
import { renewCertificates } from './support/program-pod.ts';
import { REPLACE, resultOf } from './support/restore-steps.ts';
import { openTerminal } from './support/terminal.ts';
import type { TestCluster } from './support/test-cluster.ts';
import { applyCluster } from './support/test-cluster.ts';

const LONG = { timeoutMs: 130_000 };

e2eTest(
  'a re-created cluster reports the backups of its predecessor, and retention keeps them',
  { minutes: 12 },
  async (testbed) => {
    const { space } = testbed;
    const { kubectl, view, namespace } = space;
    const applyFromGit = async (): Promise<TestCluster> => {
      const cluster = await applyCluster(testbed, { spec: { size: 1 } });
      await applyBackup(cluster, 'nightly', { schedule: '@yearly', retentionPolicy: { maxBackups: 1 } });
      await cluster.untilSettled({ size: 1 });
      await kubectl.must(['wait', 'cronjob/nightly', '--for=create']);
      return cluster;
    };
    const lost = await applyFromGit();
    await put(lost, 'shop/kept', 'yes');
    await runSchedule(lost, 'night-1');
    const { clusterID } = lost.status();
    await kubectl.must(
      ['delete', 'etcdbackups,etcdclusters', '--all', '--cascade=foreground', '--timeout=120s'],
      LONG,
    );
    await kubectl.must(['delete', 'pvc', 'data-demo-0', '--timeout=120s'], LONG);
    await view.until('the cluster is gone', () => view.cluster('demo') === undefined);

    const cluster = await applyFromGit();
    await renewCertificates(cluster);
    const found = () => cluster.status().conditions?.find(({ type }) => type === 'PredecessorFound');
    const { message } = await view.until('the predecessor is reported before any backup', found);
    await runSchedule(cluster, 'night-2');
    await runSchedule(cluster, 'night-3');
    const terminal = openTerminal(testbed, testbed.folder);
    const { line, diagnosis } = await terminal.why(namespace, 'demo');
    assert.equal(diagnosis, 'PredecessorFound', line);
    assert.match(line, new RegExp(`--history ${clusterID}`));
    const listing = await terminal.type(`kubectl etcd -n ${namespace} backups demo`);
    assert.match(listing, new RegExp(`History ${clusterID}: .*another cluster of this name.* 1 snapshot`));
    assert.match(listing, /\(this cluster\), 1 snapshot/);

    await beginRestore(space, 'guess', { ...REPLACE, backupName: 'nightly' });
    assert.equal(await resultOf(space, 'guess'), 'Failed HistoryAmbiguous');
    const command = /kubectl etcd restore .*$/.exec(message)?.[0] ?? assert.fail(message);
    await terminal.type(`${command} --take-over`, 'demo');
    await cluster.untilSettled({ size: 1 });
    assert.deepEqual(await keysOf(cluster, 'shop/'), { 'shop/kept': 'yes' });
    await view.until('the predecessor is no longer reported', () => found() === undefined);

    await runSchedule(cluster, 'night-4');
    const directory = `restore demo --backup ${namespace}/demo/ --yes`;
    await terminal.type(`kubectl etcd -n ${namespace} ${directory}`);
  },
);

e2eTest('volumes are deleted with a cluster only after its final backup', { minutes: 8 }, async (testbed) => {
  const { kubectl } = testbed.space;
  const storage = { size: '1Gi', retentionPolicy: { whenDeleted: 'Delete' } } as const;
  for (const name of ['running', 'hibernated']) {
    const cluster = await applyCluster(testbed, {
      name,
      spec: { size: 1, storage, backupBeforeDelete: { backupName: name } },
    });
    await applyBackup(cluster, name, { schedule: '@yearly' });
    await cluster.untilSettled({ size: 1 });
    if (name === 'hibernated') {
      await cluster.edit({ size: 0 });
      await cluster.waitFor('jsonpath={.status.phase}=Stopped', 120);
    }
    await kubectl.must(['delete', 'etcdcluster', name, '--timeout=120s'], LONG);
  }
  await kubectl.must(['wait', 'pvc/data-running-0', '--for=delete', '--timeout=120s'], LONG);
  const claim = JSON.parse(await kubectl.must(['get', 'pvc', 'data-hibernated-0', '-o', 'json']));
  assert.deepEqual(
    [claim.metadata.deletionTimestamp, claim.metadata.ownerReferences],
    [undefined, undefined],
  );
  const list = await kubectl.must(['get', 'events', '--field-selector=reason=WithoutBackup', '-o', 'json']);
  const events = (JSON.parse(list).items as readonly unknown[]).map(eventView);
  assert.deepEqual([...new Set(events.map(({ about }) => about))], ['EtcdCluster/hibernated']);
  assert.match(events[0]?.message ?? '', /is hibernated.*volumes are retained/);
});
