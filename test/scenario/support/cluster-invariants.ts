/**
 * The invariants that must hold after every scenario:
 * 1. Every voter returns every acknowledged write in a linearizable read.
 * 2. All voters have equal hashes at a common revision.
 * 3. There was exactly one cluster ID.
 * 4. The voters are the desired members, and there is no learner.
 * 5. No process exited unless the test or Kubernetes stopped it, and none is in a restart loop.
 * 6. No more membership calls took effect than were needed.
 * 7. Only the seed's etcd ever started a new cluster.
 * 8. No agent logged an error.
 */

import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { createEtcd3MaintenanceApi } from '../../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { ORDINAL_MAX } from '../../../src/model/member-names-and-urls.ts';
import { WriteCheck } from '../../../src/playground/demo/write-ledger.ts';
import type { LocalClusterEvent } from '../../../src/playground/local/cluster-event.ts';
import { CONTAINERS, pathsOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import type { Writer } from './acknowledged-writer.ts';
import type { Scenario } from './cluster-fixture.ts';
import type { LoggedLine } from './journal.ts';
import { waitUntilHealthy } from './wait-until-healthy.ts';

/** The maximum number of successful calls of each kind. The limit of an omitted kind is 0. */
type CallLimits = { readonly add?: number; readonly promote?: number; readonly remove?: number };

export type Expected = {
  readonly voters: number;
  /** The limits for the entire scenario, including formation. Scenarios with random faults omit them. */
  readonly calls?: CallLimits;
  readonly writers?: readonly Writer[];
  /** The number of expected etcd exits, such as failed starts on corrupt data. */
  readonly etcdExits?: number;
  /** The maximum number of etcd starts as a `new` cluster on an empty volume. The default is 1. */
  readonly freshStarts?: number;
  /** The maximum number of cluster IDs. The default is 1. */
  readonly clusterIds?: number;
};

/** Waits until the cluster is healthy, stops the writers, and checks all invariants. */
export async function assertInvariants(scenario: Scenario, expected: Expected): Promise<void> {
  await waitUntilHealthy(scenario, expected.voters);
  await Promise.all((expected.writers ?? []).map((writer) => writer.stop()));
  try {
    await Promise.all((expected.writers ?? []).map((writer) => assertNothingLost(scenario, writer)));
    await assertEqualHashes(scenario);
    const { clusterIds } = scenario.journal;
    assert.ok(
      clusterIds.size <= (expected.clusterIds ?? 1),
      `cluster IDs ever seen: ${[...clusterIds].join(', ')}`,
    );
    assertNoStrayExits(scenario, expected.etcdExits ?? 0);
    if (expected.calls !== undefined) {
      assertCalls(scenario, expected.calls);
    }
    assert.ok(
      freshStarts(scenario) <= (expected.freshStarts ?? 1),
      `etcd started a new cluster ${freshStarts(scenario)} times`,
    );
    assertNoAgentErrors(scenario);
  } catch (error) {
    if (error instanceof Error) {
      error.message += `\n${scenario.journal.describe()}`;
    }
    throw error;
  }
}

/** Reads the acknowledged writes through each member, so that one member cannot mask a loss on another. */
async function assertNothingLost(scenario: Scenario, writer: Writer): Promise<void> {
  assert.ok(writer.acknowledged.total > 0, 'no write was acknowledged');
  for (const ordinal of scenario.pods()) {
    const found = await scenario.clients
      .of(scenario.clientUrl(ordinal))
      .getAll()
      .prefix(writer.keys.prefix)
      .strings();
    const check = new WriteCheck(writer.keys).recordStored(Object.entries(found));
    assert.deepEqual(
      check.lostOf(writer.acknowledged),
      [],
      `acknowledged writes that member ${ordinal} does not have`,
    );
    assert.deepEqual(check.changed, [], `keys that have another value on member ${ordinal}`);
  }
}

/** The number of attempts to get all hashes at the same revision. Each attempt takes a few calls. */
const HASH_TRIES_MAX = 20;

async function assertEqualHashes(scenario: Scenario): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const hashes = await hashesOf(scenario);
    const comparable = new Set(hashes.map((each) => `${each.revision}/${each.compactRevision}`)).size === 1;
    if (comparable) {
      assert.equal(new Set(hashes.map((each) => each.hash)).size, 1, `hashes differ: ${describe(hashes)}`);
      return;
    }
    assert.ok(attempt < HASH_TRIES_MAX, `no common revision: ${describe(hashes)}`);
    await scenario.journal.next(100, scenario.t.signal);
  }
}

type Hash = { readonly hash: number; readonly revision: bigint; readonly compactRevision: bigint };

async function hashesOf(scenario: Scenario): Promise<readonly Hash[]> {
  const maintenance = createEtcd3MaintenanceApi(scenario.clients);
  const urls = scenario.pods().map(scenario.clientUrl);
  const answers = await Promise.all(urls.map((url) => maintenance.hashKv(url, 0n, scenario.t.signal)));
  return answers.map((answer) => {
    assert.ok(answer.kind === 'answered', answer.kind === 'unknown' ? answer.why : '');
    return answer.value;
  });
}

function describe(hashes: readonly Hash[]): string {
  return hashes
    .map((each) => `${each.hash} at ${each.revision} (compacted ${each.compactRevision})`)
    .join('; ');
}

/**
 * Asserts that no process exited unexpectedly. Each killed agent allows one etcd exit, because an etcd that waits at
 * the gate exits with its agent.
 */
function assertNoStrayExits(scenario: Scenario, etcdExitsAllowed: number): void {
  const { journal, killed } = scenario;
  const deletedPods = new Set<string>();
  const stray: LocalClusterEvent[] = [];
  for (const event of journal.events) {
    if (event.kind === 'pod-deleting' || event.kind === 'pod-gone') {
      deletedPods.add(event.podUid);
    }
    const isKilled = 'pid' in event && event.pid !== null && killed.has(event.pid);
    if (event.kind === 'container-exited' && !deletedPods.has(event.podUid) && !isKilled) {
      stray.push(event);
    }
  }
  const agentsKilled = [...killed.values()].filter((each) => each.container === 'agent').length;
  const unequal = unequalLists(scenario);
  // A member that gets no response in time starts with its data, and exits when it learns of its removal (F43, F84).
  const removed = journal.findLines(undefined, { decision: 'set-data-aside', reason: 'RemovedData' }).length;
  const allowed = { agent: 0, etcd: etcdExitsAllowed + agentsKilled + unequal + removed };
  for (const container of CONTAINERS) {
    const exits = stray.filter((event) => 'container' in event && event.container === container);
    assert.ok(
      exits.length <= allowed[container],
      `unexpected exits of ${container} (at most ${allowed[container]} are allowed): ${JSON.stringify(exits)}`,
    );
  }
}

/**
 * A first start fails if another member registers at the same time. The agents take turns to avoid this; if it still
 * happens, the next start uses the new member list.
 */
const UNEQUAL_LISTS_MAX = 2;

/** Returns the number of such failed starts. Each causes one etcd exit and one new registration. */
function unequalLists(scenario: Scenario): number {
  return Math.min(UNEQUAL_LISTS_MAX, etcdLogLines(scenario, ['error validating peerURLs']).length);
}

const CALLS = { add: 'MemberAdd', promote: 'MemberPromote', remove: 'MemberRemove' } as const;

/** The outcomes of the calls of one kind. An `unknown` call either took effect or was dropped by raft. */
export type CallCount = { readonly done: number; readonly refused: number; readonly unknown: number };

/** Counts the calls of one kind by outcome. */
export function countCalls(scenario: Scenario, kind: keyof typeof CALLS): CallCount {
  const outcomes = scenario.journal.findLines(undefined, { membershipCall: CALLS[kind] }).map(outcomeOf);
  const count = (outcomeKind: string): number => outcomes.filter((outcome) => outcome === outcomeKind).length;
  return { done: count('done'), refused: count('refused'), unknown: count('unknown') };
}

/** Returns the number of calls of one kind that took effect or may have. */
export function callsMade(scenario: Scenario, kind: keyof typeof CALLS): number {
  const { done, unknown } = countCalls(scenario, kind);
  return done + unknown;
}

function outcomeOf({ line: { outcome } }: LoggedLine): unknown {
  return typeof outcome === 'object' && outcome !== null && 'kind' in outcome ? outcome.kind : undefined;
}

/** raft silently drops a change that closely follows another change or an election, so the call times out. */
const DROPPED_MAX = 3;

function assertCalls(scenario: Scenario, limits: CallLimits): void {
  for (const kind of ['add', 'promote', 'remove'] as const) {
    const { done, refused, unknown } = countCalls(scenario, kind);
    if (refused + unknown > 0) {
      scenario.t.diagnostic(
        `${CALLS[kind]}: ${done} done, ${refused} rejected, ${unknown} without a response`,
      );
    }
    const limit = (limits[kind] ?? 0) + (kind === 'promote' ? 0 : unequalLists(scenario));
    assert.ok(done <= limit, `${CALLS[kind]} succeeded ${done} times, but the limit is ${limit}`);
    assert.ok(unknown <= DROPPED_MAX, `${CALLS[kind]} got no response ${unknown} times`);
  }
}

/** Returns how often any etcd started a new cluster on an empty volume, according to the etcd logs. */
export function freshStarts(scenario: Scenario): number {
  const starts = etcdLogLines(scenario, ['"initial-cluster-state":"new"', '"member-initialized":false']);
  return starts.filter((line) => !line.includes('quorate-test-start')).length;
}

/** Returns the lines of all etcd logs that contain all of `parts`. */
function etcdLogLines(scenario: Scenario, parts: readonly string[]): readonly string[] {
  const paths = pathsOf(scenario.folder);
  const logs = Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) => paths.logOf(ordinal, 'etcd'));
  return logs
    .filter((log) => existsSync(log))
    .flatMap((log) => readFileSync(log, 'utf8').split('\n'))
    .filter((line) => parts.every((part) => line.includes(part)));
}

const PINO_ERROR = 50;

function assertNoAgentErrors(scenario: Scenario): void {
  const errors = scenario.journal.lines.filter(({ line }) => Number(line['level']) >= PINO_ERROR);
  assert.deepEqual(errors, [], 'an agent logged errors');
}
