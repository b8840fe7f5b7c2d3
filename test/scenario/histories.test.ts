/**
 * Checks that client operations are linearizable, and that acknowledged writes survive, under random faults.
 * HISTORY_SEED replays a run. HISTORY_RUNS sets the number of runs; each uses the next seed and another etcd minor
 * version.
 */

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import { createRandom } from '../../src/playground/demo/random.ts';
import { NO_FAULTY_DISKS } from '../support/faulty-disk.ts';
import { applyFaultBurst } from './histories/apply-faults.ts';
import { checkHistory } from './histories/check-history.ts';
import { startClients } from './histories/clients.ts';
import {
  describeFaultBurst,
  drawDiskBurst,
  drawFaultBurst,
  type FaultBurst,
  SIZE_MAX,
} from './histories/fault-burst.ts';
import { runFinalOperations } from './histories/final-operations.ts';
import { injectAnomalies } from './histories/inject-anomalies.ts';
import type { Operation } from './histories/operation.ts';
import { startPartitionableNetwork } from './histories/partitionable-network.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { type Scenario, startCluster, temporaryFolder } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { startClusterOnDisks } from './support/power-cuts.ts';
import { NO_SLOW_SYNCS } from './support/slow-syncs.ts';
import { confirmedList, waitUntilHealthy } from './support/wait-until-healthy.ts';

/** This seed selects etcd 3.6. The shards and `make soak` use other seeds. */
const DEFAULT_SEED = 208;
const RUNS = Number(process.env['HISTORY_RUNS'] ?? 1);
const FIRST_SEED = Number(process.env['HISTORY_SEED'] ?? DEFAULT_SEED);
const RUN_MS = 60_000;
const INITIAL_SIZE = 3;
const NO_DISK_FAULTS = NO_FAULTY_DISKS || NO_SLOW_SYNCS;

for (let seed = FIRST_SEED; seed < FIRST_SEED + RUNS; seed++) {
  const version = TESTED_ETCD_VERSIONS[seed % TESTED_ETCD_VERSIONS.length] ?? '';
  const title = `client operations are linearizable (etcd ${version}, faults of seed ${seed})`;
  test(title, async (t) => {
    process.stdout.write(
      `etcd ${version}, faults of seed ${seed}; to repeat this run: make soak SEED=${seed}\n`,
    );
    if (NO_DISK_FAULTS) {
      process.stdout.write(`running without disk faults: ${NO_DISK_FAULTS}\n`);
    }
    const bursts: FaultBurst[] = [];
    try {
      const history = await runUnderFaults(t, version, seed, bursts);
      const explanation = await assertLinearizable(t, history);
      process.stdout.write(`${explanation}, under ${bursts.length} bursts of faults\n`);
    } catch (error) {
      if (error instanceof Error) {
        error.message = [
          `seed ${seed}, bursts of faults:`,
          ...bursts.map(describeFaultBurst),
          error.message,
        ].join('\n');
      }
      throw error;
    }
  });
}

/** Runs clients under faults and returns their history. Adds each burst to `bursts` before applying it. */
async function runUnderFaults(
  t: TestContext,
  version: string,
  seed: number,
  bursts: FaultBurst[],
): Promise<readonly Operation[]> {
  await using network = await startPartitionableNetwork(SIZE_MAX);
  const options = { size: INITIAL_SIZE, version, agentEnv: network.agentEnv };
  const scenario = await (NO_DISK_FAULTS
    ? startCluster(t, options)
    : startClusterOnDisks(t, { ...options, disks: SIZE_MAX }));
  network.forwardTo(scenario);
  await waitUntilHealthy(scenario, INITIAL_SIZE);
  const writer = startWriter(scenario);
  const clients = startClients(scenario, seed);
  // Disk faults have their own sequence, so that a seed gives the same other faults on every machine.
  const [random, diskRandom] = [createRandom(seed), createRandom(seed + 1_000_003)];
  let size = INITIAL_SIZE;
  for (const startedMs = performance.now(); performance.now() - startedMs < RUN_MS; ) {
    const isDiskTurn = !NO_DISK_FAULTS && bursts.length % 3 === 0;
    const burst = isDiskTurn ? drawDiskBurst(diskRandom, size) : drawFaultBurst(random, size);
    bursts.push(burst);
    await applyFaultBurst(scenario, network, burst);
    size = await waitForRecovery(scenario, burst);
  }
  await clients.stop();
  await runFinalOperations(scenario, clients);
  await assertInvariants(scenario, { voters: size, writers: [writer], etcdExits: Number.POSITIVE_INFINITY });
  return clients.stop();
}

/**
 * A proxied port accepts connections before its member runs, so members that join together consider each other stuck.
 * Scaling from 3 to 5 with a lost disk took 43 s.
 */
const RECOVERY_MS_MAX = 90_000;

/**
 * Waits until the cluster is healthy, and returns its size. A scale-down while a remaining member is unavailable may
 * lose the quorum; scaling back to the largest size must always restore it. No other failure is tolerated.
 */
async function waitForRecovery(scenario: Scenario, { size, largest }: FaultBurst): Promise<number> {
  try {
    await waitUntilHealthy(scenario, size, RECOVERY_MS_MAX);
    return size;
  } catch (error) {
    if (size === largest || (await hasQuorum(scenario))) {
      throw error;
    }
  }
  process.stdout.write(`no quorum at size ${size}; scaling back to ${largest}\n`);
  scenario.local().scale(largest);
  await waitUntilHealthy(scenario, largest, RECOVERY_MS_MAX);
  return largest;
}

async function hasQuorum(scenario: Scenario): Promise<boolean> {
  const lists = await Promise.all(scenario.pods().map((ordinal) => confirmedList(scenario, ordinal)));
  return lists.some((list) => list.length > 0);
}

/** Asserts that `history` is linearizable, and that the checker rejects the same history with an injected anomaly. */
async function assertLinearizable(t: TestContext, history: readonly Operation[]): Promise<string> {
  const folder = temporaryFolder(t);
  const verdict = await checkHistory(history, { folder, name: 'history' }, t.signal);
  assert.ok(verdict.isLinearizable, verdict.explanation);
  for (const [anomaly, changed] of injectAnomalies(history)) {
    const { isLinearizable } = await checkHistory(changed, { folder, name: anomaly }, t.signal);
    assert.ok(!isLinearizable, `the checker did not detect the injected anomaly: ${anomaly}`);
  }
  return verdict.explanation;
}
