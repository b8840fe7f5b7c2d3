/** The applications run on this machine, which must be able to reach the addresses of Services. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ensureApplications } from '../../../scripts/tools/ensure-applications.ts';
import { ensureOwnGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { GO_CLIENT } from '../../../scripts/tools/go-tools.ts';
import { backUp, put, restore } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { replacePods } from '../support/replace-pods.ts';
import { REPLACE } from '../support/restore-steps.ts';
import { seconds } from '../support/seconds.ts';
import { createClusterWithUsers } from './outside-access.ts';
import type { Application } from './start-applications.ts';
import { startApiServer, startClient, startCoreDns, startPatroni } from './start-applications.ts';

/** Patroni needs up to three of its 10 s cycles to take the leader lock again. */
const RECOVERY_MS_MAX = 120_000;

async function untilWorking({ name, check }: Application): Promise<void> {
  const deadline = AbortSignal.timeout(RECOVERY_MS_MAX);
  for (;;) {
    const error = await check().then(() => undefined, String);
    if (error === undefined) {
      return;
    }
    assert.ok(!deadline.aborted, `${name} does not work: ${error}`);
    await delay(500);
  }
}

e2eTest(
  'applications survive an upgrade, a lost member and a restore without a restart',
  { minutes: 15 },
  async (testbed) => {
    const users = [
      { name: 'kubernetes' },
      { name: 'patroni', prefix: '/service/', hasPassword: true },
      { name: 'coredns', prefix: '/skydns/' },
      { name: 'go', prefix: '/app/', hasPassword: true },
      { name: 'app', prefix: '/app/' },
    ] as const;
    const { cluster, mount } = await createClusterWithUsers(testbed, users, { version: 'v3.5.35' });
    await put(cluster, '/skydns/test/example/www', '{"host":"192.0.2.1"}');
    const of = (user: string) => mount(`demo-user-${user}-connection`);
    const apiServer = await startApiServer(testbed, await of('kubernetes'));
    const applications = [
      apiServer,
      await startPatroni(testbed, await of('patroni')),
      await startCoreDns(testbed, await of('coredns')),
      startClient(testbed, 'Go', await of('go'), [await ensureOwnGoTool(GO_CLIENT)]),
      startClient(testbed, 'Python', await of('app'), [
        join(ensureApplications(), 'python'),
        join(import.meta.dirname, 'python-client.py'),
      ]),
      startClient(testbed, 'Node', await of('app'), [
        process.execPath,
        join(import.meta.dirname, 'node-client.ts'),
      ]),
    ];
    const assertWorking = async (when: string): Promise<void> => {
      const startedMs = performance.now();
      const timed = async (each: Application) =>
        untilWorking(each).then(() => `${each.name} ${seconds(performance.now() - startedMs)}`);
      testbed.note(`working ${when}: ${(await Promise.all(applications.map(timed))).join(', ')}`);
    };
    await assertWorking('at the start');

    await cluster.edit({ version: 'v3.6.16' });
    await cluster.untilSettled({ size: 3, version: 'v3.6.16' });
    await assertWorking('after the upgrade');

    await replacePods(cluster, [cluster.leader()], { claims: true });
    await cluster.untilSettled({ size: 3 });
    await assertWorking('after the loss of the leader');

    await apiServer.kubectl('create', 'configmap', 'before');
    await backUp(cluster, 'good');
    await apiServer.kubectl('create', 'configmap', 'after');
    await restore(testbed.space, 'back', REPLACE);
    await assertWorking('after the restore');
    const cached = async () => {
      const { items } = JSON.parse(
        await apiServer.kubectl('get', '--raw=/api/v1/configmaps?resourceVersion=0'),
      );
      const names = items.map(({ metadata }: { metadata: { name: string } }) => metadata.name);
      assert.deepEqual([names.includes('before'), names.includes('after')], [true, false]);
    };
    await untilWorking({ name: 'the watch cache of kube-apiserver', check: cached });
  },
);
