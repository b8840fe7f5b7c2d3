/** A late member has the data of an unmanaged etcd on its volume, while the other members could form a new cluster. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  type FormationRecord,
  formatFormationRecord,
  parseFormationRecord,
} from '../../src/model/cluster-formation-record.ts';
import { pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { makeFolder, type Scenario, startCluster } from './support/cluster-fixture.ts';
import { freshStarts } from './support/cluster-invariants.ts';
import { readFormation, writeFormation } from './support/edit-formation.ts';
import { freezeAtStart } from './support/suspend-member.ts';
import { assertUnmanagedKeys, runUnmanagedEtcd, type UnmanagedEtcd } from './support/unmanaged-etcd.ts';
import { quarantined } from './support/volumes.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

/** The ordinal of the late member, and the directory on its volume that holds the unmanaged data. */
const LATE = 2;
const PLACE = 'default.etcd';

for (const version of ['3.5.35', '3.6.16', '3.7.3']) {
  test(`F18: no member seeds while a late member may hold data, and that data can then be adopted (${version})`, async (t) => {
    const { scenario, unmanaged, late } = await startWithLateMember(t, version);
    for (const ordinal of [0, 1]) {
      await scenario.journal.waitForLine(ordinal, { decision: 'wait', reason: 'VolumeUnheard' }, 0);
    }
    late.resume();
    await scenario.journal.until('all agents report FormationBlocked', () =>
      [0, 1, 2].every(
        (ordinal) => scenario.journal.statuses.get(ordinal)?.decision.reason === 'FormationBlocked',
      ),
    );
    assert.equal(freshStarts(scenario), 0);
    assert.deepEqual(quarantined(scenario, LATE), []);
    assert.ok(existsSync(join(pathsOf(scenario.folder).volumeOf(LATE), PLACE, 'member', 'wal')));
    await adopt(scenario, unmanaged);
    await waitUntilHealthy(scenario, 3);
    await assertUnmanagedKeys(scenario, unmanaged, LATE);
  });
}

test('F18: if the user forms the cluster without a late member, that member quarantines its data and joins', async (t) => {
  const { scenario, late } = await startWithLateMember(t, '3.6.16');
  scenario.local().formWithout([LATE]);
  await scenario.journal.until('the other members serve', () =>
    [0, 1].every((ordinal) => scenario.journal.statuses.get(ordinal)?.decision.stage === 'serving'),
  );
  late.resume();
  await waitUntilHealthy(scenario, 3);
  const [place = '', ...others] = quarantined(scenario, LATE);
  assert.match(place, /-ForeignData$/);
  assert.deepEqual(others, []);
});

type Late = {
  readonly scenario: Scenario;
  readonly unmanaged: UnmanagedEtcd;
  readonly late: { readonly resume: () => void };
};

async function startWithLateMember(t: TestContext, version: string): Promise<Late> {
  const folder = makeFolder();
  const unmanaged = await runUnmanagedEtcd(t, version, pathsOf(folder).volumeOf(LATE), PLACE);
  const scenario = await startCluster(t, { size: 3, version, folder });
  return { scenario, unmanaged, late: await freezeAtStart(scenario, LATE) };
}

/** Writes the formation record as a user does to adopt the data of an unmanaged etcd. */
async function adopt(scenario: Scenario, { clusterId }: UnmanagedEtcd): Promise<void> {
  const before = parseFormationRecord((await readFormation(scenario)) ?? '');
  assert.ok(!('invalid' in before));
  const { clusterUid } = before;
  const record: FormationRecord = { phase: 'Formed', clusterUid, generation: 1, maxLearners: 1, clusterId };
  await writeFormation(scenario, formatFormationRecord(record));
}
