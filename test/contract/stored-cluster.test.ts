/** Reads the database of a real etcd without running etcd. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkRestoredDataDirectory } from '../../src/adapters/etcd/check-restored-data-directory.ts';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { readStoredPeers } from '../../src/adapters/etcd/read-offline-cluster-metadata.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';

for (const version of TRIED_ETCD_VERSIONS) {
  test(`the members, the cluster ID and the authentication state are read from the data of etcd ${version}`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'quorate-stored-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const dataDirectory = join(folder, 'data');
    await using addresses = await claimLoopbackAddresses();
    const clients = createEtcd3Clients();
    t.after(() => clients.close());
    const start = () => startEtcd({ version, address: addresses.of(0), dataDirectory, signal: t.signal });

    await using first = await start();
    const client = clients.of(first.clientUrl);
    const learnerUrl = `http://${addresses.of(1)}:2380`;
    const { header, member } = await client.cluster.memberAdd({ peerURLs: [learnerUrl], isLearner: true });
    await client.put('large').value('x'.repeat(100_000));
    await first.stop('SIGTERM');
    const peers = await readStoredPeers(dataDirectory);
    assert.deepEqual([...peers.values()].toSorted(), [first.peerUrl, learnerUrl].toSorted());
    assert.ok([...peers.keys()].includes(BigInt(member.ID).toString(16) as never));
    assert.equal(
      await checkRestoredDataDirectory(dataDirectory, false, t.signal),
      BigInt(header.cluster_id).toString(16),
    );

    await using second = await start();
    await (await client.user('root').create('password')).addRole(await client.role('root').create());
    await client.auth.authEnable();
    await second.stop('SIGTERM');
    await assert.rejects(checkRestoredDataDirectory(dataDirectory, false, t.signal), {
      code: 'BACKUP_NEEDS_TLS',
    });
    await checkRestoredDataDirectory(dataDirectory, true, t.signal);

    truncateSync(join(dataDirectory, 'member', 'snap', 'db'), 8_192);
    await assert.rejects(readStoredPeers(dataDirectory));
  });
}
