/** Moves in from etcd 3.4, whose members crash permanently if a member with 3.6 joins them. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ETCD_3_4 } from '../../scripts/tools/ensure-conda-tool.ts';
import { e2eTest } from './support/e2e-test.ts';
import { PLAIN_SET, startForeignEtcd } from './support/foreign-etcd.ts';
import { runCommands } from './support/manual-page.ts';
import { assertMoved, membershipOf, planByPage, readFromVolume, TARGET } from './support/migration-steps.ts';
import { manifestOf } from './support/test-cluster.ts';
import { startClients } from './support/unchanged-clients.ts';

e2eTest(
  'etcd 3.4 refuses members with 3.6, migrates to 3.5, and its snapshot is restored into 3.6',
  { minutes: 12 },
  async (testbed) => {
    const { space, folder } = testbed;
    const source = await startForeignEtcd(testbed, { ...PLAIN_SET, version: `v${ETCD_3_4}` });
    await source.etcdctl('snapshot', 'save', '/volume/saved.db');
    const before = await membershipOf(source.etcdctl);
    const clients = await startClients(testbed, source, ['http://etcd:2379']);
    const { run } = await planByPage(testbed, 'From a StatefulSet');
    await runCommands(
      testbed,
      "sed 's/version: v3.5.*/version: v3.6.16/' migration.yaml | kubectl apply -f -",
    );
    await space.view.until(
      'the version is refused',
      () => space.view.cluster(TARGET)?.status?.migration?.reason === 'SourceUnfit',
    );
    assert.deepEqual(await membershipOf(source.etcdctl), before);

    for (const section of ['Add the new members', 'Cut over', 'Clean up']) {
      await run(section);
    }
    await assertMoved(testbed, before.clusterId, clients);

    writeFileSync(join(folder, 'saved.gz'), await readFromVolume(testbed, 'saved.db'));
    writeFileSync(join(folder, 'cluster.json'), manifestOf({ spec: { security: { networkPolicy: true } } }));
    await runCommands(
      testbed,
      'kubectl etcd restore saved --new --from-file saved.gz --template cluster.json --yes',
    );
    assert.match(await runCommands(testbed, 'kubectl etcd shell saved -- get greeting'), /hello/);
  },
);
