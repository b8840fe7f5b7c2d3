/** The termination message of a real etcd that exits on unusable data, truncated as the kubelet does. */
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import {
  indicatesDamagedData,
  indicatesEtcdTooOld,
} from '../../src/agent/decide/startup/handle-failed-etcd-starts.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { temporaryFolder } from '../support/local-cluster-fixture.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';

/** `MaxContainerTerminationMessageLogLength` of the kubelet. */
const MESSAGE_BYTES_MAX = 2_048;
/** Addresses and paths in a stack trace can be longer, which cuts more from the start of the message. */
const LONGER_BYTES = 100;
const PAGE_BYTES = 4_096;

const DAMAGES = {
  'a corrupt WAL record': (data: string) => {
    const folder = join(data, 'member', 'wal');
    const [name = ''] = readdirSync(folder).filter((each) => each.endsWith('.wal'));
    edit(join(folder, name), (log) => log.write('VALUE', log.indexOf('value of w/')));
  },
  'a database without its first pages': (data: string) => {
    edit(join(data, 'member', 'snap', 'db'), (database) => database.fill(0, 0, 2 * PAGE_BYTES));
  },
  'a database with lost pages': (data: string) => {
    edit(join(data, 'member', 'snap', 'db'), (database) => database.fill(0, 2 * PAGE_BYTES));
  },
} as const satisfies Record<string, (data: string) => void>;

for (const version of TRIED_ETCD_VERSIONS) {
  test(`etcd ${version} reports damaged data only if its data is damaged`, async (t) => {
    const data = await someData(t, version);
    for (const [what, damage] of Object.entries(DAMAGES)) {
      const copy = join(temporaryFolder(t), 'data');
      cpSync(data, copy, { recursive: true });
      damage(copy);
      const message = await readTerminationMessage(t, version, copy);
      assert.ok(indicatesDamagedData(message), what);
      assert.ok(indicatesDamagedData(message.slice(LONGER_BYTES)), `${what}, with a longer stack`);
    }
    const badOptionMessage = await readTerminationMessage(t, version, data, { 'heartbeat-interval': 5_000 });
    assert.ok(
      !indicatesDamagedData(badOptionMessage) && !indicatesEtcdTooOld(badOptionMessage),
      badOptionMessage,
    );
  });
}

for (const [older, newer] of [
  ['3.5.35', '3.6.16'],
  ['3.6.16', '3.7.3'],
] as const) {
  test(`etcd ${older} reports that ${newer} wrote its data, and does not report the data as damaged`, async (t) => {
    const message = await readTerminationMessage(t, older, await someData(t, newer));
    assert.ok(indicatesEtcdTooOld(message) && !indicatesDamagedData(message), message);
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

async function readTerminationMessage(
  t: TestContext,
  version: string,
  dataDirectory: string,
  extraConfig: Readonly<Record<string, number>> = {},
): Promise<string> {
  await using addresses = await claimLoopbackAddresses();
  await using etcd = await startEtcd({
    version,
    address: addresses.of(0),
    dataDirectory,
    extraConfig,
    until: 'spawned',
    signal: t.signal,
  });
  const { code } = await etcd.exited;
  assert.notEqual(code, 0);
  return Buffer.from(etcd.log()).subarray(-MESSAGE_BYTES_MAX).toString();
}

function minorOf(version: string): string {
  return version.slice(0, version.lastIndexOf('.'));
}

function edit(path: string, change: (content: Buffer) => void): void {
  const content = readFileSync(path);
  change(content);
  writeFileSync(path, content);
}
