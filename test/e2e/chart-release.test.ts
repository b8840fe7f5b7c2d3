/** One release of the etcd chart with the narrowest policies, through a restore and a recovery. */

import assert from 'node:assert/strict';
import { e2eTest } from './support/e2e-test.ts';
import { backupValues, NAME, openRelease } from './support/helm-release.ts';
import { requestEviction } from './support/replace-pods.ts';

e2eTest(
  'a release of the chart installs, restores and recovers in a strict namespace',
  { minutes: 15 },
  async (testbed) => {
    const { kubectl, view } = testbed.space;
    const release = await openRelease(testbed);
    const read = async () => (await release.etcdctl('get', 'key', '--print-value-only')).trim();

    await release.apply({
      replicaCount: 3,
      backup: await backupValues(testbed),
      networkPolicy: { allowExternal: false, allowExternalEgress: false },
      commonLabels: { team: 'shop' },
    });
    const unlabeled = ['get', 'secrets,configmaps', '--selector=etcd.etcd.io/cluster,!team', '--output=name'];
    assert.equal(await kubectl.must(unlabeled), '');

    await release.etcdctl('put', 'key', 'backed up');
    await release.backUp('first');
    await release.etcdctl('put', 'key', 'later');
    await release.apply({ restore: { name: 'undo' } });
    assert.equal(await read(), 'backed up');

    await release.etcdctl('put', 'key', 'survives');
    const lost = [`${NAME}-1`, `${NAME}-2`];
    await kubectl.must(['delete', 'pvc', '--wait=false', ...lost.map((pod) => `data-${pod}`)]);
    await kubectl.must(['delete', 'pod', ...lost]);
    await view.until('the survivor is not ready', () => view.pod(`${NAME}-0`)?.ready === false);
    assert.match(await requestEviction(testbed.space, `${NAME}-0`), /disruption budget/);

    await release.apply({ restore: { name: 'recover', survivor: 'Newest' } });
    assert.equal(await read(), 'survives');
    await release.assertRefused({ tls: { enabled: true } }, /only while the cluster has one member/);
  },
);
