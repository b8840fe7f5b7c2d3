/** Alternates restores and recoveries, and kills one Pod in a random state of each. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { seededRandom } from '../../support/test-seed.ts';
import { beginRestore, keysOf, put } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import {
  BACKED_UP,
  CURRENT,
  createBackedUpCluster,
  followAdvice,
  jobPodOf,
  loseQuorum,
  REPLACE,
  resultOf,
} from '../support/restore-steps.ts';
import type { TestCluster } from '../support/test-cluster.ts';

const ROUNDS = Number(process.env['QUORATE_E2E_RESTORES'] ?? 16);
const VICTIMS = ['operator', 'operator', 'job', 'job', 'demo-0', 'demo-1', 'demo-2'];
const STATES = ['Fencing', 'Preparing', 'Seeding', 'Joining'];

const pick = (items: readonly string[]): string => items[Math.floor(seededRandom() * items.length)] ?? '';

e2eTest(
  'every restore and recovery ends with the right data although a Pod is killed',
  { minutes: 5 + 2 * ROUNDS },
  async (testbed) => {
    // Each round leaves 64 MB in quarantine, and a restore waits if the volume has too little free space for its data.
    const cluster = await createBackedUpCluster(testbed, { size: 3, storage: { size: '8Gi' } });
    const { space } = cluster;
    let expected: Readonly<Record<string, string>> = CURRENT;
    for (let round = 0; round < ROUNDS; round++) {
      const isRecovery = round % 2 === 1;
      const name = isRecovery ? `demo-recovery-g${(cluster.status().generation ?? 0) + 1}` : `round-${round}`;
      await put(cluster, `shop/round-${round}`, 'yes');
      expected = isRecovery ? { ...expected, [`shop/round-${round}`]: 'yes' } : BACKED_UP;
      if (isRecovery) {
        await loseQuorum(cluster);
      }
      const [state, victim] = [pick(STATES.slice(isRecovery ? 0 : 1)), pick(VICTIMS)];
      const reached = untilState(cluster, name, state);
      await (isRecovery ? followAdvice(cluster) : beginRestore(space, name, REPLACE));
      await reached;
      // The delay spreads the kills over the state.
      await delay(seededRandom() * 2_000);
      testbed.note(`${name}: ${state}, killed ${await kill(cluster, name, victim)}`);
      assert.equal(await resultOf(space, name), 'Completed Completed', name);
      await cluster.untilSettled({ size: 3 });
      assert.deepEqual(await keysOf(cluster, 'shop/'), expected, name);
    }
  },
);

function untilState({ space: { view } }: TestCluster, name: string, state: string): Promise<unknown> {
  const first = view.history.length;
  return view.until(`${name} is in the state ${state}`, () =>
    view.history.slice(first).some(({ name: configMap, object }) => {
      const { active } = JSON.parse(
        configMap === 'demo-formation' ? (Object(object['data']).restores ?? '{}') : '{}',
      );
      return active?.name === name && active.state === state;
    }),
  );
}

/** Kills `victim` and returns its name. If the victim has no Pod, kills the operator instead. */
async function kill(
  { testbed: { operator }, space }: TestCluster,
  restore: string,
  victim: string,
): Promise<string> {
  const pod = victim === 'job' ? jobPodOf(space, restore) : space.view.pod(victim)?.name;
  if (pod === undefined) {
    await operator.kill();
    await operator.start();
  } else {
    await space.kubectl.must([
      'delete',
      'pod',
      pod,
      '--grace-period=1',
      '--wait=false',
      '--ignore-not-found',
    ]);
  }
  return pod ?? 'the operator';
}
