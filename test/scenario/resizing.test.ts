/** A local cluster reaches a new size in steps that keep a quorum, regardless of its previous state. */
import { test } from 'node:test';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter, type Writer } from './support/acknowledged-writer.ts';
import { type Scenario, startCluster } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

const CALLS = { add: 2, promote: 2, remove: 2 };

async function startClusterWithWrites(t: Scenario['t'], version?: string): Promise<[Scenario, Writer]> {
  const scenario = await startCluster(t, { size: 3, ...(version === undefined ? {} : { version }) });
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  return [scenario, writer];
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F41, F43: resizing from 3 to 0 to 1 keeps every write: all members resume, then two leave (${version})`, async (t) => {
    const [scenario, writer] = await startClusterWithWrites(t, version);
    scenario.local().resize(0);
    await scenario.journal.until('all Pods are gone', () => scenario.pods().length === 0);
    scenario.local().resize(1);
    await assertInvariants(scenario, { voters: 1, writers: [writer], calls: CALLS });
  });
}

test('F41: a three-member cluster that is stopped and started with size 1 scales down and keeps every write', async (t) => {
  const [scenario, writer] = await startClusterWithWrites(t);
  await scenario.stop();
  await scenario.start({ size: 1 });
  await assertInvariants(scenario, { voters: 1, writers: [writer], calls: CALLS });
});

test('F41: a scale-down from 3 to 1 completes after a power failure and keeps every write', async (t) => {
  const [scenario, writer] = await startClusterWithWrites(t);
  scenario.local().scale(1);
  await scenario.journal.until('a preStop hook is called', () =>
    scenario.journal.events.some(({ kind }) => kind === 'pre-stop-called'),
  );
  await scenario.stop();
  await scenario.start();
  await assertInvariants(scenario, { voters: 1, writers: [writer], calls: CALLS });
});
