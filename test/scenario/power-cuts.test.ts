/** Power cuts, which lose every write that was not synced. `POWER_CUTS` sets the number of random cuts for each version. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { test } from 'node:test';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { createRandom } from '../../src/playground/demo/random.ts';
import { pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import { NO_FAULTY_DISKS } from '../support/faulty-disk.ts';
import { until } from '../support/poll-until.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { checkHistory } from './histories/check-history.ts';
import { startClients } from './histories/clients.ts';
import { runFinalOperations } from './histories/final-operations.ts';
import { startWriter, type Writer } from './support/acknowledged-writer.ts';
import { type Scenario, temporaryFolder } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { startClusterOnDisks } from './support/power-cuts.ts';
import { suspendMember } from './support/suspend-member.ts';
import { databaseOf, EARLY_SNAPSHOTS } from './support/volumes.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

const CUTS = Number(process.env['POWER_CUTS'] ?? 8);
const SEED = Number(process.env['QUORATE_TEST_SEED'] ?? 1);
const skip = NO_FAULTY_DISKS;

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F88: a power cut after a catch-up by snapshot loses no key (${version})`, { skip }, async (t) => {
    const options = { size: 3, version, etcdOptions: EARLY_SNAPSHOTS, commitSeconds: 600 };
    const scenario = await startClusterOnDisks(t, options);
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    const down = suspendMember(scenario, 2);
    await writer.waitForWrites(300);
    await writer.stop();

    const replacements = () =>
      readFileSync(pathsOf(scenario.folder).logOf(2, 'etcd'), 'utf8').split('closed old backend').length;
    const before = replacements();
    down.resume();
    await until(async () => replacements() > before);
    scenario.cutPower(2, 0, 1);
    t.diagnostic(`files after the cut: ${readdirSync(dirname(databaseOf(scenario, 2)))}`);

    await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
  });

  test(`${CUTS} random power cuts lose no write, give no stale read, and heal (${version}, seed ${SEED})`, {
    skip,
  }, async (t) => {
    const scenario = await startClusterOnDisks(t, { size: 3, version, etcdOptions: EARLY_SNAPSHOTS });
    await waitUntilHealthy(scenario, 3);
    const seed = SEED + Number(version.replaceAll('.', ''));
    const random = createRandom(seed);
    const writer = startWriter(scenario);
    const clients = startClients(scenario, seed);

    for (let cut = 0; cut < CUTS; cut++) {
      const ordinal = random.below(3);
      await ACTIVITIES[random.below(ACTIVITIES.length)]?.(scenario, ordinal, writer);
      await pause(random.below(1_500), t.signal);
      scenario.cutPower(...[0, 1, 2].filter((each) => each === ordinal || random.below(2) === 0));
      await waitUntilHealthy(scenario, 3);
      await writer.waitForWrites(20);
    }

    await clients.stop();
    await runFinalOperations(scenario, clients);
    await assertInvariants(scenario, { voters: 3, writers: [writer], etcdExits: Number.POSITIVE_INFINITY });
    const files = { folder: temporaryFolder(t), name: 'history' };
    const verdict = await checkHistory(await clients.stop(), files, t.signal);
    assert.ok(verdict.isLinearizable, verdict.explanation);
    const count = (decision: string) => scenario.journal.findLines(undefined, { decision }).length;
    t.diagnostic(
      `${verdict.explanation}; ${count('install-snapshot')} snapshots installed, ${count('set-data-aside')} quarantines`,
    );
  });
}

/** What a member has just begun when the power fails: nothing, a catch-up by snapshot, a join, or a defragmentation. */
const ACTIVITIES: readonly ((scenario: Scenario, ordinal: number, writer: Writer) => Promise<void>)[] = [
  async () => {},
  async (scenario, ordinal, writer) => {
    const down = suspendMember(scenario, ordinal);
    await writer.waitForWrites(150);
    down.resume();
  },
  async (scenario, ordinal) => {
    await scenario.local().wipeVolume(ordinal);
    await scenario.journal.waitForLine(ordinal, { decision: 'start-joined' });
  },
  async ({ clients, clientUrl, t }, ordinal) =>
    void createEtcd3MaintenanceApi(clients).defragment(clientUrl(ordinal), t.signal),
];
