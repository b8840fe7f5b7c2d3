/** The values of the Bitnami chart that change what the Jobs and the agents do. */

import assert from 'node:assert/strict';
import { STRICT_LABEL } from '../../scripts/e2e/strict-namespace.ts';
import { bareContainer, barePod } from './support/bare-pod.ts';
import { assertRootPassword, EXISTING_SECRET_VALUES, storeRootPassword } from './support/chart-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { backupValues, NAME, openRelease } from './support/helm-release.ts';
import { openTerminal } from './support/terminal.ts';
import type { Testbed } from './support/testbed.ts';

const PORTS = { client: 4001, peer: 7001, metrics: 9090 };
const SERVICE_PORT = 8080;
const CLAIM = 'snapshots';
const OLD_SNAPSHOT = 'db-2025-01-31_00-30';

/** Returns a schedule that is not due during a test. */
const schedule = (): string => `0 0 1 ${((new Date().getUTCMonth() + 6) % 12) + 1} *`;

async function create({ space }: Testbed, kind: string, name: string, spec: object): Promise<void> {
  const input = JSON.stringify({ apiVersion: 'v1', kind, metadata: { name }, spec });
  await space.kubectl.must(['create', '-f', '-'], { input });
}

async function checkPlugin(testbed: Testbed): Promise<void> {
  const { type } = openTerminal(testbed, testbed.folder);
  const plugin = `kubectl etcd --namespace ${testbed.space.namespace}`;
  assert.match(await type(`${plugin} status ${NAME} -o json`), new RegExp(`svc:${SERVICE_PORT}`));
  await type(`${plugin} why ${NAME}`);
  const plan = await type(`${plugin} migrate my-etcd --plan --from statefulset/${NAME}`);
  assert.match(plan, new RegExp(`:${PORTS.client}`));
}

/** With an injected sidecar, the log of a Job is deleted, so the second Job runs without the webhook. */
async function checkDefragmentation({ space: { kubectl, namespace } }: Testbed): Promise<void> {
  for (const [job, label] of Object.entries({
    injected: `${STRICT_LABEL}-`,
    logged: `${STRICT_LABEL}=true`,
  })) {
    await kubectl.must(['create', 'job', job, `--from=cronjob/${NAME}-defrag`]);
    await kubectl.must(['wait', `job/${job}`, '--for=condition=Complete', '--timeout=50s']);
    await kubectl.must(['label', 'namespace', namespace, label]);
  }
  assert.match(await kubectl.must(['logs', 'job/logged']), /nothing more to defragment/);
}

/** Stores a snapshot as the CronJob of the Bitnami chart does. */
async function saveOldSnapshot(testbed: Testbed, flags: readonly string[]): Promise<void> {
  const { kubectl } = testbed.space;
  const image = await kubectl.must([
    'get',
    'pod',
    `${NAME}-0`,
    '-o=jsonpath={.spec.containers[?(@.name=="etcd")].image}',
  ]);
  const command = ['etcdctl', ...flags, 'snapshot', 'save', `/snapshots/${OLD_SNAPSHOT}`];
  const volumeMounts = [{ name: CLAIM, mountPath: '/snapshots' }];
  const pod = barePod('snapshotter', {
    restartPolicy: 'OnFailure',
    securityContext: JSON.parse(
      await kubectl.must(['get', 'pod', `${NAME}-0`, '-o=jsonpath={.spec.securityContext}']),
    ),
    containers: [{ ...bareContainer('etcdctl', image, command), volumeMounts }],
    volumes: [{ name: CLAIM, persistentVolumeClaim: { claimName: CLAIM } }],
  });
  await kubectl.must(['create', '-f', '-'], { input: JSON.stringify(pod) });
  await kubectl.must([
    'wait',
    'pod/snapshotter',
    '--for=jsonpath={.status.phase}=Succeeded',
    '--timeout=50s',
  ]);
}

e2eTest(
  'a release with other ports is defragmented, backed up and restored',
  { minutes: 10 },
  async (testbed) => {
    const release = await openRelease(testbed);
    const resources = { requests: { storage: '1Gi' } };
    await create(testbed, 'PersistentVolumeClaim', CLAIM, { accessModes: ['ReadWriteOnce'], resources });
    await release.apply({
      replicaCount: 2,
      containerPorts: PORTS,
      service: { ports: { client: SERVICE_PORT } },
      metrics: { useSeparateEndpoint: true },
      defrag: { enabled: true, cronjob: { schedule: schedule() } },
      disasterRecovery: { enabled: true, pvc: { existingClaim: CLAIM }, cronjob: { schedule: schedule() } },
    });
    const endpoint = await release.secret(`${NAME}-connection`, 'endpoint');
    const endpoints = await release.secret(`${NAME}-connection`, 'endpoints');
    assert.ok(endpoint.endsWith(`:${SERVICE_PORT}`), endpoint);
    const etcdctl = (...args: string[]) => release.etcdctl(`--endpoints=${endpoints}`, ...args);
    await etcdctl('put', 'state', 'old snapshot');
    const password = await release.secret(`${NAME}-connection`, 'password');
    await saveOldSnapshot(testbed, [`--endpoints=${endpoints.split(',')[0]}`, `--user=root:${password}`]);

    await etcdctl('put', 'state', 'backed up');
    await release.backUp('first');
    await etcdctl('put', 'other', 'key');
    await release.backUp('second');
    await checkDefragmentation(testbed);
    await release.assertRefused({ containerPorts: { ...PORTS, peer: 2380 } }, /peer port cannot change/);

    await etcdctl('put', 'state', 'later');
    await release.apply({ restore: { name: 'newest' } });
    assert.match(await etcdctl('get', 'state'), /backed up/);
    await release.apply({ restore: { name: 'old', path: OLD_SNAPSHOT } });
    assert.match(await etcdctl('get', 'state'), /old snapshot/);
    assert.equal((await etcdctl('member', 'list')).match(/:7001, .*:4001, false/g)?.length, 2);

    // A migration does not support two members.
    await release.apply({ replicaCount: 3 });
    await checkPlugin(testbed);
  },
);

e2eTest('an ephemeral release starts empty with its password', { minutes: 10 }, async (testbed) => {
  const { kubectl, view } = testbed.space;
  const release = await openRelease(testbed);
  await storeRootPassword(testbed, 'plum\n');
  await release.apply({ replicaCount: 1, persistence: { enabled: false }, ...EXISTING_SECRET_VALUES });
  await release.etcdctl('put', 'greeting', 'hello');

  const pod = `${NAME}-0`;
  const { uid } = view.pod(pod) ?? {};
  await kubectl.must(['delete', 'pod', pod, '--wait=false']);
  await view.until('the Pod is replaced', () => view.pod(pod)?.uid !== uid && view.pod(pod)?.ready);
  assert.equal(await release.accepts(), false, 'a ready Pod requires the password');
  await assertRootPassword(testbed, 'plum');
  assert.equal(await release.etcdctl('get', 'greeting'), '');
  assert.match(await kubectl.must(['logs', pod, '-c', 'agent']), /All data of cluster \w+ was lost/);

  await release.etcdctl('put', 'greeting', 'again');
  await release.apply({ replicaCount: 2, backup: await backupValues(testbed) });
  await release.apply({ logLevel: 'warn' });
  assert.match(await release.etcdctl('get', 'greeting'), /again/, 'two members keep their data in a rollout');
  await release.backUp('first');
  await release.etcdctl('put', 'greeting', 'later');
  const before = view.pod(pod)?.uid;
  await release.apply({ restore: { name: 'mistake' } });
  assert.match(await release.etcdctl('get', 'greeting'), /again/);
  assert.equal(view.pod(pod)?.uid, before, 'a restore keeps the Pods, which hold the earlier data');
  await release.assertRefused({ persistence: { enabled: true } }, /Set persistence.enabled=false/);
});

e2eTest('a release starts empty after its PVCs were deleted on request', { minutes: 10 }, async (testbed) => {
  const { kubectl } = testbed.space;
  const release = await openRelease(testbed);
  const policy = (whenDeleted: string) => ({
    persistentVolumeClaimRetentionPolicy: { enabled: true, whenDeleted },
  });
  await release.apply({ replicaCount: 1, terminationGracePeriodSeconds: '15', ...policy('Delete') });
  await release.etcdctl('put', 'greeting', 'hello');
  // The hook deletes a StatefulSet in the same way to change its immutable fields.
  await kubectl.must(['delete', 'statefulset', NAME, '--cascade=orphan']);
  await release.apply({ logLevel: 'warn' });
  assert.match(await release.etcdctl('get', 'greeting'), /hello/);

  await release.helm('uninstall', release.release);
  await release.apply(policy('Retain'));
  assert.equal(await release.etcdctl('get', 'greeting'), '');

  await release.helm('uninstall', release.release);
  await kubectl.must(['delete', 'pvc', `--selector=etcd.etcd.io/cluster=${NAME}`, '--wait=false']);
  await release.assertRefused({}, /its PVCs are gone.*delete configmap shop-etcd-formation/);
  await kubectl.must(['delete', 'configmap', `${NAME}-formation`]);
  await release.helm('uninstall', release.release);
  await release.apply({});
  await release.etcdctl('put', 'greeting', 'again');
});
