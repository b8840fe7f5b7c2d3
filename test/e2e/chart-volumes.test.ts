/** Adopts the volumes that a release of the etcd chart has left. */

import assert from 'node:assert/strict';
import { EXISTING_SECRET_VALUES, storeRootPassword } from './support/chart-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { NAME, openRelease } from './support/helm-release.ts';
import { applyCluster } from './support/test-cluster.ts';

const PASSWORD = 'old-secret';

e2eTest(
  'the volumes of an uninstalled release are adopted with their password',
  { minutes: 12 },
  async (testbed) => {
    const { kubectl, view } = testbed.space;
    const release = await openRelease(testbed);
    await storeRootPassword(testbed, PASSWORD);
    await release.apply({ replicaCount: 3, ...EXISTING_SECRET_VALUES });
    await release.etcdctl('put', 'greeting', 'hello');
    await release.uninstall();

    const cluster = await applyCluster(testbed, {
      name: NAME,
      spec: { size: 3, storage: { size: '8Gi' }, security: {} },
      annotations: { 'etcd.etcd.io/adopt': 'true' },
    });
    await view.until('the status names the missing settings', () =>
      /authentication enabled/.test(cluster.status().message ?? ''),
    );
    testbed.note(cluster.status().message ?? '');
    const rootPasswordSecret = {
      name: EXISTING_SECRET_VALUES.auth.rbac.existingSecret,
      key: 'etcd-root-password',
    };
    await cluster.edit({
      security: { auth: { enabled: true, allowPlainText: true, unmanaged: 'Keep', rootPasswordSecret } },
    });
    await cluster.untilSettled({ size: 3 });
    const get = ['etcdctl', '--command-timeout=30s', `--user=root:${PASSWORD}`, 'get', 'greeting'];
    assert.match(await kubectl.must(['exec', `${NAME}-0`, '--', ...get]), /hello/);
  },
);
