/** Kills the operator or one Pod in each state of a migration, which must then finish or abort cleanly. */

import assert from 'node:assert/strict';
import { e2eTest } from '../support/e2e-test.ts';
import { BITNAMI, startForeignEtcd } from '../support/foreign-etcd.ts';
import { openPage, runCommands } from '../support/manual-page.ts';
import {
  assertMoved,
  editMigration,
  membershipOf,
  planByPage,
  TARGET,
  untilState,
} from '../support/migration-steps.ts';
import type { Testbed } from '../support/testbed.ts';
import { startClients } from '../support/unchanged-clients.ts';

const STATES = ['Checking', 'BackingUp', 'Joining', 'Paused', 'CuttingOver', 'Retiring', 'Completed'];

type Kill = (testbed: Testbed, turn: number) => Promise<unknown>;

const deletePod = ({ space }: Testbed, pod: string) =>
  space.kubectl.must(['delete', 'pod', pod, '--grace-period=1', '--ignore-not-found', '--wait=false']);

const KILLS: Readonly<Record<string, Kill>> = {
  'the operator': async ({ operator }) => {
    await operator.kill();
    await operator.start();
  },
  'a new Pod': (testbed, turn) => deletePod(testbed, `${TARGET}-${(turn + 1) % 3}`),
  'a Pod of the source': (testbed, turn) => deletePod(testbed, `etcd-${turn % 3}`),
};

async function begin(testbed: Testbed) {
  const source = await startForeignEtcd(testbed, BITNAMI);
  const before = await membershipOf(source.etcdctl);
  const clients = await startClients(testbed, source, ['http://etcd:2379']);
  await planByPage(testbed, 'From the Bitnami chart');
  await runCommands(testbed, 'kubectl apply -f migration.yaml');
  return { source, before, clients };
}

for (const [victim, kill] of Object.entries(KILLS)) {
  e2eTest(
    `a migration finishes although ${victim} is killed in each state`,
    { minutes: 15 },
    async (testbed) => {
      const { before, clients } = await begin(testbed);
      for (const [turn, state] of STATES.slice(0, -1).entries()) {
        await untilState(testbed, ...STATES.slice(turn));
        testbed.note(`killing ${victim} in ${testbed.space.view.cluster(TARGET)?.status?.migration?.state}`);
        await kill(testbed, turn);
        if (state === 'Paused') {
          await editMigration(testbed, { action: 'CutOver' });
        }
      }
      await runCommands(testbed, `kubectl etcd migrate ${TARGET} --cut-over --service etcd`);
      const finish = victim === 'the operator' ? clients.finish : clients.finishWrites;
      await assertMoved(testbed, before.clusterId, { ...clients, finish });
    },
  );
}

e2eTest(
  'an abort leaves the source as it was, although the operator and a new Pod are killed',
  { minutes: 10 },
  async (testbed) => {
    const { source, before, clients } = await begin(testbed);
    await untilState(testbed, 'Paused');
    await editMigration(testbed, { action: 'Abort' });
    await untilState(testbed, 'Aborting', 'Aborted');
    await Promise.all([KILLS['the operator']?.(testbed, 0), KILLS['a new Pod']?.(testbed, 2)]);
    await openPage(testbed, 'how-to/migrating.md').run('Abort a migration');
    assert.deepEqual(await membershipOf(source.etcdctl), before);
    await clients.finishWrites();
    assert.deepEqual((await source.etcdctl('user', 'list')).trim().split('\n'), ['app', 'root']);
  },
);
