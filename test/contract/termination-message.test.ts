/** The termination message of a real etcd that exits on unusable data, truncated as the kubelet does. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { causeOfExit, fatalErrorIn } from '../../src/model/etcd-termination.ts';
import { DATABASE_DAMAGE } from '../support/database-damage.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { temporaryFolder } from '../support/local-cluster-fixture.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';

/** `MaxContainerTerminationMessageLogLength` of the kubelet. */
const MESSAGE_BYTES_MAX = 2_048;
for (const version of TRIED_ETCD_VERSIONS) {
  test(`etcd ${version} names the error of damaged data, which no other cause explains`, async (t) => {
    const data = await someData(t, version);
    for (const [kind, error] of [
      ['a database without its header', /invalid database/],
      ['a database with zeroed pages', /[Pp]age/],
      ['a database with a garbled record', /failed to unmarshal/],
    ] as const) {
      const copy = join(temporaryFolder(t), 'data');
      cpSync(data, copy, { recursive: true });
      DATABASE_DAMAGE[kind](join(copy, 'member', 'snap', 'db'), {
        stale: Buffer.alloc(0),
        value: 'value of w/',
      });

      const end = await readTermination(t, version, copy);
      assert.equal(causeOfExit(end), 'failed', end.words);
      assert.match(fatalErrorIn(end.words) ?? '', error, end.words);
    }
  });
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`etcd ${version} marks a failure of its client server, which a test start does not reach`, async (t) => {
    const end = await readTermination(t, version, join(temporaryFolder(t), 'data'), (address) => ({
      'auto-tls': true,
      'listen-client-urls': `https://${address}:2379`,
      'cipher-suites': 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
    }));
    assert.equal(causeOfExit(end), 'system', end.words);
  });
}

for (const [older, newer] of [
  ['3.5.35', '3.6.16'],
  ['3.6.16', '3.7.3'],
] as const) {
  test(`etcd ${older} reports that ${newer} wrote its data, and does not report the data as damaged`, async (t) => {
    const end = await readTermination(t, older, await someData(t, newer));
    assert.equal(causeOfExit(end), 'too-old', end.words);
  });
}

/** Returns a data directory in which etcd has recorded its storage version. */
async function someData(t: TestContext, version: string): Promise<string> {
  const data = join(temporaryFolder(t), 'data');
  await using addresses = await claimLoopbackAddresses();
  await using etcd = await startEtcd({
    version,
    address: addresses.of(0),
    dataDirectory: data,
    signal: t.signal,
  });
  const clients = createEtcd3Clients();
  t.after(() => clients.close());
  await clients.of(etcd.clientUrl).put('w/1').value('value of w/1');
  // etcd 3.5 records no storage version. Later versions record it right after the first election.
  while (
    !version.startsWith('3.5.') &&
    !etcd.log().includes(`"new-storage-version":"${minorOf(version)}.0"`)
  ) {
    await clients.of(etcd.clientUrl).get('w/1');
  }
  await etcd.stop();
  return data;
}

async function readTermination(
  t: TestContext,
  version: string,
  dataDirectory: string,
  configOf = (_address: string) => ({}),
) {
  await using addresses = await claimLoopbackAddresses();
  await using etcd = await startEtcd({
    version,
    address: addresses.of(0),
    dataDirectory,
    extraConfig: configOf(addresses.of(0)),
    until: 'spawned',
    signal: t.signal,
  });
  const { code } = await etcd.exited;
  assert.notEqual(code, 0);
  const words = Buffer.from(etcd.log()).subarray(-MESSAGE_BYTES_MAX).toString();
  return { exitCode: code ?? 0, reason: 'Error', words };
}

function minorOf(version: string): string {
  return version.slice(0, version.lastIndexOf('.'));
}
