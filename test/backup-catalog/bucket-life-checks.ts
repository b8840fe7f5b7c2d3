/** Compares restores with what the model knows. The expected results come from object names, not from the catalog. */

import assert from 'node:assert/strict';
import { valueAt } from '../../src/api/validation/value-at-field-path.ts';
import { listHistories } from '../../src/backup-catalog/list-histories.ts';
import { inspectBackup } from '../../src/jobs/restore/inspect-backup.ts';
import { type ChosenBackup, chooseBackup } from '../../src/operator/restore/restore-request.ts';
import { chooseFolder } from '../../src/plugin/operations/plan-restore-from-store.ts';
import type { BackupPick } from '../../src/resources/restore/restore-job-config.ts';
import { errorCode } from '../../src/runtime/error-text.ts';
import { aMemoryStore, type MemoryStore } from '../jobs/support/memory-store.ts';
import type { ModelEtcd } from '../jobs/support/model-etcd.ts';
import { type BucketLife, type Cluster, NEVER, type Period } from './bucket-life-model.ts';

export type Tally = { restored: number; required: number; refused: number };

const REFUSALS = /^(HISTORY_AMBIGUOUS|POINT_MISSING|BACKUP_MISSING|BACKUP_DAMAGED|BACKUP_PLACE_UNKNOWN)$/;

/** Returns the etcd cluster whose data a request restores, or the error with which the request is refused. */
async function restore(
  life: BucketLife,
  store: MemoryStore,
  pickOf: () => BackupPick | Promise<BackupPick>,
): Promise<ModelEtcd | Error> {
  try {
    const found = await inspectBackup({ store, key: undefined, toleratesGaps: false }, await pickOf(), NEVER);
    const { stored, cluster } = found?.manifest ?? assert.fail();
    const uid = valueAt(await found?.readSpec(), 'commonMetadata.labels.uid');
    assert.equal(uid, cluster.uid, 'the backup has no spec');
    return life.writers.get(stored.name.split('/').slice(0, 3).join('/')) ?? assert.fail();
  } catch (error) {
    return REFUSALS.test(errorCode(error) ?? '') ? (error as Error) : Promise.reject(error);
  }
}

/** Returns the etcd clusters of which a directory has a snapshot, and at least one write. */
function storedIn(life: BucketLife, store: MemoryStore, prefix = ''): readonly ModelEtcd[] {
  const names = [...store.objects.keys()];
  const hasWrite = (name: string) => /\/segments\/|\/snapshots\/(?!0{18}1-).*json$/.test(name);
  return [...life.writers]
    .filter(([directory]) => {
      const own = names.filter((name) => name.startsWith(`${directory}/`));
      return (
        directory.startsWith(prefix) &&
        own.some(hasWrite) &&
        own.some((name) => /snapshots.*json$/.test(name))
      );
    })
    .map(([, etcd]) => etcd);
}

/**
 * Returns the cluster of the last period, or else the last cluster before it that has a backup. Only a takeover leaves
 * a trace of a cluster without backups, and then no earlier cluster is right.
 */
function rightCluster(
  periods: readonly Period[],
  stored: readonly ModelEtcd[],
): ModelEtcd | 'refusal' | 'any' {
  for (const [index, { etcd, cause }] of [...periods.entries()].toReversed()) {
    if (stored.includes(etcd)) {
      return etcd;
    }
    if (cause === 'takeover' && stored.includes(periods[index - 1]?.etcd ?? etcd)) {
      return 'refusal';
    }
  }
  return 'any';
}

function judge(
  what: string,
  result: ModelEtcd | Error,
  right: readonly (ModelEtcd | string)[],
  isRequired: boolean,
  tally: Tally,
): void {
  const expected = right.map((each) => (typeof each === 'string' ? each : each.clusterId));
  if (result instanceof Error) {
    assert.ok(!isRequired, `${what} is refused, but means ${expected}: ${result.message}`);
  } else {
    assert.ok(
      right.includes(result) || right.includes('any'),
      `${what} gives ${result.clusterId} instead of ${expected}`,
    );
  }
  tally[result instanceof Error ? 'refused' : isRequired ? 'required' : 'restored'] += 1;
}

/** Returns whether clients moved through all of `stored` by restores and takeovers that left a backup each. */
function isOneChain(periods: readonly Period[], stored: readonly ModelEtcd[]): boolean {
  const chain = periods.slice(
    periods.findLastIndex(({ cause }) => cause === 'creation' || cause === 'revocation'),
  );
  return stored.every((etcd) => chain.some((period) => period.etcd === etcd));
}

/** Returns what the operator asks for when it restores the schedule of a cluster. */
function ofSchedule({ namespace, status }: Cluster, fields = {}): () => BackupPick {
  const spec = { clusterName: 'demo', schedule: '@daily', storageType: 'S3' } as const;
  const chosen = chooseBackup(
    { clusterName: 'demo', backupName: 'nightly', ...fields },
    { name: 'nightly', namespace, spec, status },
  );
  return () => (chosen as ChosenBackup).pick as BackupPick;
}

export async function checkRestores(life: BucketLife, choice: number, tally: Tally): Promise<void> {
  const { periods, active, world } = life;
  const store = world.memory;
  const folder = `${active.namespace}/demo/`;
  const stored = storedIn(life, store, folder);
  const isStored = stored.includes(active.etcd);
  const isOnlyChain = isStored && isOneChain(periods, stored);

  const isFirstOrRestored =
    active === periods[0]?.cluster && active.status.catalog?.predecessor === undefined;
  const hasOneMeaning =
    isOnlyChain ||
    (isStored &&
      (isFirstOrRestored || periods.some((each) => each.cluster === active && each.cause === 'takeover')));
  const ownPeriods = periods.filter(({ cluster }) => cluster === active);
  const isOwnStored = ownPeriods.some(({ etcd }) => stored.includes(etcd));
  const latest = await restore(life, store, ofSchedule(active));
  judge(
    'the schedule',
    latest,
    isStored || !hasEmptyBackup(life) ? [rightCluster(isOwnStored ? ownPeriods : periods, stored)] : ['any'],
    hasOneMeaning,
    tally,
  );

  // A manifest in Git names the directory of any site that was once active.
  for (const namespace of new Set(periods.map(({ cluster }) => cluster.namespace))) {
    const name = `${namespace}/demo/`;
    const result = await restore(life, store, () => ({ kind: 'newest', folder: name }));
    judge(
      `the directory ${name}`,
      result,
      [rightCluster(periods, storedIn(life, store, name))],
      name === folder && isOnlyChain,
      tally,
    );
  }

  const fromBucket = async (): Promise<BackupPick> => {
    const listed = await listHistories(store, '', NEVER);
    return { kind: 'newest', folder: chooseFolder(listed, '', 'demo', { takeOver: true, command: '' }) };
  };
  judge(
    'the bucket',
    await restore(life, store, fromBucket),
    [rightCluster(periods, storedIn(life, store))],
    false,
    tally,
  );

  if (isStored) {
    const revision = Number(newestStoredRevision(store, `${folder}${active.etcd.clusterId}/`));
    const result = await restore(life, store, () => ({ kind: 'newest', folder, untilRevision: revision }));
    judge(
      `revision ${revision}`,
      result,
      [active.etcd],
      isOnlyChain ||
        (active.record !== undefined &&
          isOneChain(
            periods,
            stored.filter((each) => each.revision > 1_000_000_000n),
          )),
      tally,
    );
  }

  await checkTime(life, choice, tally);
}

/** A time means the cluster that clients used then, if the directory knows of that cluster. */
async function checkTime(life: BucketLife, choice: number, tally: Tally): Promise<void> {
  const { periods, active, world } = life;
  const [store, folder] = [world.memory, `${active.namespace}/demo/`];
  const stored = storedIn(life, store, folder);
  const period = periods[choice % periods.length] ?? assert.fail();
  const timeMs = period.sinceMs + 1_800_000;
  if (timeMs < world.nowMs && stored.includes(period.etcd)) {
    const time = new Date(timeMs).toISOString();
    const byTime = await restore(life, store, () => ({ kind: 'newest', folder, untilMs: timeMs }));
    judge(`the directory at ${time}`, byTime, [period.etcd], false, tally);
    if (period.cluster === active) {
      judge(
        `the schedule at ${time}`,
        await restore(life, store, ofSchedule(active, { pointInTime: { time } })),
        [period.etcd],
        false,
        tally,
      );
    }
  }
}

/** The schedule of a cluster that no client has written to can restore that empty cluster. */
function hasEmptyBackup({ writers, periods, active }: BucketLife): boolean {
  const written = [...writers.values()];
  return periods.some(
    ({ cluster, etcd }) => cluster === active && written.includes(etcd) && etcd.states.has(1n),
  );
}

function newestStoredRevision(store: MemoryStore, directory: string): bigint {
  return [...store.objects.keys()]
    .filter((name) => name.startsWith(directory))
    .map((name) => BigInt(/(?:snapshots\/|[0-9]{19}-)([0-9]{19})-/.exec(name)?.[1] ?? 0))
    .reduce((a, b) => (a > b ? a : b));
}

/** A replica lacks some objects of the last step, and a lifecycle rule has deleted its old objects. */
export async function checkReplica(life: BucketLife, choice: number, tally: Tally): Promise<void> {
  const { periods, before, world, active } = life;
  const replica = aMemoryStore();
  const keptSinceMs = world.nowMs - ([24, 12, 6][choice % 4] ?? Infinity) * 3_600_000;
  for (const [position, [name, object]] of [...world.memory.objects].entries()) {
    const hasArrived = before.names.has(name) || (choice >> (2 + (position % 8))) % 2 === 0;
    if (hasArrived && object.modifiedAtMs > keptSinceMs) {
      replica.objects.set(name, object);
    }
  }

  const folder = `${active.namespace}/demo/`;
  const stored = storedIn(life, replica, folder);
  const right = [periods, periods.slice(0, before.periods)].map((each) => rightCluster(each, stored));
  judge('the replica', await restore(life, replica, () => ({ kind: 'newest', folder })), right, false, tally);
}
