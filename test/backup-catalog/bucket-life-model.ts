/** The clusters, clients and people around one bucket. Backups, restores and takeovers run the real code. */

import assert from 'node:assert/strict';
import type { EtcdBackupStatus } from '../../src/api/types/etcd-backup.ts';
import { folderOf } from '../../src/backup-catalog/backup-names.ts';
import { readCatalog } from '../../src/backup-catalog/list-stored-backups.ts';
import type { BackupManifest } from '../../src/backup-catalog/manifest.ts';
import { findTakeover, writeTakeover } from '../../src/backup-catalog/takeover-marks.ts';
import { snapshotDocumentsOf, storeDocument } from '../../src/jobs/backup-format/cluster-documents.ts';
import { catalogStatusOf } from '../../src/jobs/job-runtime/report-stored-backups.ts';
import { checkTakeover, type TakeoverRequest, takeOver } from '../../src/jobs/restore/take-over.ts';
import type { EtcdId } from '../../src/model/member.ts';
import {
  lineageAfter,
  lineageOf,
  type PreparedData,
  type RestoreRecord,
  type Transaction,
} from '../../src/model/restore-progress-record.ts';
import type { BackupJobConfig } from '../../src/resources/backup/backup-job-config.ts';
import { timestampOf } from '../../src/runtime/timestamp.ts';
import { BackupWorld } from '../jobs/support/backup-world.ts';
import { type Keys, ModelEtcd } from '../jobs/support/model-etcd.ts';

export const NEVER = new AbortController().signal;

export type Step = {
  readonly kind:
    | 'back-up'
    /** A copy, an abandoned cluster or a rebuilt site takes a backup. */
    | 'back-up-other'
    | 'archive'
    | 'restore'
    /** A recovery from quorum loss, also of an old cluster that has not read its mark. */
    | 'recover'
    | 'copy'
    | 'take-over'
    | 'revoke'
    /** Git re-creates the EtcdRestore of an earlier takeover. */
    | 'apply-again'
    | 're-create'
    /** Git creates an empty cluster at a site that clients do not use. */
    | 'rebuild'
    | 'late-job';
  readonly choice: number;
  readonly namespace: string;
};

/** An EtcdCluster named `demo`, and its schedule. */
export type Cluster = {
  readonly uid: string;
  readonly namespace: string;
  readonly createdAt: string;
  etcd: ModelEtcd;
  generation: number;
  record?: RestoreRecord;
  status: EtcdBackupStatus;
};

/** A period in which clients used one etcd cluster, and the event with which it began. */
export type Period = {
  readonly sinceMs: number;
  readonly etcd: ModelEtcd;
  readonly cluster: Cluster;
  readonly cause: 'creation' | 'restore' | 'takeover' | 'revocation';
};

export class BucketLife {
  readonly world = new BackupWorld();
  readonly periods: Period[] = [];
  /** The etcd clusters whose data each directory of a history has received. */
  readonly writers = new Map<string, ModelEtcd>();
  /** The number of periods and the objects before the last step. */
  before = { periods: 1, names: new Set<string>() };
  readonly #others: Cluster[] = [];
  readonly #takeovers: {
    old: Cluster;
    successor: Cluster;
    manifest: BackupManifest | undefined;
    request: TakeoverRequest;
  }[] = [];
  /** The Jobs of clusters that were deleted or restored, and the cluster that then had their addresses. */
  readonly #lateJobs: { readonly given: BackupWorld['cluster']; readonly found: Cluster }[] = [];
  #counter = 0;

  constructor() {
    const { world } = this;
    world.store = {
      ...world.memory,
      write: (name, bytes, signal) => {
        if (/\/(snapshots|segments)\//.test(name)) {
          this.writers.set(name.split('/').slice(0, 3).join('/'), world.etcd);
        }
        return world.memory.write(name, bytes, signal);
      },
    };
    this.#use(this.#create('team'), 'creation');
  }

  get active(): Cluster {
    return (this.periods.at(-1) ?? assert.fail()).cluster;
  }

  async apply({ kind, choice, namespace }: Step): Promise<void> {
    this.before = { periods: this.periods.length, names: new Set(this.world.memory.objects.keys()) };
    this.world.jump(3_600_000);
    const other = this.#others[choice % this.#others.length];
    const steps = {
      'back-up': () => this.#backUp(this.active, choice % 4 > 0, 1 + (choice % 3)),
      'back-up-other': () => other && this.#backUp(other, choice % 2 === 0, 2),
      archive: () => this.#archive(this.active),
      restore: () => this.#restoreInPlace(choice),
      recover: () => this.#recover(choice % 2 === 0 ? this.active : other),
      copy: () => this.#copy(namespace),
      'take-over': () => this.#takeOver(namespace),
      revoke: () => this.#revoke(),
      'apply-again': () => this.#applyAgain(choice),
      're-create': () => this.#recreate(),
      rebuild: () => this.#rebuild(namespace),
      'late-job': () => this.#runLateJob(choice),
    };
    await steps[kind]();
    this.world.jump(3_600_000);
  }

  #create(namespace: string): Cluster {
    const id = (0xa0 + ++this.#counter).toString(16);
    const createdAt = timestampOf(this.world.nowMs);
    return { uid: `uid-${id}`, namespace, createdAt, etcd: new ModelEtcd(id), generation: 1, status: {} };
  }

  #use(cluster: Cluster, cause: Period['cause']): void {
    this.periods.push({ sinceMs: this.world.nowMs, etcd: cluster.etcd, cluster, cause });
  }

  #identityOf({ uid, generation, createdAt, etcd, record }: Cluster): BackupWorld['cluster'] {
    return { uid, generation, createdAt, id: etcd.clusterId, ...lineageOf(record, etcd.clusterId) };
  }

  /** Makes `cluster` the one that the Pods of the world connect to. */
  async #connect(cluster: Cluster, given = this.#identityOf(cluster)): Promise<void> {
    const { world } = this;
    Object.assign(world, {
      etcd: cluster.etcd,
      cluster: given,
      place: { ...world.place, namespace: cluster.namespace },
    });
    const spec = { size: 1, commonMetadata: { labels: { uid: given.uid } } };
    const place = {
      store: world.store,
      key: undefined,
      folder: folderOf(world.place),
      clusterUid: given.uid,
    };
    await storeDocument(place, 'spec', () => spec, NEVER, world.nowMs);
    world.documents = () => snapshotDocumentsOf({ spec, secrets: undefined }, undefined, world.nowMs);
  }

  #write({ etcd }: Cluster): void {
    etcd.put('last', `${etcd.clusterId}-${++this.#counter}`);
  }

  async #backUp(cluster: Cluster, writes: boolean, maxBackups: number): Promise<void> {
    if (writes) {
      this.#write(cluster);
    }
    await this.#connect(cluster);
    await this.world.backUp();
    await this.world.prune({ maxBackups });
    await this.#list(cluster);
  }

  async #archive(cluster: Cluster): Promise<void> {
    await this.#connect(cluster);
    await this.world.startArchive();
    for (const _ of [1, 2]) {
      this.#write(cluster);
      await this.world.synced();
    }
    await this.world.stopArchive();
    await this.#list(cluster);
  }

  async #list(cluster: Cluster): Promise<void> {
    const { store, nowMs: atMs } = this.world;
    const { histories } = await readCatalog(store, `${cluster.namespace}/demo/`, NEVER);
    const config = {
      backup: { name: 'nightly', generation: 1 },
      cluster: this.#identityOf(cluster),
    } as BackupJobConfig;
    cluster.status = { catalog: catalogStatusOf(config, { location: '', histories, atMs, keyIds: [] }) };
  }

  /** Returns the newest backup of one of the etcd clusters that clients have used, as a person would select it. */
  async #findBackup(periods: readonly Period[]) {
    for (const { etcd, cluster } of periods) {
      const pick = { folder: `${cluster.namespace}/demo/`, history: etcd.clusterId };
      const plan = await this.world.plan(pick).catch(() => undefined);
      if (plan !== undefined) {
        const keys = await this.world.restore(pick);
        return {
          keys,
          revision: Number(plan.revision),
          manifest: plan.routes[0]?.snapshot.manifest,
          parent: plan.history.id,
        };
      }
    }
    return undefined;
  }

  /** Starts `cluster` on restored data, with the record that the restore leaves. */
  #start(
    cluster: Cluster,
    isInPlace: boolean,
    { keys, ...data }: Partial<PreparedData> & { readonly keys: Keys },
  ): void {
    const id = (0xa0 + ++this.#counter).toString(16) as EtcdId;
    const transaction = {
      kind: isInPlace ? (data.parent ? 'Replace' : 'Survivor') : 'New',
      since: new Date(this.world.nowMs).toISOString(),
      ...(isInPlace && { from: { clusterId: cluster.etcd.clusterId } }),
    } as Transaction;
    if (isInPlace) {
      this.#lateJobs.push({ given: this.#identityOf(cluster), found: cluster });
      cluster.generation += 1;
    }
    const record = cluster.record ?? { history: [], revisionFloor: 0 };
    cluster.record = {
      ...record,
      lineage: { clusterId: id, ...lineageAfter(record, transaction, data as PreparedData) },
    };
    cluster.etcd = new ModelEtcd(id, BigInt(this.#counter) * 2_000_000_000n, keys);
  }

  async #restoreInPlace(choice: number): Promise<void> {
    const backup = await this.#findBackup(this.periods.slice(choice % this.periods.length));
    if (backup !== undefined) {
      this.#start(this.active, true, backup);
      this.#use(this.active, 'restore');
    }
  }

  #recover(cluster: Cluster | undefined): void {
    if (cluster !== undefined) {
      this.#start(cluster, true, { keys: cluster.etcd.keys });
    }
    if (cluster === this.active) {
      this.#use(cluster, 'restore');
    }
  }

  async #copy(namespace: string): Promise<void> {
    const backup = await this.#findBackup(this.periods.slice(-1));
    if (backup !== undefined) {
      const copy = this.#create(namespace);
      this.#start(copy, false, backup);
      this.#others.push(copy);
      await this.#backUp(copy, true, 2);
    }
  }

  async #takeOver(namespace: string): Promise<void> {
    const old = this.active;
    const backup = await this.#findBackup(this.periods.slice(-1));
    if (backup === undefined) {
      return;
    }
    const time = timestampOf(this.world.nowMs);
    const request = {
      author: `EtcdRestore ${namespace}/failover-${this.#counter}`,
      specDigest: 'digest',
      time,
    };
    await checkTakeover(this.world.store, backup.manifest, request, NEVER);
    const replaces = await takeOver(this.world.store, backup, request, NEVER);

    const successor = this.#create(namespace);
    this.#start(successor, false, { ...backup, replaces });
    this.#takeovers.push({ old, successor, manifest: backup.manifest, request });
    this.#others.push(old);
    this.#use(successor, 'takeover');
  }

  async #revoke(): Promise<void> {
    const last = this.#takeovers.at(-1);
    const folder = `${last?.old.namespace}/demo/`;
    const mark = last && (await findTakeover(this.world.store, folder, last.old.etcd.clusterId, NEVER));
    if (mark && last.successor === this.active) {
      await writeTakeover(this.world.store, folder, { ...mark, revision: 'revoked' }, 'a test', NEVER);
      this.#others.splice(this.#others.indexOf(last.old), 1);
      this.#use(last.old, 'revocation');
    }
  }

  async #applyAgain(choice: number): Promise<void> {
    const { manifest, request } = this.#takeovers[choice % this.#takeovers.length] ?? {};
    if (request !== undefined) {
      const again = { ...request, time: timestampOf(this.world.nowMs) };
      await assert.rejects(checkTakeover(this.world.store, manifest, again, NEVER), {
        code: 'TAKEOVER_REPEATED',
      });
    }
  }

  #recreate(): void {
    const cluster = this.#create(this.active.namespace);
    this.#lateJobs.push({ given: this.#identityOf(this.active), found: cluster });
    this.#use(cluster, 'creation');
  }

  async #rebuild(namespace: string): Promise<void> {
    await this.#backUp(this.#create(namespace), false, 2);
  }

  async #runLateJob(choice: number): Promise<void> {
    const { given, found } = this.#lateJobs[choice % this.#lateJobs.length] ?? {};
    if (found !== undefined) {
      await this.#connect(found, given);
      await this.world.backUp().catch((error) => assert.equal(error.code, 'BACKUP_CLUSTER_GONE'));
    }
  }
}
