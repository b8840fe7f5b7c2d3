/** F6, F34, F44, F57, F58 with members that reach each other by DNS name instead of by address, as on Kubernetes. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { PORTS, podAddressOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { installedEtcdctl } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { type Scenario, type ScenarioOptions, startCluster } from './support/cluster-fixture.ts';
import { assertInvariants, countCalls, freshStarts } from './support/cluster-invariants.ts';
import { NAME_SERVER_ADDRESS, runInDnsNamespace, withOwnNameServer } from './support/dns-namespace.ts';
import { hasFields } from './support/journal.ts';
import { NO_NAMESPACES } from './support/linux-namespaces.ts';
import { moveLeaderTo } from './support/move-leader.ts';
import { type NameServer, startNameServer, trueAddresses } from './support/name-server.ts';
import { suspendMember } from './support/suspend-member.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

const FORMED = { add: 2, promote: 2 } as const;
const ALL = [0, 1, 2, 3, 4];

if (NAME_SERVER_ADDRESS === undefined) {
  test('the scenarios pass with DNS names instead of addresses', { skip: NO_NAMESPACES }, (t) =>
    runInDnsNamespace(t, import.meta.filename),
  );
} else {
  for (const version of TRIED_ETCD_VERSIONS) {
    test(`members that use DNS names form a cluster and replace a lost volume (${version})`, async (t) => {
      const { scenario } = await startNamedCluster(t, 3, version);
      const before = idsByName(await waitUntilHealthy(scenario, 3));
      const writer = startWriter(scenario);
      await writer.waitForWrites(20);
      await scenario.local().wipeVolume(1);
      assert.notEqual(idsByName(await waitUntilHealthy(scenario, 3)).get('demo-1'), before.get('demo-1'));
      await assertInvariants(scenario, {
        voters: 3,
        writers: [writer],
        calls: { add: 3, promote: 3, remove: 1 },
      });
    });
  }

  test('F6: without DNS, a Pod that lost its volume waits, and never starts a new cluster', async (t) => {
    const { scenario, dns } = await startNamedCluster(t, 3);
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    dns.setFault({ kind: 'silent' });
    const from = scenario.journal.lines.length;
    await scenario.local().wipeVolume(1);
    await scenario.journal.waitForLine(1, { decision: 'wait' }, from);
    await writer.waitForWrites(100);
    assert.equal(freshStarts(scenario), 1);
    dns.setFault({ kind: 'none' });
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 3, promote: 3, remove: 1 },
    });
  });

  test('F34: a joining member does not start while the name of a dead voter resolves to its own address', async (t) => {
    const { scenario, dns } = await startNamedCluster(t, 3);
    const { journal } = scenario;
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    const stop = journal.onLine(({ ordinal, line }) => {
      if (ordinal === 3 && hasFields(line, { membershipCall: 'MemberAdd', outcome: { kind: 'done' } })) {
        stop();
        scenario.kill(3, 'agent', 'SIGSTOP');
      }
    });
    scenario.local().scale(4);
    await journal.until('member 3 is registered', () => countCalls(scenario, 'add').done === 3);
    const down = suspendMember(scenario, 2);
    const { block } = scenario.local().template;
    dns.publish(scenario, { ...trueAddresses(scenario, [0, 1, 3]), 2: podAddressOf(block, 3) });
    scenario.kill(3, 'agent', 'SIGCONT');
    await journal.waitForLine(3, { reason: 'PeerMisdirected' });
    await writer.waitForWrites(50);
    assert.equal(journal.findLines(3, { decision: 'start-joined' }).length, 0);
    dns.publish(scenario, trueAddresses(scenario, ALL));
    down.resume();
    await assertInvariants(scenario, { voters: 4, writers: [writer], calls: { add: 3, promote: 3 } });
  });

  test('F44: a restarting leader transfers leadership even if its first DNS lookups fail', async (t) => {
    const { scenario, dns } = await startNamedCluster(t, 3);
    const { journal } = scenario;
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    await moveLeaderTo(scenario, 2);
    dns.setFault({ kind: 'servfail' });
    const firstVerdict = journal.waitForLine(2, { reason: 'StillWanted' });
    await Promise.all([
      scenario.local().deletePod(2),
      firstVerdict.then(() => dns.setFault({ kind: 'none' })),
    ]);
    await waitUntilHealthy(scenario, 3);
    assert.equal(journal.findLines(2, { membershipCall: 'MoveLeader' }).length, 1);
    assert.equal((await firstVerdict).line['verdict'], 'look-again');
    await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
  });

  for (const [action, stopLeader] of [
    ['restarts', (scenario: Scenario) => scenario.local().deletePod(3)],
    ['leaves', (scenario: Scenario) => scenario.local().scale(3)],
  ] as const) {
    test(`F57: every member renews leases while one DNS cache has an old address, after a leader ${action}`, async (t) => {
      const addresses = await claimLoopbackAddresses();
      t.after(() => addresses[Symbol.asyncDispose]());
      const cache = await startNameServer(t, { address: addresses.of(9), port: 53 });
      const { scenario } = await startNamedCluster(t, 4, undefined, withOwnNameServer(t, 2, addresses.of(9)));
      cache.publish(scenario, trueAddresses(scenario, ALL));
      await waitUntilHealthy(scenario, 4);
      await moveLeaderTo(scenario, 3);

      cache.publish(scenario, { ...trueAddresses(scenario, ALL), 0: addresses.of(10) });
      await scenario.local().deletePod(0);
      await waitUntilHealthy(scenario, 4);
      // The first request also replaces the address that the agent itself has cached.
      const reach = `http://${trueAddresses(scenario, [2])[2]}:${PORTS.agent}/reach?ordinal=0`;
      await (await fetch(reach)).text();

      const from = scenario.journal.lines.length;
      await stopLeader(scenario);
      await scenario.journal.waitForLine(3, { membershipCall: 'MoveLeader' }, from);
      for (const ordinal of [0, 1, 2]) {
        assert.match(await renewLeaseThrough(scenario, ordinal), /keepalived/);
      }
    });
  }

  test('F57: a member whose name temporarily resolves to another member recovers when DNS is correct again', async (t) => {
    const { scenario, dns } = await startNamedCluster(t, 3);
    const before = idsByName(await waitUntilHealthy(scenario, 3));
    const writer = startWriter(scenario);
    const { block } = scenario.local().template;
    dns.publish(scenario, { ...trueAddresses(scenario, [0, 1]), 2: podAddressOf(block, 1) });
    scenario.kill(2, 'etcd');
    await writer.waitForWrites(200);
    dns.publish(scenario, trueAddresses(scenario, ALL));
    assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
    await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
  });

  test('F58: without DNS, members keep serving, and a restarted agent finds its own etcd', async (t) => {
    const { scenario, dns } = await startNamedCluster(t, 3);
    const { journal } = scenario;
    const before = idsByName(await waitUntilHealthy(scenario, 3));
    const writer = startWriter(scenario);
    dns.setFault({ kind: 'silent' });
    const from = journal.lines.length;
    for (const ordinal of [0, 1, 2]) {
      scenario.kill(ordinal, 'agent');
    }
    for (const ordinal of [0, 1, 2]) {
      // The leader's agent reports that it cannot reach the other members, but its stage is still `serving`.
      await journal.waitForLine(ordinal, { stage: 'serving' }, from);
    }
    await writer.waitForWrites(200);
    dns.setFault({ kind: 'none' });
    assert.deepEqual(idsByName(await waitUntilHealthy(scenario, 3)), before);
    await assertInvariants(scenario, { voters: 3, writers: [writer], calls: FORMED });
  });
}

/** Starts a cluster whose member URLs use DNS names, and a name server for those names. */
async function startNamedCluster(
  t: TestContext,
  size: number,
  version = '3.6.16',
  options: Partial<ScenarioOptions> = {},
): Promise<{ readonly scenario: Scenario; readonly dns: NameServer }> {
  const dns = await startNameServer(t, { address: NAME_SERVER_ADDRESS ?? '', port: 53 });
  const agentEnv = { ...dns.agentEnv, QUORATE_HOST_TEMPLATE: '{fqdn}' };
  const scenario = await startCluster(t, { ...options, size, version, agentEnv });
  dns.publish(scenario, trueAddresses(scenario, ALL));
  return { scenario, dns };
}

/** A follower forwards the renewal to the leader's peer URL, instead of sending it over its raft connection. */
async function renewLeaseThrough(scenario: Scenario, ordinal: number): Promise<string> {
  const { signal } = scenario.t;
  const etcdctl = await installedEtcdctl(scenario.version, signal);
  const lease = async (...args: string[]) => {
    const endpoint = `--endpoints=${scenario.clientUrl(ordinal)}`;
    return (await promisify(execFile)(etcdctl, [endpoint, 'lease', ...args], { signal, timeout: 30_000 }))
      .stdout;
  };
  const [, id = ''] = (await lease('grant', '60')).split(' ');
  return lease('keep-alive', '--once', id);
}
