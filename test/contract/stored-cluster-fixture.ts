/** Stores a real cluster in a backup store: a snapshot, and the later changes in several segments. */

import assert from 'node:assert/strict';
import type { BackupStoreClient } from '../../src/adapters/backup-store/backup-store.ts';
import { createEtcd3Clients, SNAPSHOT_WINDOW } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3MemberApi } from '../../src/adapters/etcd/etcd3-member-api.ts';
import { createEtcd3SnapshotApi } from '../../src/adapters/etcd/etcd3-snapshot-api.ts';
import { createEtcd3ChangesApi } from '../../src/adapters/etcd/etcd3-watch-changes-api.ts';
import type { HashKv } from '../../src/adapters/etcd/member-api.ts';
import type { BackupManifest } from '../../src/backup-catalog/manifest.ts';
import type { BackupKey } from '../../src/jobs/backup-format/encryption.ts';
import { runContinuousBackupLoop } from '../../src/jobs/continuous-backup/continuous-backup-loop.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { seededBytes } from '../support/test-seed.ts';

export const STORED_CLUSTER = { namespace: 'team', name: 'demo' };

/** The store, key and compression of an archive. */
export type ArchiveTarget = {
  readonly store: BackupStoreClient;
  readonly key: BackupKey | undefined;
  readonly compression: BackupManifest['compression'];
};

/** Short, so that a segment is stored soon after its first change. */
const MAX_LAG_MS = 100;
const VALUE_BYTES = 8_000;
const KEYS = 20;
const SEGMENTS = 3;

export type Clients = ReturnType<typeof createEtcd3Clients>;

export function openClients(): Clients {
  return createEtcd3Clients(undefined, undefined, SNAPSHOT_WINDOW);
}

export function apisOf(clients: Clients) {
  const maintenance = createEtcd3MaintenanceApi(clients);
  return {
    members: createEtcd3MemberApi(clients),
    maintenance,
    snapshots: createEtcd3SnapshotApi(clients, maintenance),
    changes: createEtcd3ChangesApi(clients),
  };
}

/** Archives the cluster at `url` to each of `targets` while writing to it. Returns the hash of the archived keys. */
export async function storeCluster(
  clients: Clients,
  url: string,
  targets: readonly ArchiveTarget[],
  signal: AbortSignal,
): Promise<HashKv> {
  const client = clients.of(url);
  const write = async (): Promise<bigint> => {
    let revision = 0n;
    for (let key = 0; key < KEYS; key++) {
      const { header } = await client.put(`key/${key}`).value(seededBytes(VALUE_BYTES));
      revision = BigInt(header.revision);
    }
    return revision;
  };
  await write();
  const archives = targets.map((target) => startTestArchive(clients, url, target, signal));
  await Promise.all(archives.map((archive) => archive.follows));
  for (let segment = 0; segment < SEGMENTS; segment++) {
    const revision = await write();
    await Promise.all(archives.map((archive) => archive.stored(revision)));
  }
  await Promise.all(archives.map((archive) => archive.stop()));
  const answer = await apisOf(clients).maintenance.hashKv(url, 0n, signal);
  assert.ok(answer.kind === 'answered');
  return answer.value;
}

/** Starts archiving the member at `url`. */
export function startTestArchive(
  clients: Clients,
  url: string,
  target: ArchiveTarget,
  signal: AbortSignal,
  clock = systemClock,
) {
  const stop = new AbortController();
  const follows = Promise.withResolvers<void>();
  let last = 0n;
  let onStored = (): void => {};
  const recording = runContinuousBackupLoop(
    {
      ...apisOf(clients),
      maxLagMs: MAX_LAG_MS,
      ...target,
      clientUrls: async () => [url],
      onNotification: (notification) => {
        if (notification.kind === 'follows') {
          follows.resolve();
        } else if (notification.kind === 'stored') {
          last = notification.segment.last;
          onStored();
        }
      },
    },
    { ...STORED_CLUSTER, uid: null, generation: 1, schedule: 'nightly' },
    AbortSignal.any([stop.signal, signal]),
    { clock, random: () => 0.5, wallMs: Date.now },
  );
  return {
    follows: follows.promise,
    stored: async (revision: bigint): Promise<void> => {
      const { promise, resolve } = Promise.withResolvers<void>();
      onStored = () => (last >= revision ? resolve() : undefined);
      onStored();
      await promise;
    },
    stop: async (): Promise<void> => {
      stop.abort();
      await recording;
    },
  };
}
