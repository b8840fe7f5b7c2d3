/** A switch from another chart keeps what runs, and a release of the last version upgrades in place. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { HELPER_LABEL } from '../../scripts/e2e/strict-namespace.ts';
import { LAST_RELEASE_COMMIT, whyNotBuilt } from '../../scripts/tools/ensure-earlier-release.ts';
import { bareContainer, barePod } from './support/bare-pod.ts';
import { FAILING_HOOK } from './support/chart-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { currentRelease, EARLIER_RELEASE, earlierRelease } from './support/earlier-release.ts';
import { BITNAMI, type Layout, startForeignEtcd } from './support/foreign-etcd.ts';
import { writeForeignChart } from './support/foreign-release.ts';
import { type HelmRelease, NAME, openRelease } from './support/helm-release.ts';
import type { Testbed } from './support/testbed.ts';

const LAYOUT: Layout = { ...BITNAMI, name: NAME, headless: `${NAME}-headless` };

/** With these labels, the new Pods match the selector of the old StatefulSet. */
const SAME_SELECTOR = { podLabels: { app: NAME, [HELPER_LABEL]: NAME } };

/** Installs the old chart. Its Pods have a root password, but etcd has authentication disabled. */
async function installOldChart(testbed: Testbed, layout = LAYOUT) {
  const release = await openRelease(testbed);
  await release.helm('install', release.release, writeForeignChart(testbed, layout));
  const source = await startForeignEtcd(testbed, layout, true);
  await source.etcdctl('auth', 'disable');
  release.change({ version: LAYOUT.version, autoCompactionRetention: '', auth: { rbac: { create: false } } });
  return { release, source };
}

/** Fails after the hook of the etcd chart, and checks that a deleted Pod still returns. */
async function failInParentHook({ space: { kubectl, view } }: Testbed, release: HelmRelease): Promise<void> {
  release.bundle(FAILING_HOOK);
  await release.assertRefused({}, /"Invalid" is invalid/);
  release.bundle();
  const { uid } = view.pod(`${NAME}-1`) ?? {};
  await kubectl.must(['delete', 'pod', `${NAME}-1`]);
  await view.until(
    'the Pod returns',
    () => view.pod(`${NAME}-1`)?.uid !== uid && view.pod(`${NAME}-1`)?.ready,
  );
}

function policyOf(name: string, spec: object): object {
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name }, spec };
}

function testSwitches(): void {
  e2eTest('a switch keeps authentication disabled and strangers out', { minutes: 12 }, async (testbed) => {
    const { kubectl, view } = testbed.space;
    const { release, source } = await installOldChart(testbed);
    const etcd = { matchLabels: { app: NAME } };
    const from = [
      etcd,
      { matchLabels: { [HELPER_LABEL]: 'friend' } },
      { matchLabels: { [`${NAME}-client`]: 'true' } },
    ];
    const probes = ['friend', 'stranger'].map((name) =>
      barePod(name, {
        containers: [
          {
            ...bareContainer(name, source.image, ['etcd', '--data-dir=/data/etcd', '--log-level=error']),
            volumeMounts: [{ name: 'data', mountPath: '/data' }],
          },
        ],
        volumes: [{ name: 'data', emptyDir: {} }],
      }),
    );
    const items = [
      policyOf('egress', { podSelector: {}, policyTypes: ['Egress'], egress: [{}] }),
      policyOf('allow-list', {
        podSelector: etcd,
        ingress: [{ from: from.map((podSelector) => ({ podSelector })) }],
      }),
      ...probes,
    ];
    await kubectl.must(['create', '-f', '-'], {
      input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
    });
    await kubectl.must(['delete', 'networkpolicy', 'applications']);
    await view.until('the clients run', () => view.pod('friend')?.ready && view.pod('stranger')?.ready);
    const reaches = async (pod: string) =>
      (
        await kubectl.run([
          'exec',
          pod,
          '--',
          'etcdctl',
          `--endpoints=http://${NAME}:2379`,
          'get',
          'greeting',
        ])
      ).code === 0;
    assert.deepEqual([await reaches('friend'), await reaches('stranger')], [true, false]);

    await release.assertRefused({}, /Set networkPolicy.allowExternal=false\./);
    release.change({ podLabels: etcd.matchLabels, networkPolicy: { allowExternal: false } });
    await release.assertRefused({ auth: {} }, /reports that it is disabled/);
    await failInParentHook(testbed, release);
    await release.apply({});
    assert.deepEqual([await reaches('friend'), await reaches('stranger')], [true, false]);
  });

  e2eTest(
    'a switch keeps its StatefulSet through later upgrades, and can return',
    { minutes: 12 },
    async (testbed) => {
      const { kubectl } = testbed.space;
      const { release, source } = await installOldChart(testbed);
      const uidOf = () => kubectl.must(['get', 'statefulset', NAME, '-o=jsonpath={.metadata.uid}']);
      const uid = await uidOf();
      const tight = { ...SAME_SELECTOR, extraArgs: { 'quota-backend-bytes': '20000' } };
      await release.assertRefused(tight, /lower the quota of the database, which has \d+ bytes/);
      await release.apply(SAME_SELECTOR);
      // With the unused signing key in place, Helm 3.20 could not roll back.
      const secrets = ['get', 'secret', NAME, `${NAME}-jwt-token`, '--ignore-not-found', '-o=name'];
      assert.equal((await kubectl.must(secrets)).trim(), `secret/${NAME}`);
      await failInParentHook(testbed, release);
      await release.apply({});
      await release.assertRefused({ persistence: { size: '9Gi' } }, /--cascade=orphan/);

      await release.helm('rollback', release.release, '1', '--wait');
      await kubectl.must(['rollout', 'status', `statefulset/${NAME}`, '--timeout=200s'], {
        timeoutMs: 210_000,
      });
      assert.match(await source.etcdctl('get', 'greeting'), /hello/);
      assert.equal(await uidOf(), uid);
    },
  );
}

function testLastRelease(): void {
  const options = { minutes: 20, lenient: EARLIER_RELEASE, skip: whyNotBuilt(LAST_RELEASE_COMMIT) };

  e2eTest('a switch that the last version has begun continues', options, async (testbed) => {
    const { view } = testbed.space;
    // Kubernetes restarts the first new Pod while the second one is down, which five members can afford.
    const { release, source } = await installOldChart(testbed, { ...LAYOUT, size: 5 });
    // The last version takes a root password in the Pods as proof that authentication is enabled.
    await source.etcdctl('auth', 'enable');
    release.change({ replicaCount: 5, auth: {} });
    release.use(await earlierRelease(testbed, LAST_RELEASE_COMMIT));
    // Only one new Pod can be scheduled.
    const podLabels = { ...SAME_SELECTOR.podLabels, switched: 'yes' };
    const term = { topologyKey: 'kubernetes.io/os', labelSelector: { matchLabels: { switched: 'yes' } } };
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
    await release.assertRefused({ podLabels, affinity }, /deadline exceeded|timed out/, '--timeout=60s');
    await view.until('a new Pod cannot be scheduled', () => view.pod(`${NAME}-3`)?.labels['switched']);

    release.use(currentRelease(testbed));
    await release.apply(SAME_SELECTOR);
    assert.match(await release.etcdctl('get', 'greeting'), /hello/);
  });
}

describe('a release', () => {
  testSwitches();
  testLastRelease();
});
