/** What real etcd says as it ends on data that it cannot use, as far as a kubelet keeps it. */
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import {
  indicatesDamagedData,
  indicatesEtcdTooOld,
} from '../../src/agent/decide/data/termination-message.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { temporaryFolder } from '../support/local-cluster-kit.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';

/** `MaxContainerTerminationMessageLogLength` of the kubelet. */
const KEPT_BYTES = 2_048;
/** Addresses and paths in a stack are longer at times, which leaves less of what it begins with. */
const LONGER_BYTES = 100;
const PAGE_BYTES = 4_096;

const HARMS = {
  'a wrong record in the log': (data: string) => {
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
  test(`etcd ${version} says that its data is damaged, and nothing of the kind where it is not`, async (t) => {
    const data = await someData(t, version);
    for (const [what, harm] of Object.entries(HARMS)) {
      const copy = join(temporaryFolder(t), 'data');
      cpSync(data, copy, { recursive: true });
      harm(copy);
      const words = await lastWords(t, version, copy);
      assert.ok(indicatesDamagedData(words), what);
      assert.ok(indicatesDamagedData(words.slice(LONGER_BYTES)), `${what}, with a longer stack`);
    }
    const ofOption = await lastWords(t, version, data, { 'heartbeat-interval': 5_000 });
    assert.ok(!indicatesDamagedData(ofOption) && !indicatesEtcdTooOld(ofOption), ofOption);
  });
}

for (const [older, newer] of [
  ['3.5.35', '3.6.16'],
  ['3.6.16', '3.7.3'],
] as const) {
  test(`etcd ${older} says that ${newer} wrote its data, and does not call that damaged`, async (t) => {
    const words = await lastWords(t, older, await someData(t, newer));
    assert.ok(indicatesEtcdTooOld(words) && !indicatesDamagedData(words), words);
  });
}

/** Written by an etcd that has told its data which version it is of. */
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
  // 3.5 notes no version in its database, and later ones do right after the first election.
  while (
    !version.startsWith('3.5.') &&
    !etcd.log().includes(`"new-storage-version":"${minorOf(version)}.0"`)
  ) {
    await clients.of(etcd.clientUrl).get('w/1');
  }
  await etcd.stop();
  return data;
}

async function lastWords(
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
  return Buffer.from(etcd.log()).subarray(-KEPT_BYTES).toString();
}

function minorOf(version: string): string {
  return version.slice(0, version.lastIndexOf('.'));
}

function edit(path: string, change: (content: Buffer) => void): void {
  const content = readFileSync(path);
  change(content);
  writeFileSync(path, content);
}
