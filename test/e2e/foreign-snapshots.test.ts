/** Restores snapshots that quorate did not write: from a volume, and from a local file. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { e2eTest } from './support/e2e-test.ts';
import { BITNAMI, ROOT_PASSWORD, startForeignEtcd } from './support/foreign-etcd.ts';
import { runCommands } from './support/manual-page.ts';
import { readFromVolume } from './support/migration-steps.ts';
import { clusterOf, manifestOf } from './support/test-cluster.ts';
import type { Testbed } from './support/testbed.ts';
import { untilObject } from './support/watch-object.ts';

/** Follows the advice for a restore Job that the default policy of the namespace cuts off from the API server. */
async function allowBlockedJob(testbed: Testbed): Promise<void> {
  const { space } = testbed;
  const name = await space.view.until(
    'the cluster names its restore',
    () => /EtcdRestore (\S+) is in state/.exec(space.view.cluster('saved')?.status?.message ?? '')?.[1],
  );
  await untilObject(testbed, {
    kind: 'etcdrestore',
    name,
    what: 'the status names the setting',
    check: (restore) => /has not reported.*security\.networkPolicy/.test(JSON.stringify(restore)),
  });
  await clusterOf(testbed, space, 'saved').edit({ security: { networkPolicy: true } });
  await space.kubectl.must(['delete', 'job', `${name}-restore`]);
}

e2eTest(
  'snapshots of another tool are restored from a volume and from a local file',
  { minutes: 12 },
  async (testbed) => {
    const { space, folder } = testbed;
    const source = await startForeignEtcd(testbed, { ...BITNAMI, size: 1 });
    await source.etcdctl('snapshot', 'save', '/volume/db-2026-12-20_02-00');
    await space.kubectl.must(['delete', 'statefulset', 'etcd', '--cascade=foreground']);
    writeFileSync(join(folder, 'snapshot.bin'), await readFromVolume(testbed, 'db-2026-12-20_02-00'));
    const restore = 'kubectl etcd restore saved --new --from-file snapshot.bin --template cluster.json --yes';

    writeFileSync(join(folder, 'cluster.json'), manifestOf({ spec: { size: 1 } }));
    const [refusal] = await Promise.all([runCommands(testbed, `! ${restore}`), allowBlockedJob(testbed)]);
    assert.match(refusal, /Uploading snapshot.bin: 100%/);
    assert.match(refusal, /"keepRootPassword":true.* to spec\.clusterTemplate\.security\.auth/);
    await space.view.until('the empty cluster is deleted', () => space.view.clusters().length === 0);

    const auth = { enabled: true, unmanaged: 'Keep', keepRootPassword: true, allowPlainText: true } as const;
    const security = { auth, networkPolicy: true };
    writeFileSync(join(folder, 'cluster.json'), manifestOf({ spec: { size: 1, security } }));
    await runCommands(testbed, restore);
    const asRoot = (...args: string[]) =>
      space.kubectl.must([
        'exec',
        'saved-0',
        '--',
        'etcdctl',
        '--dial-timeout=30s',
        `--user=root:${ROOT_PASSWORD}`,
        ...args,
      ]);
    assert.match(await asRoot('get', 'greeting'), /hello/);

    await asRoot('put', 'greeting', 'changed');
    const spec = {
      clusterName: 'saved',
      restoreType: 'Replace',
      skipHashCheck: true,
      source: { storageType: 'Local', local: { claimName: 'data-etcd-0' }, path: 'data/member/snap/db' },
    };
    await space.kubectl.must(['create', '-f', '-'], {
      input: JSON.stringify({
        apiVersion: 'etcd.etcd.io/v1alpha1',
        kind: 'EtcdRestore',
        metadata: { name: 'copied' },
        spec,
      }),
    });
    await space.kubectl.must(
      ['wait', 'etcdrestore/copied', '--for=jsonpath={.status.phase}=Completed', '--timeout=200s'],
      { timeoutMs: 210_000 },
    );
    assert.match(await asRoot('get', 'greeting'), /hello/);
    assert.match(await asRoot('user', 'list'), /app/);
  },
);
