/**
 * Whatever happens to a cluster, what its clients see can have happened in one order, and what they were told is
 * written stays written. HISTORY_SEED replays a run; HISTORY_RUNS has as many, each with the next seed and another
 * minor of etcd.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import { createRandom } from '../../src/playground/demo/random.ts';
import { checkHistory } from './histories/check-history.ts';
import { startClients } from './histories/clients.ts';
import { startCuttableNetwork } from './histories/cuttable-network.ts';
import { askLastWords } from './histories/last-words.ts';
import type { Operation } from './histories/operation.ts';
import { plantWrongs } from './histories/plant-wrongs.ts';
import { describeStorm, drawStorm, SIZE_MAX, type Storm } from './histories/storm.ts';
import { unleash } from './histories/strike.ts';
import { aCluster, type Scenario, temporaryFolder } from './support/a-cluster.ts';
import { aWriter } from './support/acknowledged-writer.ts';
import { assertSound } from './support/universal-oracle.ts';
import { confirmedList, untilWhole } from './support/until-whole.ts';

/** This seed selects etcd 3.6. The shards and `make soak` use other seeds. */
const DEFAULT_SEED = 208;
const RUNS = Number(process.env['HISTORY_RUNS'] ?? 1);
const FIRST_SEED = Number(process.env['HISTORY_SEED'] ?? DEFAULT_SEED);
const RUN_MS = 60_000;
const SIZE_AT_FIRST = 3;

for (let seed = FIRST_SEED; seed < FIRST_SEED + RUNS; seed++) {
  const version = TESTED_ETCD_VERSIONS[seed % TESTED_ETCD_VERSIONS.length] ?? '';
  const title = `what clients see can have happened in one order (etcd ${version}, faults of seed ${seed})`;
  test(title, async (t) => {
    process.stdout.write(`etcd ${version}, faults of seed ${seed}; the same again: make soak SEED=${seed}\n`);
    const storms: Storm[] = [];
    try {
      const history = await runUnderFaults(t, version, seed, storms);
      const explanation = await assertLinearizable(t, history);
      process.stdout.write(`${explanation}, through ${storms.length} storms\n`);
    } catch (error) {
      if (error instanceof Error) {
        error.message = [`seed ${seed}, storms:`, ...storms.map(describeStorm), error.message].join('\n');
      }
      throw error;
    }
  });
}

/** Adds each storm to `storms` before it breaks loose. */
async function runUnderFaults(
  t: TestContext,
  version: string,
  seed: number,
  storms: Storm[],
): Promise<readonly Operation[]> {
  await using network = await startCuttableNetwork(SIZE_MAX);
  const scenario = await aCluster(t, { size: SIZE_AT_FIRST, version, agentEnv: network.agentEnv });
  network.leadTo(scenario);
  await untilWhole(scenario, SIZE_AT_FIRST);
  const writer = aWriter(scenario);
  const clients = startClients(scenario, seed);
  const random = createRandom(seed);
  let size = SIZE_AT_FIRST;
  for (const startedMs = performance.now(); performance.now() - startedMs < RUN_MS; ) {
    const storm = drawStorm(random, size);
    storms.push(storm);
    await unleash(scenario, network, storm);
    size = await calm(scenario, storm);
  }
  await clients.stop();
  await askLastWords(scenario, clients);
  await assertSound(scenario, { voters: size, writers: [writer], etcdExits: Number.POSITIVE_INFINITY });
  return clients.stop();
}

/**
 * A port behind a proxy accepts connections before its member runs, so that members that join together take one
 * another for stuck: 3 to 5 with a lost disk took 43 s.
 */
const CALM_MS_MAX = 90_000;

/**
 * Resolves once the cluster is whole, with the size it then has. Whoever scales in while a member that is to stay is
 * away may be left without a quorum; going back to the largest size heals that, each time. Nothing else excuses.
 */
async function calm(scenario: Scenario, { size, largest }: Storm): Promise<number> {
  try {
    await untilWhole(scenario, size, CALM_MS_MAX);
    return size;
  } catch (error) {
    if (size === largest || (await hasQuorum(scenario))) {
      throw error;
    }
  }
  process.stdout.write(`no quorum at ${size}; going back to ${largest}\n`);
  scenario.local().scale(largest);
  await untilWhole(scenario, largest, CALM_MS_MAX);
  return largest;
}

async function hasQuorum(scenario: Scenario): Promise<boolean> {
  const lists = await Promise.all(scenario.pods().map((ordinal) => confirmedList(scenario, ordinal)));
  return lists.some((list) => list.length > 0);
}

/** Holds `history` to be possible, and the check to be able to fail: it must refuse the same with a wrong in it. */
async function assertLinearizable(t: TestContext, history: readonly Operation[]): Promise<string> {
  const folder = temporaryFolder(t);
  const verdict = await checkHistory(history, { folder, name: 'history' }, t.signal);
  assert.ok(verdict.isLinearizable, verdict.explanation);
  for (const [wrong, changed] of plantWrongs(history)) {
    const { isLinearizable } = await checkHistory(changed, { folder, name: wrong }, t.signal);
    assert.ok(!isLinearizable, `${wrong} was planted and not found`);
  }
  return verdict.explanation;
}
