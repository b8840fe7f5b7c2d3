import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BackupSteps } from '../../../src/playground/demo/backup-steps.ts';
import type { BackupStep } from '../../../src/playground/demo/step.ts';
import { keyOf, textOf } from '../../../src/playground/demo/write-keys.ts';
import {
  aDemoCluster,
  aHappyWriter,
  aServingWatch,
  bringUp,
  type DemoCluster,
} from '../../support/a-demo-cluster.ts';

type Stage = {
  readonly cluster: DemoCluster;
  readonly take: (step: BackupStep) => Promise<string>;
  /** What `dataAt` was asked for. */
  readonly built: readonly bigint[];
};

/** One member that has acknowledged ten writes, as the revisions 2 to 11; a backup of revision 5 can be taken. */
function aStage(
  signal: AbortSignal,
  { restored, refusal }: { readonly restored?: readonly number[]; readonly refusal?: Error } = {},
): Stage {
  const watch = aServingWatch(1);
  const cluster = aDemoCluster(1, {
    on: (action) => {
      const podUid = watch.board.get(0)?.podUid ?? '';
      if (action === 'scale 0') {
        watch.noteEvent({ ordinal: 0, podUid, kind: 'pod-gone', atMs: 0 });
      }
      if (action === 'scale 1') {
        bringUp(watch, 0);
      }
    },
  });
  const { writer, ledger } = aHappyWriter(watch);
  for (let number = 1; number <= 10; number++) {
    ledger.noteAcknowledged(number, 'c1', number);
  }
  const built: bigint[] = [];
  const stored = restored ?? [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
  const steps = new BackupSteps({
    cluster: {
      ...cluster,
      replicas: cluster.replicas,
      restoreData: async ({ build, stop, start }) => {
        await build({ dataDirectory: '', memberName: '', peerUrl: '', token: '', revisionFloor: 0 }, 0);
        await stop();
        await start();
      },
    },
    watch,
    writer,
    ledger,
    api: {
      put: () => Promise.reject(new Error('nothing is written')),
      readPage: async () => {
        const entries = stored.map((number) => ({ key: keyOf(number), value: textOf(number) }));
        return { kind: 'answered', page: { entries, hasMore: false, revision: 20n } };
      },
    },
    history: {
      deleteKeys: async () => ({ deleted: 10, revision: 12n }),
      lastKeyAt: async (_, __, revision) => ({ key: keyOf(Number(revision) - 1), newest: 12n }),
    },
    record: () => ({
      begun: Promise.resolve(5n),
      dataAt: async (revision) => {
        built.push(revision);
        if (refusal !== undefined) {
          throw refusal;
        }
      },
      stop: async () => undefined,
    }),
    recover: () => Promise.reject(new Error('nothing is lost')),
  });
  return { cluster, built, take: (step) => steps.take(step, async () => undefined, signal) };
}

const BACKUP: BackupStep = { kind: 'backup', text: 'backup' };
const DELETE: BackupStep = { kind: 'delete', text: 'delete' };

function restoreOf(revision?: bigint): BackupStep {
  return { kind: 'restore', revision, text: 'restore' };
}

test('goes back to the revision before the deletion, and says what that brought', async (t) => {
  const { take, built, cluster } = aStage(t.signal);
  assert.equal(await take(BACKUP), 'revision 5 is stored, and every change from then on');
  assert.equal(await take(DELETE), 'revision 12 deleted 10 keys, all that the client had written');
  assert.equal(
    await take(restoreOf()),
    'revision 11 is back with 10 keys, 10 of them deleted before; 0 later writes are given up',
  );
  assert.deepEqual(built, [11n]);
  assert.deepEqual(cluster.done, ['scale 0', 'scale 1']);
});

test('goes back to any revision since the backup', async (t) => {
  const { take, built } = aStage(t.signal);
  await take(BACKUP);
  assert.equal(
    await take(restoreOf(8n)),
    'revision 8 is back with 7 keys, 0 of them deleted before; 3 later writes are given up',
  );
  assert.deepEqual(built, [8n]);
});

test('names the revisions there are, and leaves the cluster alone, where one is not stored', async (t) => {
  const { take, cluster } = aStage(t.signal);
  await take(BACKUP);
  for (const revision of [4n, 13n]) {
    await assert.rejects(take(restoreOf(revision)), {
      message: `revision ${revision} is not stored; name one from 5 to 12`,
    });
  }
  assert.deepEqual(cluster.done, []);
});

test('finds out that a key did not come back', async (t) => {
  const { take } = aStage(t.signal, { restored: [1, 2, 4] });
  await take(BACKUP);
  await assert.rejects(take(restoreOf(5n)), {
    message: 'revision 5 did not come back whole: 1 of 4 keys are missing',
  });
});

test('has the members run on where the data cannot be made', async (t) => {
  const { take, cluster } = aStage(t.signal, { refusal: new Error('damaged') });
  await take(BACKUP);
  await assert.rejects(take(restoreOf(8n)), /damaged/);
  assert.equal(cluster.replicas(), 1);
  assert.ok(!cluster.done.includes('scale 0'));
});
