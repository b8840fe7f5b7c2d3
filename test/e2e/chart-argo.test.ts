/** The etcd chart under the steps of an Argo CD sync. Argo CD does not prune by default, so old Jobs remain. */

import assert from 'node:assert/strict';
import { openArgoApplication } from './support/argo-sync.ts';
import { assertRootPassword, EXISTING_SECRET_VALUES, storeRootPassword } from './support/chart-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { backupValues, openRelease } from './support/helm-release.ts';

e2eTest('under Argo CD, etcd follows a password rotated in its Secret', { minutes: 10 }, async (testbed) => {
  const application = openArgoApplication(testbed, await openRelease(testbed));
  let retired: string | undefined;
  for (const password of ['first-pear', 'second-pear']) {
    await storeRootPassword(testbed, password);
    await application.sync({ replicaCount: 1, ...EXISTING_SECRET_VALUES });
    assert.deepEqual(await application.settle(), []);
    await assertRootPassword(testbed, password, retired);
    testbed.note(`etcd has ${password}`);
    retired = password;
  }
});

e2eTest('under Argo CD, a reverted rootPassword needs no pruning', { minutes: 10 }, async (testbed) => {
  const application = openArgoApplication(testbed, await openRelease(testbed));
  let retired: string | undefined;
  for (const rootPassword of ['apple', 'banana', 'apple']) {
    await application.sync({ replicaCount: 1, auth: { rbac: { rootPassword } } });
    assert.deepEqual(await application.settle(), []);
    await assertRootPassword(testbed, rootPassword, retired);
    testbed.note(`etcd has ${rootPassword}`);
    retired = rootPassword;
  }
});

e2eTest('under Argo CD, a withdrawn restore never runs', { minutes: 12 }, async (testbed) => {
  const { kubectl, view } = testbed.space;
  const release = await openRelease(testbed);
  const application = openArgoApplication(testbed, release);
  const values = { replicaCount: 1, backup: await backupValues(testbed) };
  await application.sync(values);
  assert.deepEqual(await application.settle(), []);
  await release.etcdctl('put', 'state', 'backed up');
  await release.backUp('first');
  const record = await release.record();

  // The member has the only PVC that the quota allows, so the restore cannot get its work volume.
  await kubectl.must(['create', 'quota', 'volumes', '--hard=persistentvolumeclaims=1']);
  await kubectl.must(['wait', 'quota/volumes', '--for=jsonpath={.status.used.persistentvolumeclaims}=1']);
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const jobs = { workVolume: { ephemeral: { volumeClaimTemplate: { spec } } } };
  await application.sync({ ...values, jobs, restore: { name: 'oops' } });
  await view.until('the quota blocks the restore', () =>
    view.events().some(({ message }) => message.includes('exceeded quota')),
  );
  await application.sync(values);
  await release.etcdctl('put', 'state', 'after the withdrawal');

  await kubectl.must(['delete', 'quota', 'volumes']);
  // After this wait, no Job remains that could still restore.
  const degraded = await application.settle();
  assert.match(await release.etcdctl('get', 'state'), /after the withdrawal/);
  assert.deepEqual(await release.record(), record);
  assert.deepEqual(degraded, [], 'the Job of the withdrawn restore does not degrade the application');

  await application.sync(values, { prune: true });
  assert.deepEqual(await application.settle(), []);
  assert.match(await release.etcdctl('get', 'state'), /after the withdrawal/);
});
