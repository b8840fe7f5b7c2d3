/** A release of the etcd chart recovers from one incident after another, with no manual repair, while a client writes. */

import assert from 'node:assert/strict';
import { CHART_FORMAT_1_COMMIT, whyNotBuilt } from '../../scripts/tools/ensure-earlier-release.ts';
import { applySecret } from './support/certificate-fixtures.ts';
import { e2eTest } from './support/e2e-test.ts';
import { currentRelease, EARLIER_RELEASE, earlierRelease } from './support/earlier-release.ts';
import { ATOMIC, backupValues, type HelmRelease, NAME, openRelease } from './support/helm-release.ts';
import { resourcesWith } from './support/resources.ts';
import { signalContainer } from './support/signal-container.ts';
import type { Testbed } from './support/testbed.ts';
import { startWriter } from './support/writer.ts';

const UNSCHEDULABLE = { resources: resourcesWith({ cpu: '1000' }) };
const TIMED_OUT = /deadline exceeded|timed out/;
const CLAIM = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const WORK_PVC = { jobs: { workVolume: { ephemeral: { volumeClaimTemplate: { spec: CLAIM } } } } };
const PODS = [0, 1, 2].map((ordinal) => `${NAME}-${ordinal}`);

/** The writer has its own user, so that it continues when root's password changes. */
async function startOwnWriter(testbed: Testbed, release: HelmRelease) {
  await release.etcdctl('user', 'add', 'app:secret');
  await release.etcdctl('user', 'grant-role', 'app', 'root');
  await applySecret(testbed.space, 'app', { address: `${NAME}:2379`, username: 'app', password: 'secret' });
  return startWriter({ testbed, space: testbed.space, name: NAME }, [], 'app');
}

/** Requests a restore whose work volume exceeds a quota, and returns a function that removes the quota. */
async function requestBlockedRestore({ space: { kubectl } }: Testbed, release: HelmRelease, values = {}) {
  await release.backUp('before');
  await release.etcdctl('put', 'state', 'after the backup');
  await kubectl.must(['create', 'quota', 'volumes', '--hard=persistentvolumeclaims=0']);
  await release.assertRefused({ ...values, restore: { name: 'oops' } }, TIMED_OUT, '--timeout=30s');
  return () => kubectl.must(['delete', 'quota', 'volumes']);
}

async function fillDatabase({ space: { kubectl } }: Testbed, release: HelmRelease): Promise<void> {
  const put = ['exec', '-i', `${NAME}-0`, '-c', 'etcd', '--', 'etcdctl', '--user=app:secret', 'put', 'large'];
  // The agents may disarm the first alarms, after they have defragmented.
  let rejections = 0;
  while (rejections < 10 || !(await release.etcdctl('alarm', 'list')).includes('NOSPACE')) {
    const { stderr } = await kubectl.run(put, { input: 'x'.repeat(1_400_000) });
    rejections = stderr.includes('database space exceeded') ? rejections + 1 : 0;
  }
}

e2eTest('a release goes through six incidents without losing a write', { minutes: 20 }, async (testbed) => {
  const { space } = testbed;
  const { kubectl, view } = space;
  const release = await openRelease(testbed);
  await applySecret(space, 'vault', { 'etcd-root-password': 'first-pear' });
  await release.apply({
    backup: await backupValues(testbed),
    auth: { rbac: { existingSecret: 'vault' } },
    extraArgs: { 'quota-backend-bytes': 64 * 2 ** 20 },
  });
  const writer = await startOwnWriter(testbed, release);

  await writer.section('timed-out upgrade');
  await release.assertRefused(UNSCHEDULABLE, TIMED_OUT, '--timeout=30s');
  await writer.section('automatic rollback');
  await release.assertRefused(
    { ...UNSCHEDULABLE, replicaCount: 5 },
    /has been rolled back/,
    ATOMIC,
    '--timeout=60s',
  );
  await release.untilReady(3);
  assert.equal((await release.history()).at(-1)?.status, 'deployed');

  await writer.section('withdrawn restore');
  const removeQuota = await requestBlockedRestore(testbed, release, WORK_PVC);
  const requesting = String((await release.history()).at(-1)?.revision);
  await release.apply({});
  assert.equal((await release.setupJobs()).length, 1);
  await removeQuota();
  await release.helm('rollback', release.release, requesting);
  const [job = ''] = await release.setupJobs();
  await kubectl.must(['wait', job, '--for=condition=Failed', '--timeout=50s']);
  assert.match(
    await kubectl.must(['logs', job, '-c', 'job']),
    /removed from the values. Nothing was restored/,
  );
  assert.match(await release.etcdctl('get', 'state'), /after the backup/);
  await release.assertRefused({ restore: { name: 'oops', history: 'other' } }, /other parameters/);

  await writer.section('rotated password');
  await applySecret(space, 'vault', { 'etcd-root-password': 'second-pear' });
  await release.untilPublished('second-pear');
  assert.deepEqual(
    [await release.accepts('second-pear'), await release.accepts('first-pear')],
    [true, false],
  );

  await writer.section('full database');
  await fillDatabase(testbed, release);
  await release.etcdctl('compact', String((await release.statuses())[0].header.revision));
  await writer.untilMore(500);

  // The leader survives, because only the leader is certain to have every acknowledged write.
  await writer.section('lost quorum');
  const survivor = (await release.statuses()).findIndex(({ leader, header }) => leader === header.member_id);
  assert.notEqual(survivor, -1, 'a member leads');
  const lost = PODS.toSpliced(survivor, 1);
  await kubectl.must(['delete', 'pvc', ...lost.map((pod) => `data-${pod}`), '--wait=false']);
  await kubectl.must(['delete', 'pod', ...lost, '--grace-period=1']);
  await view.until('no member serves', () => PODS.every((pod) => !view.pod(pod)?.ready));
  await release.assertRefused({}, TIMED_OUT, '--timeout=30s');
  await release.apply({ restore: { name: 'rescue', survivor: 'Newest' } });
  await writer.untilMore(20);
  await writer.finish();
  assert.equal(await release.accepts('second-pear'), true);
});

e2eTest(
  'a release of format 1 upgrades in place, with a leftover Job and a retired password',
  { minutes: 20, lenient: EARLIER_RELEASE, skip: whyNotBuilt(CHART_FORMAT_1_COMMIT) },
  async (testbed) => {
    const release = await openRelease(testbed);
    release.use(await earlierRelease(testbed, CHART_FORMAT_1_COMMIT));
    await release.apply({ backup: await backupValues(testbed), auth: { rbac: { rootPassword: 'retired' } } });
    await applySecret(testbed.space, 'vault', { 'etcd-root-password': 'current' });
    await release.apply({ auth: { rbac: { existingSecret: 'vault' } } });
    const writer = await startOwnWriter(testbed, release);
    const record = await release.record();
    const removeQuota = await requestBlockedRestore(testbed, release);

    await writer.section('this release');
    release.use(currentRelease(testbed));
    await release.apply({ auth: {} });
    await removeQuota();
    assert.equal((await release.setupJobs()).length, 1);
    assert.equal(await release.secret(NAME, 'etcd-root-password'), 'current');
    assert.deepEqual([await release.accepts('current'), await release.accepts('retired')], [true, false]);

    await writer.section('the earlier release again');
    await release.helm('rollback', release.release, '2', '--wait', '--wait-for-jobs');
    await release.untilReady(3);
    await writer.finish();
    assert.deepEqual(await release.record(), record);
    assert.match(await release.etcdctl('get', 'state'), /after the backup/);
  },
);

e2eTest('F41: a scale-down brings back the voters that could not leave', { minutes: 8 }, async (testbed) => {
  const { space } = testbed;
  const release = await openRelease(testbed);
  await release.apply({ terminationGracePeriodSeconds: 20 });
  await release.etcdctl('put', 'kept', 'yes');

  for (const pod of PODS.slice(1)) {
    await signalContainer({ testbed, space }, pod, 'agent', 'SIGSTOP');
  }
  await space.kubectl.must(['scale', 'statefulset', NAME, '--replicas=1']);
  await space.view.until('no member serves', () => PODS.every((pod) => !space.view.pod(pod)?.ready));

  await release.apply({ replicaCount: 1 });
  assert.match(await release.etcdctl('get', 'kept'), /yes/);
  assert.equal((await release.etcdctl('member', 'list')).trim().split('\n').length, 1);
});
