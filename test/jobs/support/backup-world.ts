/**
 * Runs the real backup, archive, retention and catalog code against a model of etcd, an in-memory store and a virtual
 * clock.
 */

import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { BackupStoreClient } from '../../../src/adapters/backup-store/backup-store.ts';
import {
  type ClusterIdentity,
  ownHistoriesOf,
  predecessorsOf,
} from '../../../src/backup-catalog/backup-history-lineage.ts';
import { folderOf } from '../../../src/backup-catalog/backup-names.ts';
import type { RevisionHistory } from '../../../src/backup-catalog/backup-revision-history.ts';
import { nextIndexOf, writeIndex } from '../../../src/backup-catalog/history-index.ts';
import { readCatalog } from '../../../src/backup-catalog/list-stored-backups.ts';
import type { BackupManifest } from '../../../src/backup-catalog/manifest.ts';
import { type TakeBackupDeps, takeCatalogedBackup } from '../../../src/jobs/backup/take-backup.ts';
import type { BackupKey } from '../../../src/jobs/backup-format/encryption.ts';
import { parseBackupKey } from '../../../src/jobs/backup-format/encryption.ts';
import type { ArchiveNotification } from '../../../src/jobs/continuous-backup/continuous-backup-loop.ts';
import { runContinuousBackupLoop } from '../../../src/jobs/continuous-backup/continuous-backup-loop.ts';
import {
  applyArchiveNotification,
  NO_ARCHIVE,
} from '../../../src/jobs/continuous-backup/continuous-backup-state.ts';
import { readChanges } from '../../../src/jobs/continuous-backup/read-stored-changes.ts';
import type { RestoreSourcePlan } from '../../../src/jobs/restore/choose-snapshot-and-changes.ts';
import { chooseSnapshotAndChanges } from '../../../src/jobs/restore/choose-snapshot-and-changes.ts';
import { readSnapshot } from '../../../src/jobs/restore/download-snapshot.ts';
import type { PruneResult } from '../../../src/jobs/retention/prune-backups.ts';
import { pruneBackups } from '../../../src/jobs/retention/prune-backups.ts';
import type { ChangesPolicy, RetentionPolicy } from '../../../src/jobs/retention/select-objects-to-delete.ts';
import type { Lineage, RecordedSelection } from '../../../src/model/restore-progress-record.ts';
import type { BackupPick } from '../../../src/resources/restore/restore-job-config.ts';
import type { Clock } from '../../../src/runtime/clock.ts';
import { systemClock } from '../../../src/runtime/clock.ts';
import { allOf } from '../byte-fixtures.ts';
import { aMemoryStore } from './memory-store.ts';
import type { Keys } from './model-etcd.ts';
import { applied, ModelEtcd, modelApis } from './model-etcd.ts';

const NEVER = new AbortController().signal;
export const FOLDER = 'team/demo/';

export function aKey(...words: readonly string[]): BackupKey {
  const key = parseBackupKey(words.map((word) => Buffer.alloc(32, word).toString('base64')).join('\n'));
  return 'invalid' in key ? assert.fail(key.invalid) : key;
}

type FolderPick = Partial<Extract<BackupPick, { kind: 'newest' }>>;

export class BackupWorld {
  etcd = new ModelEtcd('a1');
  cluster: Lineage & { uid: string; generation: number; id?: string; createdAt?: string } = {
    uid: 'uid-1',
    generation: 1,
  };
  place = { namespace: 'team', name: 'demo' };
  key: BackupKey | undefined;
  documents: TakeBackupDeps['documents'];
  /** The true time, which the store uses. */
  nowMs = Date.parse('2026-03-01T12:00:00Z');
  /** How far the clocks of the Pods are ahead. */
  skewMs = 0;
  maxLagMs = 0;
  volumeBytesMin: number | undefined;
  readonly memory = aMemoryStore(() => this.nowMs);
  store: BackupStoreClient = this.memory;
  readonly apis = modelApis(() => this.etcd);
  readonly notifications: ArchiveNotification[] = [];
  state = NO_ARCHIVE;
  #archive: { readonly stop: AbortController; readonly over: Promise<void> } | undefined;
  #changed = Promise.withResolvers<void>();
  readonly #timers = new Set<{ readonly atMs: number; readonly fire: () => void }>();

  readonly wallMs = (): number => this.nowMs + this.skewMs;

  readonly clock: Clock = {
    ...systemClock,
    nowMs: () => this.nowMs,
    pause: (ms, signal) =>
      ms <= 0 || signal.aborted
        ? nextTurn()
        : new Promise((fire) => {
            this.#timers.add({ atMs: this.nowMs + ms, fire });
            signal.addEventListener('abort', () => fire(), { once: true });
          }),
  };

  get isArchiving(): boolean {
    return this.#archive !== undefined;
  }

  /** Advances the clock second by second, so that a running archive takes its checkpoints. */
  async pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      this.jump(1_000);
      await nextTurn();
    }
  }

  /** Advances the clock at once, as a paused process would see it. */
  jump(ms: number): void {
    this.nowMs += ms;
    for (const timer of [...this.#timers].filter(({ atMs }) => atMs <= this.nowMs)) {
      this.#timers.delete(timer);
      timer.fire();
    }
  }

  /** Writes a key, waits until a running archive has stored it, and lets a second pass. */
  async put(key: string, value: string | undefined = 'x'): Promise<number> {
    const revision = this.etcd.put(key, value);
    await this.synced();
    await this.pass(1);
    return Number(revision);
  }

  async backUp(
    schedule: string | null = 'nightly',
    key = this.key,
    isContinuous = this.isArchiving,
    origin: Pick<BackupManifest, 'purpose' | 'takenBy'> = {},
  ): Promise<BackupManifest> {
    await this.pass(1);
    const deps = {
      ...this.apis,
      store: this.store,
      key,
      documents: this.documents,
      compression: 'none' as const,
      nowMs: this.wallMs,
    };
    const cluster = { ...this.#identity(), ...origin, schedule, isContinuous, clientUrls: ['http://m0'] };
    const manifest = await takeCatalogedBackup({ ...deps, onMember() {}, onProgress() {} }, cluster, NEVER);
    await this.pass(1);
    return manifest;
  }

  safetyBackUp(): Promise<BackupManifest> {
    return this.backUp(null, this.key, false, { purpose: 'Safety' });
  }

  /** Indexes all segments but the newest, which retention does only for a much larger history. */
  async index(): Promise<void> {
    for (const history of await this.histories()) {
      const index = nextIndexOf(history, { floor: 0n, margin: 1 });
      await (index && writeIndex(this.store, history, index, NEVER));
    }
  }

  prune(
    policy: Partial<RetentionPolicy> & ChangesPolicy,
    schedule: string | null = 'nightly',
  ): Promise<PruneResult> {
    const full = { maxBackups: undefined, maxAgeMs: undefined, keep: undefined, ...policy };
    return pruneBackups(
      this.store,
      folderOf(this.place),
      { ...this.cluster, clusterId: this.etcd.clusterId, schedule },
      full,
      this.wallMs(),
      NEVER,
    );
  }

  async startArchive(): Promise<void> {
    await this.pass(1);
    const [stop, notificationCount] = [new AbortController(), this.notifications.length];
    const onNotification = (news: ArchiveNotification): void => {
      this.notifications.push(news);
      this.state = applyArchiveNotification(this.state, news);
      this.#changed.resolve();
      this.#changed = Promise.withResolvers();
    };
    const { store, key, maxLagMs, clock, wallMs } = this;
    const deps = {
      ...this.apis,
      store,
      key,
      maxLagMs,
      documents: this.documents,
      volumeBytesMin: this.volumeBytesMin,
      onNotification,
      compression: 'none' as const,
      clientUrls: async () => ['http://m0'],
    };
    this.state = NO_ARCHIVE;
    const over = runContinuousBackupLoop(deps, { ...this.#identity(), schedule: 'nightly' }, stop.signal, {
      clock,
      wallMs,
      random: () => 0.5,
    });
    over.catch(() => undefined);
    this.#archive = { stop, over };
    await this.waitForNotification('follows', notificationCount);
    await this.synced();
    await this.pass(1);
  }

  async stopArchive(): Promise<void> {
    const archive = this.#archive;
    this.#archive = undefined;
    archive?.stop.abort();
    await archive?.over;
  }

  /** Waits for a notification of this kind at index `from` or later. Rejects if the archive stops first. */
  waitForNotification(kind: ArchiveNotification['kind'], from = 0): Promise<void> {
    return this.#until(() => this.notifications.slice(from).some((each) => each.kind === kind));
  }

  /** Waits until a running archive has stored the current revision. */
  async synced(): Promise<void> {
    if (this.isArchiving && this.maxLagMs === 0) {
      await this.#until(() => this.state.newestRevision === this.etcd.revision);
    }
  }

  async histories(): Promise<readonly RevisionHistory[]> {
    return (await readCatalog(this.store, FOLDER, NEVER)).histories;
  }

  async predecessor(cluster: ClusterIdentity): Promise<string | undefined> {
    const histories = await this.histories();
    return predecessorsOf(histories, ownHistoriesOf(histories, cluster), cluster.parent)[0]?.id;
  }

  plan(pick: FolderPick = {}, key = this.key, pinned?: RecordedSelection): Promise<RestoreSourcePlan> {
    return chooseSnapshotAndChanges(
      { store: this.store, key, pinned },
      { kind: 'newest', folder: FOLDER, ...pick },
      this.wallMs(),
      NEVER,
    );
  }

  /** Returns the keys that a restore would produce. */
  async restore(pick: FolderPick = {}, key = this.key): Promise<Keys> {
    const {
      history,
      revision,
      routes: [route = assert.fail('no route')],
    } = await this.plan(pick, key);
    const snapshot = await allOf(await readSnapshot(this.store, route.snapshot.manifest, key, NEVER));
    let keys: Keys = JSON.parse(snapshot.subarray(0, -32).toString());
    const from = BigInt(route.snapshot.revision);
    for await (const change of readChanges(
      { store: this.store, key },
      history.clusterId,
      route.segments,
      from,
      NEVER,
    )) {
      keys = applied(keys, change.events);
      if (change.revision === revision) {
        break;
      }
    }
    return keys;
  }

  /** Returns the sorted names of the keys that a restore would produce. */
  async names(pick: FolderPick = {}, key = this.key): Promise<string> {
    return Object.keys(await this.restore(pick, key))
      .toSorted()
      .join(' ');
  }

  #identity() {
    return { ...this.place, ...this.cluster };
  }

  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      await Promise.race([this.#changed.promise, this.#archive?.over]);
    }
  }
}
