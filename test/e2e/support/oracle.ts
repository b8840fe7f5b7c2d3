/**
 * The invariants that must hold at the end of every test with a formed cluster:
 *  1. The status, Pods and members match the desired state, and the conditions are healthy and current.
 *  2. Every acknowledged write is present, and no value has changed.
 *  3. Each member has the same member list, which matches the status and the Pods and has no learner.
 *  4. All members and the status agree on the leader.
 *  5. All members, the status and the formation record agree on the cluster ID.
 *  6. All members have the same hash at the same revision.
 *  7. No container has restarted, unless the test killed it or the restart of etcd has a known cause.
 *  8. There is no unexpected Warning from quorate, and no Kubernetes Warning that shows a fault in quorate.
 *  9. No volume has unexpected data in quarantine.
 * 10. No agent or operator logged an error or a denied request, and the operator has not crashed.
 */
import assert from 'node:assert/strict';
import { pause } from '../../../src/runtime/abort-signals.ts';
import type { EtcdHash } from './etcd-gateway.ts';
import { gatewayOf } from './etcd-request.ts';
import { eventLines } from './event-view.ts';
import { excusedWarnings, excuseFor } from './excused-restarts.ts';
import { sortWarnings, type WarningPattern } from './expected-warning.ts';
import type { DesiredState } from './settled.ts';
import type { TestCluster } from './test-cluster.ts';
import type { Writer } from './writer.ts';

export type Expected = DesiredState & {
  readonly writer?: Writer;
  readonly warnings?: readonly WarningPattern[];
  /** The expected restart counts, by a key such as `demo-0/etcd`. Other containers must not restart. */
  readonly restarts?: Readonly<Record<string, number>>;
  /** Nodes whose containers may have restarted any number of times. */
  readonly restartedNodes?: readonly string[];
  /** Pods whose volume may have data in quarantine. */
  readonly quarantined?: readonly string[];
  /** Matches the errors that the operator may log. */
  readonly operatorErrors?: RegExp;
};

/** Waits until `cluster` is settled, stops the writer, and checks all invariants. */
export async function assertInvariants(cluster: TestCluster, expected: Expected): Promise<void> {
  await cluster.untilSettled(expected);
  await expected.writer?.finish();
  await assertMembers(cluster);
  await assertEqualHashes(cluster);
  assertRestarts(cluster, expected);
  assertWarnings(cluster, expected);
  await assertQuarantine(cluster, expected);
  assertAgentLogs(cluster);
  await assertOperator(cluster, expected);
}

/** Asserts that each member reports the same member list, leader and cluster ID as the status. */
export async function assertMembers(cluster: TestCluster): Promise<void> {
  const { space, name } = cluster;
  const gateway = gatewayOf(cluster);
  await untilOneLeader(cluster);
  const { members = [], clusterID } = cluster.status();
  const inStatus = members.map(({ id = '', name: pod }) => `${pod} ${id}`).toSorted();
  assert.ok(clusterID !== undefined);
  const record = space.view.record(name);
  assert.equal(record?.phase, 'Formed');
  assert.equal(record.clusterId, clusterID, 'the cluster IDs in the formation record and in the status');
  for (const pod of cluster.pods().map((each) => each.name)) {
    const list = await gateway.listMembers(pod);
    const listed = list.members.map((member) => `${member.name} ${member.id}`).toSorted();
    assert.deepEqual(listed, inStatus, `the member lists of ${pod} and of the status`);
    assert.deepEqual(
      list.members.filter(({ isLearner }) => isLearner),
      [],
      `learners that ${pod} lists`,
    );
    const status = await gateway.status(pod);
    assert.deepEqual(status.errors, [], `alarms that ${pod} reports`);
    assert.equal(list.clusterId, clusterID, `the cluster ID of ${pod}`);
    assert.ok(listed.includes(`${pod} ${status.memberId}`), `${pod} is in its own member list`);
  }
}

/** The attempts take at least a minute. Agents report at least every 20 s. */
const LEADER_TRIES_MAX = 240;
const LEADER_AGAIN_MS = 250;

/**
 * Waits until the members and the status agree on the leader. The operator can lag on a busy machine. After a network
 * partition, a member has no leader until TCP retransmits on its old connections, and cannot authenticate a client.
 */
async function untilOneLeader(cluster: TestCluster): Promise<void> {
  const gateway = gatewayOf(cluster);
  for (let attempt = 1; ; attempt++) {
    const leaders: string[] = [];
    for (const { name } of cluster.pods()) {
      leaders.push(await gateway.status(name).then(({ leaderId }) => leaderId, String));
    }
    const { leaderID } = cluster.status();
    if (leaderID !== undefined && leaders.every((each) => each === leaderID)) {
      return;
    }
    assert.ok(
      attempt < LEADER_TRIES_MAX,
      `the status reports the leader ${leaderID}, but the members report ${JSON.stringify(leaders)}`,
    );
    await pause(LEADER_AGAIN_MS, cluster.testbed.signal);
  }
}

/** Few attempts are needed, because only the agents send requests now, and they only read. */
const HASH_TRIES_MAX = 20;
const HASH_AGAIN_MS = 250;

/** Asserts that all members of `cluster` have the same data. */
export async function assertEqualHashes(cluster: TestCluster): Promise<void> {
  const gateway = gatewayOf(cluster);
  for (let attempt = 1; ; attempt++) {
    const hashes: EtcdHash[] = [];
    for (const { name } of cluster.pods()) {
      hashes.push(await gateway.hashKv(name));
    }
    const points = new Set(hashes.map(({ revision, compactRevision }) => `${revision}/${compactRevision}`));
    if (points.size === 1) {
      assert.equal(new Set(hashes.map(({ hash }) => hash)).size, 1, `hashes: ${JSON.stringify(hashes)}`);
      return;
    }
    assert.ok(attempt < HASH_TRIES_MAX, `no common revision: ${JSON.stringify(hashes)}`);
    await pause(HASH_AGAIN_MS, cluster.testbed.signal);
  }
}

function assertRestarts(cluster: TestCluster, { restarts = {}, restartedNodes = [] }: Expected): void {
  const { testbed, space } = cluster;
  const [etcdLines, agentLines] = [space.logs.lines('etcd'), space.logs.lines('agent')];
  const found = cluster
    .pods()
    .filter(({ node }) => !restartedNodes.includes(node))
    .flatMap(({ name, containers }) =>
      containers
        .filter((each) => each.restarts > 0)
        .map(({ name: container, restarts: count }): [string, number] => {
          const key = `${name}/${container}`;
          const surplus = count - (restarts[key] ?? 0);
          const excuse = container === 'etcd' ? excuseFor(name, etcdLines, agentLines) : undefined;
          if (surplus <= 0 || excuse === undefined || surplus > excuse.most) {
            return [key, count];
          }
          testbed.note(`etcd of ${name} was restarted ${surplus} times: ${excuse.why}`);
          return [key, count - surplus];
        })
        .filter(([, count]) => count > 0),
    );
  assert.deepEqual(Object.fromEntries(found), restarts, 'restarts of containers');
}

function assertWarnings({ testbed, space }: TestCluster, { warnings = [] }: Expected): void {
  const events = space.view.events();
  // The scheduler only prefers to spread the members.
  const excused = [...excusedWarnings(space.logs.lines('etcd')), { reason: 'SharedFailureDomain' }];
  const { failing, other } = sortWarnings(events, [...excused, ...warnings]);
  assert.deepEqual(eventLines(failing).split('\n').slice(0, -1), [], 'unexpected Warning Events');
  for (const [reason, [first, ...more]] of Map.groupBy(other, (event) => event.reason)) {
    const times = more.length === 0 ? '' : ` (and ${more.length} more)`;
    testbed.note(`Kubernetes Warning ${reason}${times}: ${first?.about}: ${first?.message}`);
  }
}

/** Lists the quarantine directory from the agent container, which has Node.js and mounts the volume. */
async function assertQuarantine(cluster: TestCluster, { quarantined = [] }: Expected): Promise<void> {
  const script =
    "const f=require('node:fs');const d='/var/lib/etcd/quarantine';console.log(f.existsSync(d)?f.readdirSync(d).join(' '):'')";
  for (const { name } of cluster.pods()) {
    const command = ['exec', name, '-c', 'agent', '--', '/usr/local/bin/node', '--eval', script];
    const found = (await cluster.space.kubectl.must(command)).trim();
    assert.ok(found === '' || quarantined.includes(name), `${name} has data in quarantine: ${found}`);
  }
}

const PINO_ERROR = 50;

function assertAgentLogs({ space }: TestCluster): void {
  const errors = space.logs.lines('agent').filter(({ line }) => Number(line['level']) >= PINO_ERROR);
  assert.deepEqual(errors, [], 'agents logged errors');
}

const DENIED = /forbidden|\b403\b/i;

async function assertOperator({ testbed }: TestCluster, { operatorErrors }: Expected): Promise<void> {
  assert.equal(await testbed.operator.findCrash(), undefined, 'the operator crashed');
  const own = testbed.spaces.map(({ namespace }) => `":"${namespace}/`);
  // A shared operator also logs about the clusters, backups and Pods of other tests.
  const isOurs = (line: string): boolean =>
    line !== '' && (!/"(cluster|backup|pod)":"/.test(line) || own.some((each) => line.includes(each)));
  const lines = (await testbed.operator.log()).split('\n').filter(isOurs);
  const errorLines = lines.filter((line) => isError(line) && operatorErrors?.test(line) !== true);
  assert.deepEqual(errorLines, [], 'the operator logged errors');
  const warned = lines.filter((line) => line.includes('"level":40')).length;
  if (warned > 0) {
    testbed.note(`the operator logged ${warned} warnings`);
  }
}

/** Returns whether a log line shows an error or a denied request. A line that is not JSON comes from a crash. */
function isError(line: string): boolean {
  const level = /"level":([0-9]+)/.exec(line)?.[1];
  return level === undefined || Number(level) >= PINO_ERROR || DENIED.test(line);
}
