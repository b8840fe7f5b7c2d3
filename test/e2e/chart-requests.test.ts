/** A release of the etcd chart changes only what its values ask for, and never keeps its parent from rolling back. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { until } from '../support/poll-until.ts';
import { e2eTest } from './support/e2e-test.ts';
import { ATOMIC, backupValues, FORCE, type HelmRelease, NAME, openRelease } from './support/helm-release.ts';
import { signalContainer } from './support/signal-container.ts';
import { openTerminal } from './support/terminal.ts';
import type { Testbed } from './support/testbed.ts';
import { startWriter } from './support/writer.ts';

const SMALLEST = { replicaCount: 1, auth: { rbac: { create: false } } };
const WAIT = ['--wait', '--wait-for-jobs'];

function applicationAt(commit: string): object {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'application' }, data: { commit } };
}

function why(testbed: Testbed) {
  return openTerminal(testbed, testbed.folder).why(testbed.space.namespace, NAME);
}

async function assertHeld(testbed: Testbed, release: HelmRelease, reason: RegExp): Promise<void> {
  const { kubectl } = testbed.space;
  assert.equal(await kubectl.must(['get', 'configmap/application', '-o=jsonpath={.data.commit}']), 'first');
  assert.equal((await release.history()).at(-1)?.status, 'deployed');
  const { line, details, diagnosis } = await why(testbed);
  assert.equal(diagnosis, 'RollbackHeld', line);
  assert.match(details, reason);
}

function testSecurity(): void {
  e2eTest(
    'TLS is enabled later, and the authentication of the application stays',
    { minutes: 12 },
    async (testbed) => {
      const { space } = testbed;
      const release = await openRelease(testbed);
      await release.apply(SMALLEST);
      await release.etcdctl('put', 'greeting', 'hello');
      await release.assertRefused(
        { replicaCount: 3, auth: {} },
        /First upgrade with these values and replicaCount=1/,
      );
      await release.apply({ replicaCount: 3 });
      await release.assertRefused(
        { tls: { enabled: true } },
        /First upgrade with these values and replicaCount=1/,
      );

      await release.apply({ replicaCount: 1, tls: { enabled: true } });
      await release.assertRefused({ tls: {} }, /Set tls.enabled=true/);
      await release.apply({ replicaCount: 3 });
      const writer = await startWriter({ testbed, space, name: NAME }, [], `${NAME}-connection`);
      await writer.untilMore(10);
      await writer.finish();

      const terminal = openTerminal(testbed, testbed.folder);
      const etcdctl = (words: string) =>
        terminal.type(`kubectl etcd -n ${space.namespace} shell ${NAME} -- ${words}`);
      assert.match(await etcdctl('get greeting'), /hello/);
      await etcdctl('user add root:secret');
      await etcdctl('auth enable');
      await release.apply({});
      assert.match(await etcdctl('--user=root:secret auth status'), /Status: true/);

      await etcdctl('--user=root:secret auth disable');
      await release.apply({ replicaCount: 1 });
      await release.helm('rollback', release.release, '1', ...WAIT);
      assert.match(await release.etcdctl('get', 'greeting'), /hello/);

      // Revision 3 has three members without TLS.
      await release.apply({});
      await release.helm('rollback', release.release, '3', ...WAIT);
      await release.untilReady(3);
      assert.match((await why(testbed)).details, /First upgrade with these values and replicaCount=1/);
      await release.apply({ tls: {} });
      assert.match(await release.etcdctl('get', 'greeting'), /hello/);
    },
  );
}

function testRollbacks(): void {
  e2eTest('the parent rolls back although etcd keeps its newer version', { minutes: 10 }, async (testbed) => {
    const { kubectl, view } = testbed.space;
    const release = await openRelease(testbed);
    release.bundle(applicationAt('first'));
    await release.apply({ ...SMALLEST, version: '3.5.35' });
    release.bundle(applicationAt('second'));
    await release.apply({ version: '3.6.16', auth: {}, extraVolumes: [{ name: 'extra', emptyDir: {} }] });
    await release.etcdctl('put', 'greeting', 'hello');
    const { uid } = view.pod(`${NAME}-0`) ?? {};

    await release.helm('rollback', release.release, '1', ...WAIT);
    await assertHeld(testbed, release, /does not downgrade/);
    assert.equal(view.pod(`${NAME}-0`)?.uid, uid);
    await kubectl.must(['delete', 'pod', `${NAME}-0`]);
    await release.untilReady(1);
    assert.match(await release.etcdctl('get', 'greeting'), /hello/);
    assert.equal(await release.accepts(), false);

    // Helm rolls back to the held revision, whose hook cannot see that this is a rollback.
    await release.assertRefused({ version: '3.5.35' }, /has been rolled back/, ATOMIC);
    await assertHeld(testbed, release, /does not downgrade/);

    await release.apply({ logLevel: 'warn' });
    assert.match((await why(testbed)).line, /healthy/);

    await release.helm('rollback', release.release, '1', ...FORCE, ...WAIT);
    await release.untilReady(1);
    await assertHeld(testbed, release, /does not downgrade/);
    assert.match(await release.etcdctl('get', 'greeting'), /hello/);
    await release.apply({ auth: SMALLEST.auth, extraVolumes: [] });
    assert.match((await why(testbed)).line, /healthy/);
    assert.doesNotMatch(
      await kubectl.must(['get', 'pod', `${NAME}-0`, '-o=jsonpath={.spec.volumes}']),
      /extra/,
    );
  });

  e2eTest(
    'the parent rolls back although etcd cannot give up its members',
    { minutes: 12 },
    async (testbed) => {
      const { space } = testbed;
      const release = await openRelease(testbed);
      release.bundle(applicationAt('first'));
      await release.apply(SMALLEST);
      release.bundle(applicationAt('second'));
      await release.apply({ replicaCount: 3 });
      const uids = () => [0, 1, 2].map((ordinal) => space.view.pod(`${NAME}-${ordinal}`)?.uid);
      const before = uids();

      await signalContainer({ testbed, space }, `${NAME}-0`, 'etcd', 'SIGSTOP');
      await space.view.until('the first member is down', () => !space.view.pod(`${NAME}-0`)?.ready);
      await release.helm('rollback', release.release, '1');
      await space.kubectl.must([
        'wait',
        ...(await release.setupJobs()),
        '--for=condition=Complete',
        '--timeout=50s',
      ]);
      await signalContainer({ testbed, space }, `${NAME}-0`, 'etcd', 'SIGCONT');
      await release.untilReady(3);
      assert.deepEqual(uids(), before);
      // The agent can report the end of the freeze later than the kubelet.
      await until(async () => (await why(testbed)).diagnosis === 'RollbackHeld');
      await assertHeld(testbed, release, new RegExp(`${NAME}-0`));

      await release.apply({ replicaCount: 1 });
      await release.untilReady(1);
      assert.match((await why(testbed)).line, /healthy/);
    },
  );
}

function testRestores(): void {
  e2eTest(
    'an old restore request runs neither over live data nor on a rebuilt release',
    { minutes: 15 },
    async (testbed) => {
      const { kubectl } = testbed.space;
      const release = await openRelease(testbed);
      const limited = { resources: { limits: { cpu: '1', memory: '512Mi' }, requests: { cpu: '50m' } } };
      await kubectl.must(['create', 'quota', 'strict', '--hard=persistentvolumeclaims=1,limits.cpu=20']);
      await release.apply({
        ...SMALLEST,
        backup: await backupValues(testbed),
        jobs: limited,
        agent: { ...release.values().agent, ...limited },
      });
      const stateIs = async (state: string) =>
        assert.equal((await release.etcdctl('get', 'state', '--print-value-only')).trim(), state);
      await release.etcdctl('put', 'state', 'old');
      await release.backUp('first');
      const time = new Date().toISOString();

      await release.assertRefused({ restore: { name: 'refused' }, version: '3.5.35' }, /does not downgrade/);
      const formation = ['get', 'configmap', `${NAME}-formation`, '-o=jsonpath={.data.chartRestore}'];
      assert.match(
        await kubectl.must(formation),
        /"refused"/,
        'a request ages although its upgrade is refused',
      );

      // The Job of this request cannot start, and is deleted.
      await release.etcdctl('put', 'state', 'live');
      const missing = { workVolume: { persistentVolumeClaim: { claimName: 'missing' } } };
      await release.assertRefused(
        { restore: { name: 'stuck' }, jobs: { ...limited, ...missing } },
        /deadline|timed out/,
        '--timeout=30s',
      );
      await kubectl.must(['delete', ...(await release.setupJobs())]);
      await release.assertRefused({ restore: { name: 'stuck' } }, /Failed|failed/);
      assert.match((await why(testbed)).details, /Its Job ended before it could start/);
      await release.assertRefused({ restore: { name: 'expired', notAfter: time } }, /Failed|failed/);
      assert.match((await why(testbed)).details, /restore.notAfter/);
      await stateIs('live');

      await release.apply({ restore: { name: 'incident', time } });
      await stateIs('old');
      await release.etcdctl('put', 'state', 'newer');
      await release.backUp('second');

      await release.uninstall();
      await kubectl.must(['delete', 'pvc,secret,configmap', `--selector=etcd.etcd.io/cluster=${NAME}`]);
      // Helm 3 does not look at the failed Job while it waits for the StatefulSet.
      await release.assertRefused({}, /Failed|failed|deadline/, '--timeout=90s');
      await kubectl.must(['wait', ...(await release.setupJobs()), '--for=condition=Failed', '--timeout=50s']);
      assert.match((await why(testbed)).details, /left over from an earlier cluster/);
      await release.apply({ restore: { name: 'rebuild' } });
      await stateIs('newer');
    },
  );
}

describe('a release of the etcd chart', () => {
  testSecurity();
  testRollbacks();
  testRestores();
});
