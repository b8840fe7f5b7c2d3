/**
 * F88 with plain etcd. A member renames a received snapshot to `db` and does not sync the directory. It then closes its
 * old database, which stores the new consistent index in it. If this test fails, etcd has fixed the bug.
 */

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Etcd3 } from 'etcd3';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { mountFaultyDisk, NO_FAULTY_DISKS } from '../support/faulty-disk.ts';
import { temporaryFolder } from '../support/local-cluster-fixture.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { until } from '../support/poll-until.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';

const KEYS = 100;

/**
 * ext4 commits its journal, and the rename with it, when a synced file gets a new block. With free pages, neither the
 * old nor the received database needs one. The value has whole blocks, so the WAL still ends early in a block.
 */
async function createFreePages(client: Etcd3): Promise<void> {
  await client.put('filler').value(Buffer.alloc(64 * 4096, 'x'));
  const { header } = await client.delete().key('filler');
  await client.kv.compact({ revision: header.revision, physical: true });
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F88: after a power cut, etcd ${version} serves without the snapshot that it had installed`, {
    skip: NO_FAULTY_DISKS,
  }, async (t) => {
    await using addresses = await claimLoopbackAddresses();
    const clients = createEtcd3Clients();
    t.after(() => clients.close());
    const disk = mountFaultyDisk(t, 600);
    const folders = [temporaryFolder(t), temporaryFolder(t), disk.path];
    const catchUp = `${version.startsWith('3.5') ? 'experimental-' : ''}snapshot-catchup-entries`;
    const start = (member: number) =>
      startEtcd({
        version,
        name: `m${member}`,
        address: addresses.of(member),
        dataDirectory: join(folders[member] ?? '', 'data'),
        extraConfig: {
          'initial-cluster': [0, 1, 2].map((each) => `m${each}=http://${addresses.of(each)}:2380`).join(),
          'initial-cluster-token': 'power-cut',
          'snapshot-count': 20,
          [catchUp]: 10,
        },
        signal: t.signal,
      });

    const members = await Promise.all([start(0), start(1), start(2)]);
    t.after(() => Promise.all(members.map((member) => member.stop('SIGKILL'))));
    await createFreePages(clients.of(members[2].clientUrl));
    await members[2].stop();
    for (let key = 0; key < KEYS; key++) {
      await clients.of(members[0].clientUrl).put(`key/${key}`).value('acknowledged');
    }

    await using caughtUp = await start(2);
    await until(() => caughtUp.log().includes('closed old backend'));
    await caughtUp.stop('SIGKILL');
    disk.cutPower();
    assert.match(readdirSync(join(disk.path, 'data', 'member', 'snap')).join(), /\.snap\.db/);

    await using restarted = await start(2);
    const count = ({ clientUrl }: { clientUrl: string }) => clients.of(clientUrl).getAll().count();
    assert.deepEqual([await count(members[0]), await count(restarted)], [KEYS, 0]);
  });
}
