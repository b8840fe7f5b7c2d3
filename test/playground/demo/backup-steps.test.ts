import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BackupSteps } from '../../../src/playground/demo/backup-steps.ts';
import type { BackupStep } from '../../../src/playground/demo/demo-steps.ts';
import { DEMO_KEYS } from '../../../src/playground/demo/write-ledger.ts';
import {
  aDemoCluster,
  aHappyWriter,
  aServingWatch,
  bringUp,
  type DemoCluster,
} from '../../support/demo-cluster-fixture.ts';

type Fixture = {
  readonly cluster: DemoCluster;
  readonly run: (step: BackupStep) => Promise<string>;
  /** The revisions that `dataAt` was called with. */
  readonly built: readonly bigint[];
};

/** Sets up one member that has acknowledged ten writes as revisions 2 to 11. A backup starts at revision 5. */
function createFixture(
  signal: AbortSignal,
  { restored, buildError }: { readonly restored?: readonly number[]; readonly buildError?: Error } = {},
): Fixture {
  const watch = aServingWatch(1);
  const cluster = aDemoCluster(1, {
    on: (action) => {
      const podUid = watch.states.get(0)?.podUid ?? '';
      if (action === 'scale 0') {
        watch.recordEvent({ ordinal: 0, podUid, kind: 'pod-gone', atMs: 0 });
      }
      if (action === 'scale 1') {
        bringUp(watch, 0);
      }
    },
  });
  const { writer, ledger } = aHappyWriter(watch);
  for (let number = 1; number <= 10; number++) {
    ledger.recordAcknowledged(number, 'c1', number);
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
      put: () => Promise.reject(new Error('unexpected write')),
      readPage: async () => {
        const entries = stored.map((number) => ({
          key: DEMO_KEYS.keyOf(number),
          value: DEMO_KEYS.textOf(number),
        }));
        return { kind: 'answered', page: { entries, hasMore: false, revision: 20n } };
      },
    },
    history: {
      deleteKeys: async () => ({ deleted: 10, revision: 12n }),
      lastKeyAt: async (_, __, revision) => ({ key: DEMO_KEYS.keyOf(Number(revision) - 1), newest: 12n }),
    },
    startBackup: () => ({
      begun: Promise.resolve(5n),
      dataAt: async (revision) => {
        built.push(revision);
        if (buildError !== undefined) {
          throw buildError;
        }
        return { revision };
      },
      stop: async () => undefined,
    }),
    recover: () => Promise.reject(new Error('unexpected recovery')),
  });
  return { cluster, built, run: (step) => steps.run(step, async () => undefined, signal) };
}

const BACKUP: BackupStep = { kind: 'backup', text: 'backup' };
const DELETE: BackupStep = { kind: 'delete', text: 'delete' };

function restoreOf(revision?: bigint): BackupStep {
  return { kind: 'restore', revision, text: 'restore' };
}

test('restores the revision before the deletion, and reports the result', async (t) => {
  const { run, built, cluster } = createFixture(t.signal);
  assert.match(await run(BACKUP), /revision 5\b/);
  assert.match(await run(DELETE), /\b10 keys.*revision 12\b/);
  assert.match(await run(restoreOf()), /revision 11\D+10 keys\D+10 had been deleted; 0 later/);
  assert.deepEqual(built, [11n]);
  assert.deepEqual(cluster.done, ['scale 0', 'scale 1']);
});

test('restores any revision since the backup', async (t) => {
  const { run, built } = createFixture(t.signal);
  await run(BACKUP);
  assert.match(await run(restoreOf(8n)), /revision 8\D+7 keys\D+0 had been deleted; 3 later/);
  assert.deepEqual(built, [8n]);
});

test('reports the valid range and leaves the cluster unchanged if a revision is not in the backup', async (t) => {
  const { run, cluster } = createFixture(t.signal);
  await run(BACKUP);
  for (const revision of [4n, 13n]) {
    await assert.rejects(run(restoreOf(revision)), {
      message: new RegExp(`revision ${revision} .*from 5 to 12$`),
    });
  }
  assert.deepEqual(cluster.done, []);
});

test('detects a key that is missing after the restore', async (t) => {
  const { run } = createFixture(t.signal, { restored: [1, 2, 4] });
  await run(BACKUP);
  await assert.rejects(run(restoreOf(5n)), {
    message: /revision 5\b.*1 of 4 keys/,
  });
});

test('keeps the members running if the data cannot be built', async (t) => {
  const { run, cluster } = createFixture(t.signal, { buildError: new Error('damaged') });
  await run(BACKUP);
  await assert.rejects(run(restoreOf(8n)), /damaged/);
  assert.equal(cluster.replicas(), 1);
  assert.ok(!cluster.done.includes('scale 0'));
});
