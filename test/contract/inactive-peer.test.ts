import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3MemberApi } from '../../src/adapters/etcd/etcd3-member-api.ts';
import { type EtcdProcess, startEtcd } from '../support/etcd-process.ts';
import { type HoldingProxy, startHoldingProxy } from '../support/holding-proxy.ts';
import { claimLoopbackAddresses, type LoopbackAddresses } from '../support/loopback-address.ts';
import { until, untilDefined } from '../support/poll-until.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { refusalOf } from './etcd-api-contract.ts';

const PEER_PORT = 2380;
/** etcd counts a peer connection as healthy after `HealthInterval`, which is 5 s. */
const HEALTHY_MS = 6_000;
const MEMBERS = [0, 1, 2] as const;
/** The member that restarts. Its peers reach it through a proxy. */
const RESTARTED = 2;
const PROXY = 7;

describe('a peer that restarts while a message from the leader is in flight (etcd-io/etcd#14523)', () => {
  for (const version of TRIED_ETCD_VERSIONS) {
    it(`on ${version}: the leader then rejects member additions, but another voter accepts them`, async (t) => {
      const cluster = await startBehindProxy(t, version);
      const { members, urlOf, proxy } = cluster;
      const leader = cluster.processOf(0);
      const logs = [leader.log, cluster.processOf(1).log];
      const leaderId = await makeLeader(t, cluster, 0);
      // A quorum can elect a leader before the third member is connected.
      await until(() => logs.every((log) => streamsUpIn(log()) === 2 * STREAMS_OF_A_PEER));

      // A delivered message, or a stream that connects later, would make the peer active again.
      proxy.hold(new RegExp(`^POST /raft .*X-Server-From: ${leaderId}\r`, 's'));
      const killed = logs.map((log) => log().length);
      await cluster.kill(RESTARTED);
      await until(() => proxy.held() > 0);
      await cluster.start(RESTARTED);
      await until(() => logs.every((log, at) => streamsUpIn(log().slice(killed[at])) === STREAMS_OF_A_PEER));
      const before = leader.log().length;
      proxy.breakHeld();
      await until(() => /peer became inactive/.test(leader.log().slice(before)));

      await delay(HEALTHY_MS, undefined, { signal: t.signal });
      const newcomer = `http://${cluster.addresses.of(3)}:${PEER_PORT}`;
      const byLeader = await members.addLearner(urlOf(0), newcomer, t.signal);
      assert.equal(refusalOf(byLeader), 'unhealthy-cluster');
      const byAnother = await members.addLearner(urlOf(1), newcomer, t.signal);
      assert.deepEqual(byAnother, { kind: 'done' });
    });
  }
});

/** etcd opens two streams to each peer, and accepts two from it. */
const STREAMS_OF_A_PEER = 4;

/** Counts the established streams in the log. A stream that was established twice counts once. */
function streamsUpIn(log: string): number {
  return new Set(log.match(/(?<="established TCP streaming connection with remote peer",).*\n/g)).size;
}

type Cluster = {
  readonly addresses: LoopbackAddresses;
  readonly proxy: HoldingProxy;
  readonly members: ReturnType<typeof createEtcd3MemberApi>;
  readonly maintenance: ReturnType<typeof createEtcd3MaintenanceApi>;
  readonly urlOf: (member: number) => string;
  readonly start: (member: number) => Promise<EtcdProcess>;
  readonly kill: (member: number) => Promise<void>;
  readonly processOf: (member: number) => EtcdProcess;
};

async function startBehindProxy(t: TestContext, version: string): Promise<Cluster> {
  const addresses = await claimLoopbackAddresses();
  const directory = await mkdtemp(join(tmpdir(), 'quorate-contract-'));
  const proxy = await startHoldingProxy(addresses.of(PROXY), addresses.of(RESTARTED), PEER_PORT);
  const processes = new Map<number, EtcdProcess>();
  const peerUrlOf = (member: number): string =>
    `http://${addresses.of(member === RESTARTED ? PROXY : member)}:${PEER_PORT}`;
  const processOf = (member: number): EtcdProcess => {
    const process = processes.get(member);
    assert.ok(process !== undefined);
    return process;
  };
  const start = async (member: number): Promise<EtcdProcess> => {
    const process = await startEtcd({
      version,
      address: addresses.of(member),
      dataDirectory: join(directory, `m${member}`),
      name: `m${member}`,
      until: 'spawned',
      signal: t.signal,
      extraConfig: {
        'initial-advertise-peer-urls': peerUrlOf(member),
        'initial-cluster': MEMBERS.map((each) => `m${each}=${peerUrlOf(each)}`).join(),
        'initial-cluster-token': `test-${addresses.prefix}`,
      },
    });
    processes.set(member, process);
    return process;
  };
  const clients = createEtcd3Clients();
  t.after(async () => {
    clients.close();
    await Promise.all([...processes.values()].map((process) => process.stop('SIGKILL')));
    await proxy[Symbol.asyncDispose]();
    await addresses[Symbol.asyncDispose]();
    await rm(directory, { recursive: true });
  });
  await Promise.all(MEMBERS.map(start));
  return {
    addresses,
    proxy,
    members: createEtcd3MemberApi(clients),
    maintenance: createEtcd3MaintenanceApi(clients),
    urlOf: (member) => `http://${addresses.of(member)}:2379`,
    start,
    kill: async (member) => void (await processOf(member).stop('SIGKILL')),
    processOf,
  };
}

/** Makes `member` the leader, and returns its ID. */
function makeLeader(t: TestContext, cluster: Cluster, member: number): Promise<string> {
  const { maintenance, members, urlOf } = cluster;
  return untilDefined(async () => {
    const status = await maintenance.status(urlOf(member), t.signal);
    if (status.kind !== 'answered') {
      return undefined;
    }
    const { memberId, leaderId } = status.value;
    if (leaderId === memberId) {
      return memberId;
    }
    for (const each of MEMBERS) {
      await members.moveLeader(urlOf(each), memberId, t.signal);
    }
    return undefined;
  });
}
