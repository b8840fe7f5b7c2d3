/** Kills all members during writes, and recovers from one survivor. No data that the survivor had may be lost. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createEtcd3Clients, type Etcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { readLastEntry } from '../../src/adapters/etcd/read-last-wal-entry.ts';
import { buildFromSurvivor } from '../../src/jobs/restore/build-from-surviving-member.ts';
import { createSurvivorEtcd } from '../../src/jobs/restore/temporary-etcd.ts';
import { isNewer } from '../../src/model/last-wal-entry.ts';
import { type EtcdProcess, startEtcd } from '../support/etcd-process.ts';
import { etcdutlOf, installedEtcd } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses, type LoopbackAddresses } from '../support/loopback-address.ts';
import { until } from '../support/poll-until.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';

/** Recoveries per etcd version. `make soak` runs 100 across all three versions. */
const RECOVERIES = Number(process.env['QUORATE_RECOVERIES'] ?? 2);
const MEMBERS = [0, 1, 2] as const;
const WRITERS = 12;
const WRITES_MIN = 300;
const REVISIONS_ADDED = 1_000_000_000n;

for (const version of TRIED_ETCD_VERSIONS) {
  for (let round = 1; round <= RECOVERIES; round++) {
    test(`recovers all data of a surviving etcd ${version} member into a new cluster (${round})`, (t) =>
      recoverOnce(t, version));
  }
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`etcd ${version} on the data of a lost cluster dials its old members only through the proxy`, (t) =>
    assertDialsProxy(t, version));
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`recovers the data of an etcd ${version} learner`, (t) => recoverLearner(t, version));
}

async function recoverLearner(t: TestContext, version: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-survivor-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  await using addresses = await claimLoopbackAddresses();
  const clients = createEtcd3Clients();
  t.after(() => clients.close());
  const peerUrl = (member: number) => `http://${addresses.of(member)}:2380`;
  const start = (member: number, extraConfig = {}) =>
    startEtcd({
      version,
      extraConfig,
      name: `m${member}`,
      address: addresses.of(member),
      signal: t.signal,
      dataDirectory: join(folder, `m${member}`),
      until: member === 1 ? 'live' : 'ready',
    });
  await using voter = await start(0);
  await clients.of(voter.clientUrl).put('greeting').value('hello');
  await clients.of(voter.clientUrl).cluster.memberAdd({ peerURLs: [peerUrl(1)], isLearner: true });
  const joining = {
    'initial-cluster': `m0=${peerUrl(0)},m1=${peerUrl(1)}`,
    'initial-cluster-state': 'existing',
  };
  const learner = await start(1, joining);
  const read = { key: Buffer.from('greeting'), serializable: true };
  await until(
    async () =>
      (
        await clients
          .of(learner.clientUrl)
          .kv.range(read)
          .catch(() => undefined)
      )?.count === '1',
  );
  await learner.stop('SIGKILL');
  await voter.stop('SIGKILL');

  const etcd = createSurvivorEtcd(await installedEtcd(version, t.signal), limitsOf(version));
  await buildFromSurvivor(
    { etcdutl: await etcdutlOf(version, t.signal), etcd },
    (to) => cp(join(folder, 'm1'), to, { recursive: true }),
    {
      dataDirectory: join(folder, 'm2'),
      memberName: 'm2',
      peerUrl: peerUrl(2),
      token: 'another',
      bumpsRevision: true,
    },
    join(folder, 'work'),
    t.signal,
  );
  await using recovered = await start(2);
  assert.equal(await clients.of(recovered.clientUrl).get('greeting').string(), 'hello');
}

/**
 * Wraps etcd so that it keeps the old members. With `--force-new-cluster`, etcd removes them at about the same time as it
 * first dials them, so a test could wait for a connection that never comes.
 */
function wrapToKeepMembers(program: string, folder: string): string {
  const wrapper = join(folder, 'etcd-keeping-members');
  writeFileSync(wrapper, `#!/bin/sh\nexec '${program}' "$@" --force-new-cluster=false\n`, { mode: 0o755 });
  return wrapper;
}

async function assertDialsProxy(t: TestContext, version: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-survivor-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  await using addresses = await claimLoopbackAddresses();
  const clients = createEtcd3Clients();
  t.after(() => clients.close());
  const dialled = Promise.withResolvers<void>();
  const proxy = createServer((socket) => {
    socket.destroy();
    dialled.resolve();
  });
  t.after(() => proxy.close());
  const address = addresses.of(0);
  const member = await startEtcd({ version, address, dataDirectory: folder, signal: t.signal });
  // Add a second voter that never starts, so that the cluster loses its quorum.
  const lost = { peerURLs: ['http://lost.invalid:2380'], isLearner: false };
  await clients.of(member.clientUrl).cluster.memberAdd(lost);
  await member.stop('SIGKILL');
  proxy.listen(2380, addresses.of(1));
  await once(proxy, 'listening');
  const program = wrapToKeepMembers(await installedEtcd(version, t.signal), folder);
  const alone = await createSurvivorEtcd(program, limitsOf(version), `http://${addresses.of(1)}:2380`).run(
    folder,
    t.signal,
  );
  await dialled.promise;
  await alone.stop();
}

/** Returns the limits of a cluster with default settings. */
function limitsOf(version: string): Parameters<typeof createSurvivorEtcd>[1] {
  return { minor: Number(version.split('.')[1]), maxLearners: 1 };
}

async function recoverOnce(t: TestContext, version: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-survivor-'));
  await using addresses = await claimLoopbackAddresses();
  const clients = createEtcd3Clients();
  try {
    const members = await startThree(t, version, folder, addresses);
    const before = await statusOf(clients, members[0].clientUrl, t.signal);
    const acknowledged = await killUnderWrites(clients, members);

    const survivor = await newestOf(folder, t.signal);
    const options = {
      dataDirectory: join(folder, 'new'),
      memberName: 'm0',
      peerUrl: `http://${addresses.of(4)}:2380`,
      token: 'another',
      bumpsRevision: true,
    };
    const etcdutl = await etcdutlOf(version, t.signal);
    const etcd = createSurvivorEtcd(await installedEtcd(version, t.signal), limitsOf(version));
    const work = join(folder, 'work');
    const copyData = (to: string): Promise<void> => cp(join(folder, `m${survivor}`), to, { recursive: true });
    await buildFromSurvivor({ etcdutl, etcd }, copyData, options, work, t.signal);

    const address = addresses.of(4);
    await using etcdAgain = await startEtcd({
      version,
      address,
      dataDirectory: options.dataDirectory,
      signal: t.signal,
    });
    const found = new Set(await clients.of(etcdAgain.clientUrl).getAll().keys());
    const lost = acknowledged.filter((key) => !found.has(key));
    assert.deepEqual(lost, [], `of ${acknowledged.length} acknowledged writes`);
    const after = await statusOf(clients, etcdAgain.clientUrl, t.signal);
    assert.notEqual(after.clusterId, before.clusterId);
    const { header } = await clients.of(etcdAgain.clientUrl).getAll().prefix('none/').exec();
    assert.ok(BigInt(header.revision) > REVISIONS_ADDED + BigInt(acknowledged.length));
  } finally {
    clients.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function startThree(
  t: TestContext,
  version: string,
  folder: string,
  addresses: LoopbackAddresses,
): Promise<readonly [EtcdProcess, EtcdProcess, EtcdProcess]> {
  const initialCluster = MEMBERS.map((member) => `m${member}=http://${addresses.of(member)}:2380`).join(',');
  const start = (member: number): Promise<EtcdProcess> =>
    startEtcd({
      version,
      address: addresses.of(member),
      dataDirectory: join(folder, `m${member}`),
      name: `m${member}`,
      extraConfig: { 'initial-cluster': initialCluster, 'initial-cluster-token': 'lost' },
      signal: t.signal,
    });
  return Promise.all([start(0), start(1), start(2)]);
}

/** Kills all members at once, right after a write was acknowledged. Returns the acknowledged keys. */
async function killUnderWrites(
  clients: Etcd3Clients,
  members: readonly EtcdProcess[],
): Promise<readonly string[]> {
  const acknowledged: string[] = [];
  let killed: Promise<unknown> | undefined;
  const write = async (writer: number): Promise<void> => {
    const client = clients.of(members[writer % members.length]?.clientUrl ?? '');
    for (let number = 0; killed === undefined; number++) {
      const key = `${writer}/${number}`;
      const isDone = await client
        .put(key)
        .value('v')
        .then(() => true)
        .catch(() => false);
      if (isDone) {
        acknowledged.push(key);
      }
      if (acknowledged.length >= WRITES_MIN) {
        killed ??= Promise.all(members.map((each) => each.stop('SIGKILL')));
      }
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, (_, writer) => write(writer)));
  await killed;
  return acknowledged;
}

async function newestOf(folder: string, signal: AbortSignal): Promise<number> {
  const [first, ...others] = await Promise.all(
    MEMBERS.map(async (member) => {
      const last = await readLastEntry(join(folder, `m${member}`), signal);
      assert.ok('index' in last, 'unreadable' in last ? last.unreadable : '');
      return { member, last };
    }),
  );
  assert.ok(first);
  return others.reduce((newest, each) => (isNewer(each.last, newest.last) ? each : newest), first).member;
}

async function statusOf(clients: Etcd3Clients, clientUrl: string, signal: AbortSignal) {
  const answer = await createEtcd3MaintenanceApi(clients).status(clientUrl, signal);
  assert.ok(answer.kind === 'answered');
  return answer.value;
}
