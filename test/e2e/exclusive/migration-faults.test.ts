/** Platforms, users and sources that do not cooperate with a migration. */

import assert from 'node:assert/strict';
import { pause } from '../../../src/runtime/abort-signals.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { runCommands } from '../support/manual-page.ts';
import {
  editMigration,
  membershipOf,
  pauseMigration,
  TARGET,
  untilMessage,
  untilState,
} from '../support/migration-steps.ts';
import { applyCluster } from '../support/test-cluster.ts';
import type { Testbed } from '../support/testbed.ts';

/** More than three times the silence after which a released member is removed. */
const DNS_OUTAGE_MS = 12_000;

function untilDeleted({ space: { view } }: Testbed): Promise<unknown> {
  return view.until('the cluster is deleted', () => view.cluster(TARGET) === undefined, 180_000);
}

e2eTest(
  'a running source survives kubectl scale, a DNS outage and a deletion after the cutover',
  { minutes: 10 },
  async (testbed) => {
    const { kubectl, view } = testbed.space;
    const { source, before } = await pauseMigration(testbed, 1);
    const removal = await kubectl.run([
      'patch',
      'etcdcluster',
      TARGET,
      '--type=json',
      '-p',
      '[{"op":"remove","path":"/spec/migration"}]',
    ]);
    assert.match(removal.stderr, /migration cannot be removed/);

    await kubectl.must(['scale', 'statefulset', TARGET, '--replicas=1']);
    await editMigration(testbed, { action: 'CutOver' });
    const [release = ''] = await untilMessage(testbed, /Release the source member etcd-0/);
    assert.equal((await membershipOf(source.etcdctl)).members.length, 4);

    const select = (app: string) => kubectl.must(['set', 'selector', 'service/etcd-headless', `app=${app}`]);
    await select('nothing');
    await untilMessage(testbed, /etcd-0 does not respond/);
    await pause(DNS_OUTAGE_MS, testbed.signal);
    await runCommands(testbed, release);
    await untilMessage(testbed, /etcd-0 is released and does not respond/);
    await pause(DNS_OUTAGE_MS, testbed.signal);
    await select('etcd');
    await untilMessage(testbed, /Stop the source member etcd-0/);

    const uids = () => [0, 1, 2].map((ordinal) => view.pod(`${TARGET}-${ordinal}`)?.uid);
    const running = uids();
    await kubectl.must(['delete', 'etcdcluster', TARGET, '--cascade=foreground', '--wait=false']);
    const [handBack = ''] = await untilMessage(testbed, /deletion is pending.*hand the cluster back/);
    assert.match(await runCommands(testbed, `kubectl etcd why ${TARGET} || true`), /deletion is pending/);
    await source.etcdctl('put', 'pending', 'yes');
    assert.deepEqual(uids(), running);
    await runCommands(testbed, handBack);
    await untilDeleted(testbed);
    assert.deepEqual(await membershipOf(source.etcdctl), before);
    await source.etcdctl('put', 'alone', 'yes');
  },
);

e2eTest(
  'a foreground deletion hands the cluster back, also after a scale to zero',
  { minutes: 10 },
  async (testbed) => {
    const { kubectl, view } = testbed.space;
    const { source, before } = await pauseMigration(testbed, 3);
    const { uid } = view.pod(`${TARGET}-0`) ?? {};
    await testbed.operator.stop();
    await kubectl.must(['scale', 'statefulset', TARGET, '--replicas=0']);
    await view.until('the new Pods are gone', () =>
      [0, 1, 2].every((ordinal) => !view.pod(`${TARGET}-${ordinal}`)),
    );
    assert.deepEqual(await membershipOf(source.etcdctl), before, 'the members leave without the operator');
    await testbed.operator.start();
    await view.until(
      'the size is restored',
      () => view.pod(`${TARGET}-1`)?.ready && view.pod(`${TARGET}-0`)?.uid !== uid,
      180_000,
    );
    await untilMessage(testbed, /majority on its own/);

    await testbed.operator.stop();
    await kubectl.must(['delete', 'etcdcluster', TARGET, '--cascade=foreground', '--wait=false']);
    await kubectl.must(['wait', '--for=delete', `configmap/${TARGET}-config`, '--timeout=50s']);
    await kubectl.must(['scale', 'statefulset', TARGET, '--replicas=0']);
    await testbed.operator.start();
    await untilDeleted(testbed);
    assert.deepEqual(await membershipOf(source.etcdctl), before);
    for (const object of [
      `service/${TARGET}-peer`,
      `role/${TARGET}-agent`,
      `configmap/${TARGET}-migration-owner`,
    ]) {
      await kubectl.must(['wait', '--for=delete', object, '--timeout=50s']);
    }
  },
);

e2eTest(
  'a cluster that was deleted without leaving gives the source its quorum back',
  { minutes: 10 },
  async (testbed) => {
    const { kubectl } = testbed.space;
    const { source, before, cluster } = await pauseMigration(testbed, 1);
    await editMigration(testbed, { action: 'CutOver' });
    await untilState(testbed, 'Retiring');
    const migration = { endpoints: [], ...cluster.object().spec.migration };
    await editMigration(testbed, { releasedMembers: ['etcd-0'] });
    await kubectl.must(['annotate', 'etcdcluster', TARGET, 'etcd.etcd.io/abandon-source=true']);
    await kubectl.must(['delete', 'etcdcluster', TARGET], { timeoutMs: 180_000 });

    const again = await applyCluster(testbed, { name: TARGET, spec: { migration, security: {} } });
    await untilMessage(testbed, /etcd\.etcd\.io\/adopt/);
    assert.match(again.status().migration?.wayBack ?? '', /may hold voting members of the source/);
    await kubectl.must(['annotate', 'etcdcluster', TARGET, 'etcd.etcd.io/adopt=true']);
    await untilState(testbed, 'Retiring');
    await source.etcdctl('put', 'again', 'yes');
    await kubectl.must(['delete', 'etcdcluster', TARGET], { timeoutMs: 180_000 });
    assert.deepEqual(await membershipOf(source.etcdctl), before);
  },
);

e2eTest(
  'a hand-back points the Service of the clients at the source again',
  { minutes: 10 },
  async (testbed) => {
    const { kubectl, view } = testbed.space;
    const { source, before } = await pauseMigration(testbed, 3, testbed.space, { isBare: true });
    const selector = () => kubectl.must(['get', 'service', 'etcd', '-o=jsonpath={.spec.selector}']);
    const original = await selector();
    // The command waits for the user to stop a bare Pod, and ends when the cluster is gone.
    const cutover = runCommands(
      testbed,
      `kubectl etcd migrate ${TARGET} --cut-over --service etcd --yes || true`,
    );
    await view.until(
      'a member is released',
      () => view.cluster(TARGET)?.spec.migration?.releasedMembers,
      180_000,
    );
    assert.notEqual(await selector(), original);
    await kubectl.must(['delete', 'etcdcluster', TARGET, '--wait=false']);
    const [handBack = ''] = await untilMessage(testbed, /deletion is pending.*hand the cluster back/);
    await runCommands(testbed, handBack);
    await Promise.all([untilDeleted(testbed), cutover]);
    assert.equal(await selector(), original);
    assert.deepEqual(await membershipOf(source.etcdctl), before);
  },
);

e2eTest(
  'the members leave a source in another namespace when their own is deleted after the cutover',
  { minutes: 10, namespaces: 2 },
  async (testbed) => {
    const { source, before } = await pauseMigration(testbed, 1, testbed.spaces[1]);
    await editMigration(testbed, { action: 'CutOver' });
    await untilState(testbed, 'Retiring');
    await testbed.kubectl.must(['delete', 'namespace', testbed.space.namespace, '--wait=false']);
    const [abandon = ''] = await untilMessage(testbed, /deletion is pending. No agent can confirm/);
    assert.deepEqual(await membershipOf(source.etcdctl), before);
    await source.etcdctl('put', 'alone', 'yes');
    await runCommands(testbed, abandon);
    await untilDeleted(testbed);
  },
);

e2eTest(
  'a source that returns empty stops the migration, and the learner has the data',
  { minutes: 10 },
  async (testbed) => {
    const { kubectl, view } = testbed.space;
    const { source, before, cluster } = await pauseMigration(testbed, 1);
    // The operator returns when the revision of the source has passed the one of the checks.
    await testbed.operator.stop();
    const { uid } = view.pod('etcd-0') ?? {};
    const learner = view.pod(`${TARGET}-0`)?.uid;
    await kubectl.must(['delete', 'pvc', 'data-etcd-0', '--wait=false']);
    await kubectl.must(['delete', 'pod', 'etcd-0']);
    await view.until(
      'the source is back',
      () => view.pod('etcd-0')?.uid !== uid && view.pod('etcd-0')?.ready,
    );
    for (let count = 0; count < 20; count++) {
      await source.etcdctl('put', 'heartbeat', String(count));
    }
    assert.equal((await membershipOf(source.etcdctl)).clusterId, before.clusterId);
    await editMigration(testbed, { action: 'CutOver' });
    await testbed.operator.start();

    const [recover = ''] = await untilMessage(testbed, /migration has stopped.*returned empty/);
    await view.until('the Pod of the learner is replaced', () => {
      const pod = view.pod(`${TARGET}-0`);
      return pod?.uid !== learner && pod?.phase === 'Running';
    });
    await view.until('a survivor is offered', () => cluster.status().quorumLoss?.canRecoverFromSurvivor);
    assert.equal(cluster.status().phase, 'Failed');
    await runCommands(testbed, `${recover} --yes`);
    await untilMessage(testbed, /recovery has ended the migration/);
    await cluster.untilSettled({ size: 3 }, 300_000);
    assert.match(await runCommands(testbed, `kubectl etcd shell ${TARGET} -- get greeting`), /hello/);
    assert.deepEqual(await membershipOf(source.etcdctl), before);
  },
);
