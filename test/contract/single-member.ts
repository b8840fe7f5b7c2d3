/** One real etcd with clients, for the tests of the commands that work on keys. */

import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { openBackupApis } from '../../src/adapters/etcd/etcd3-connect-for-backups.ts';
import { type EtcdOptions, startEtcd } from '../support/etcd-process.ts';
import { temporaryFolder } from '../support/local-cluster-fixture.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';

export async function startSingleMember(
  t: TestContext,
  version: string,
  extraConfig: EtcdOptions['extraConfig'] = {},
) {
  const [folder, addresses, clients, apis] = [
    temporaryFolder(t),
    await claimLoopbackAddresses(),
    createEtcd3Clients(),
    openBackupApis(),
  ];
  const etcd = await startEtcd({
    version,
    address: addresses.of(0),
    dataDirectory: join(folder, 'data'),
    extraConfig: { 'unsafe-no-fsync': true, ...extraConfig },
    signal: t.signal,
  });
  return {
    file: join(folder, 'snapshot.db'),
    client: clients.of(etcd.clientUrl),
    cluster: { ...apis, clientUrls: [etcd.clientUrl] },
    [Symbol.asyncDispose]: async () => {
      clients.close();
      apis.close();
      await etcd.stop('SIGKILL');
      await addresses[Symbol.asyncDispose]();
    },
  };
}
