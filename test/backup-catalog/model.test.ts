/**
 * Applies random operations to a cluster and its store. Every restore point in the catalog must restore to a state of
 * the model.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { rangesOf } from '../../src/backup-catalog/restorable-ranges.ts';
import { summarizeStoredBackups } from '../../src/backup-catalog/summarize-stored-backups.ts';
import { errorCode, errorText } from '../../src/runtime/error-text.ts';
import { aKey, BackupWorld } from '../jobs/support/backup-world.ts';
import type { Keys } from '../jobs/support/model-etcd.ts';
import { ModelEtcd } from '../jobs/support/model-etcd.ts';
import fc from '../support/fast-check.ts';

const RUNS = Number(process.env['QUORATE_CATALOG_RUNS'] ?? 60);
const KEY_WORDS = [undefined, 'one', 'two'];
const keyOf = (word: string | undefined) => (word === undefined ? undefined : aKey(word));
const KEYS = new Map(KEY_WORDS.map((word) => [keyOf(word)?.id ?? null, keyOf(word)]));

const small = fc.nat(5);
const operation = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('write'),
      key: small,
      count: fc.constantFrom(1, 2, 3, 12),
      isDelete: fc.boolean(),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('backup'),
      maxBackups: fc.integer({ min: 1, max: 4 }),
      maxAgeMs: fc.constantFrom(undefined, 20_000),
      changesMaxAgeMs: fc.constantFrom(undefined, 8_000),
    }),
  },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('toggle-archive') }) },
  fc.record({ kind: fc.constant('one-off'), word: fc.constantFrom(...KEY_WORDS) }),
  fc.record({ kind: fc.constant('change-key'), word: fc.constantFrom(...KEY_WORDS) }),
  fc.record({ kind: fc.constant('compact') }),
  fc.record({ kind: fc.constant('safety-backup') }),
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('index') }) },
  fc.record({ kind: fc.constant('roll-back'), by: fc.integer({ min: 1, max: 6 }) }),
  fc.record({ kind: fc.constant('restore'), choice: fc.nat(1_000) }),
  fc.record({ kind: fc.constant('re-create') }),
  fc.record({ kind: fc.constant('clock-jump'), skewMs: fc.constantFrom(0, 86_400_000, -86_400_000) }),
);
type Operation = typeof operation extends fc.Arbitrary<infer T> ? T : never;

class Model {
  readonly world = new BackupWorld();
  /** The data that was live when an object was written to each history. */
  readonly writers = new Map<string, Set<ModelEtcd>>();
  /** The keys of the cluster at points in time between two operations. */
  readonly samples: { readonly timeMs: number; readonly etcd: ModelEtcd; readonly keys: Keys }[] = [];
  hasClockJumped = false;
  #counter = 0;

  constructor() {
    const { world } = this;
    // About every fifteenth revision leads to an interim snapshot.
    world.volumeBytesMin = 8_000;
    world.store = {
      ...world.memory,
      write: (name, bytes, signal) => {
        const id = name.split('/')[2] ?? '';
        this.writers.set(id, (this.writers.get(id) ?? new Set()).add(world.etcd));
        return world.memory.write(name, bytes, signal);
      },
    };
  }

  async apply(step: Operation): Promise<void> {
    const { world } = this;
    switch (step.kind) {
      case 'write':
        for (let count = 0; count < step.count; count++) {
          const key = `k${step.key}`;
          world.etcd.put(key, step.isDelete && key in world.etcd.keys ? undefined : `v${this.#counter++}`);
        }
        await world.synced();
        break;
      case 'backup':
        await world.backUp();
        await this.#prune({
          maxBackups: step.maxBackups,
          maxAgeMs: step.maxAgeMs,
          changesMaxAgeMs: step.changesMaxAgeMs,
        });
        await this.#assertLatest();
        break;
      case 'one-off':
        await world.backUp(null, keyOf(step.word), false);
        break;
      case 'safety-backup':
        await world.safetyBackUp();
        break;
      case 'index':
        await world.index();
        break;
      case 'toggle-archive':
        await (world.isArchiving ? world.stopArchive() : world.startArchive());
        break;
      case 'compact':
        world.etcd.compactRevision = world.etcd.revision;
        break;
      case 'clock-jump':
        world.skewMs = step.skewMs;
        this.hasClockJumped = true;
        break;
      default:
        await this.#whileStopped(step);
    }
    if (world.isArchiving) {
      await this.#assertLatest();
    }
    await world.pass(1);
    this.samples.push({ timeMs: world.nowMs, etcd: world.etcd, keys: world.etcd.keys });
    await world.pass(1);
  }

  async #whileStopped(
    step: Extract<Operation, { kind: 'change-key' | 'roll-back' | 'restore' | 're-create' }>,
  ): Promise<void> {
    const { world } = this;
    const wasArchiving = world.isArchiving;
    await world.stopArchive();
    const id = (0xb0 + this.#counter++).toString(16);
    if (step.kind === 'change-key') {
      world.key = keyOf(step.word);
    } else if (step.kind === 'roll-back') {
      const revision = world.etcd.revision - BigInt(step.by);
      world.etcd = world.etcd.states.has(revision) ? world.etcd.rolledBackTo(revision) : world.etcd;
    } else if (step.kind === 're-create') {
      [world.etcd, world.cluster] = [new ModelEtcd(id), { uid: `uid-${id}`, generation: 1 }];
    } else {
      const points = await this.offeredPoints();
      const point = points[step.choice % points.length];
      if (point !== undefined) {
        world.etcd = new ModelEtcd(
          id,
          world.etcd.revision + 1_000n,
          await world.restore(point.pick, point.key),
        );
        world.cluster = {
          ...world.cluster,
          generation: world.cluster.generation + 1,
          parent: point.pick.history,
        };
      }
    }
    if (wasArchiving) {
      await world.startArchive();
    }
  }

  async offeredPoints() {
    return (await this.world.histories()).flatMap((history) =>
      rangesOf(history).flatMap(({ first, last, keyId }) =>
        Array.from({ length: Number(last.revision - first.revision) + 1 }, (_, index) => ({
          pick: { history: history.id, untilRevision: Number(first.revision) + index },
          key: KEYS.get(keyId),
        })),
      ),
    );
  }

  async #assertLatest(): Promise<void> {
    const { world } = this;
    const pick = { schedule: 'nightly', clusterUid: world.cluster.uid, ignoresPredecessor: true as const };
    const restored = await world.restore(pick).catch((error: unknown) => {
      // With wrong clocks, a replaced history can look as if it had been written to later.
      assert.ok(this.hasClockJumped && errorCode(error) === 'HISTORY_AMBIGUOUS', errorText(error));
      return world.etcd.keys;
    });
    // After a rollback to before the first write, the history that has data is preferred.
    const isRolledBack = (await world.histories()).some(({ id }) =>
      id.startsWith(`${world.etcd.clusterId}.`),
    );
    if (!isRolledBack || world.etcd.revision > 1n) {
      assert.deepEqual(restored, world.etcd.keys);
    }
  }

  async #prune(policy: Parameters<BackupWorld['prune']>[0]): Promise<void> {
    const { world } = this;
    const summary = async () =>
      (await world.histories()).map((history) => ({
        id: history.id,
        lastPoint: rangesOf(history).at(-1)?.last.revision,
        ofOthers: history.clusterUids.includes(world.cluster.uid)
          ? []
          : [...history.snapshots, ...history.segments],
      }));
    const before = await summary();
    assert.equal((await world.prune(policy)).refused, undefined);
    assert.deepEqual(await summary(), before);
  }
}

test('every point that the catalog offers restores to the state that the cluster had, and no other does', async () => {
  let [points, times] = [0, 0];
  await fc.assert(
    fc.asyncProperty(fc.array(operation, { maxLength: 40, size: 'max' }), async (steps) => {
      const model = new Model();
      const { world } = model;
      for (const step of steps) {
        await model.apply(step);
      }
      await world.stopArchive();
      for (const { pick, key } of await model.offeredPoints()) {
        const restored = await world.restore(pick, key ?? aKey('unused'));
        assert.equal((await world.plan(pick, key ?? aKey('unused'))).revision, BigInt(pick.untilRevision));
        const states = [...(model.writers.get(pick.history) ?? [])].map((etcd) =>
          etcd.states.get(BigInt(pick.untilRevision)),
        );
        assert.ok(
          states.some((keys) => isDeepStrictEqual(keys, restored)),
          JSON.stringify({ pick, restored, states }),
        );
        points += 1;
      }
      await assertListing(model);
      times += model.hasClockJumped ? 0 : await assertTimes(model);
    }),
    { numRuns: RUNS },
  );
  assert.ok(points > RUNS && times > 0, `${points} revisions and ${times} times were restored`);
});

/** Asserts that revisions outside the listing are refused, and that its times and latest points restore as stated. */
async function assertListing({ world, hasClockJumped }: Model): Promise<void> {
  const keys = aKey('one', 'two');
  const revisionOf = (pick: Parameters<BackupWorld['plan']>[0]) =>
    world.plan(pick, keys).then(
      ({ revision }) => Number(revision),
      (error: unknown) =>
        assert.match(errorCode(error) ?? errorText(error), /^(POINT_MISSING|HISTORY_AMBIGUOUS)$/),
    );
  const listing = summarizeStoredBackups(await world.histories());
  if (listing.length > 0) {
    assert.equal(await revisionOf({}), listing.find(({ isDefault }) => isDefault)?.latest?.revision);
  }
  for (const { id: history, ranges, latest } of listing) {
    assert.equal(await revisionOf({ history }), latest?.revision);
    const ends = ranges.flatMap(({ from, to }) => [from, to]);
    for (const untilRevision of ends.flatMap(({ revision }) => [
      revision - 2,
      revision - 1,
      revision + 1,
      revision + 2,
    ])) {
      const isOffered = ranges.some(
        ({ from, to }) => from.revision <= untilRevision && untilRevision <= to.revision,
      );
      assert.equal(await revisionOf({ history, untilRevision }), isOffered ? untilRevision : undefined);
    }
    for (const { revision, time } of hasClockJumped ? [] : ends) {
      // The virtual clock gives several revisions the same time.
      const found = (await revisionOf({ history, untilMs: Date.parse(time) })) ?? 0;
      assert.ok(
        found >= revision && found <= revision + 12,
        `${history} at ${time}: ${found} instead of ${revision}`,
      );
    }
  }
}

/**
 * Asserts that a restore by time in a continuous history gives the exact state or is rejected. Returns the number of
 * successful restores.
 */
async function assertTimes({ world, samples, writers }: Model): Promise<number> {
  let restoredCount = 0;
  const continuous = (await world.histories()).filter(({ isContinuous }) => isContinuous);
  for (const { timeMs, etcd, keys } of samples) {
    for (const { id } of continuous.filter(
      (each) => writers.get(each.id)?.size === 1 && writers.get(each.id)?.has(etcd),
    )) {
      const restored = await world
        .restore({ history: id, untilMs: timeMs }, aKey('one', 'two'))
        .catch((error: unknown) => {
          assert.equal(errorCode(error), 'POINT_MISSING', errorText(error));
        });
      if (restored !== undefined) {
        assert.deepEqual(restored, keys, `history ${id} at ${new Date(timeMs).toISOString()}`);
        restoredCount += 1;
      }
    }
  }
  return restoredCount;
}
