import type { ClientKeysApi } from './client-keys-api.ts';
import { createEtcd3ClientKeysApi } from './etcd3-client-keys-api.ts';
import type { Etcd3Clients } from './etcd3-clients.ts';
import { createEtcd3Clients, SNAPSHOT_WINDOW } from './etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from './etcd3-maintenance-api.ts';
import { createEtcd3MemberApi } from './etcd3-member-api.ts';
import { createEtcd3SnapshotApi } from './etcd3-snapshot-api.ts';
import { createEtcd3ChangesApi } from './etcd3-watch-changes-api.ts';
import type { MaintenanceApi, MemberApi } from './member-api.ts';
import type { SnapshotApi } from './snapshot-api.ts';
import type { ChangesApi } from './watch-changes-api.ts';

type BackupApis = {
  readonly members: MemberApi;
  readonly maintenance: MaintenanceApi;
  readonly snapshots: SnapshotApi;
  readonly changes: ChangesApi;
  readonly keys: ClientKeysApi;
  readonly close: () => void;
};

type ClientOptions = Parameters<typeof createEtcd3Clients>;

/** A Job has just started, possibly on a busy machine, and is in no hurry. Agents use deadlines of 0.5 to 1 s. */
const JOB_DEADLINE_MS = 10_000;

/** Opens the APIs that backups and continuous backup use. See `createEtcd3Clients` for `find` and `identity`. */
export function openBackupApis(find?: ClientOptions[0], identity?: ClientOptions[1]): BackupApis {
  return backupApisOf(createEtcd3Clients(find, identity, SNAPSHOT_WINDOW));
}

/** Returns the same APIs for existing clients, which must have been created with `SNAPSHOT_WINDOW`. */
export function backupApisOf(clients: Etcd3Clients): BackupApis {
  const maintenance = createEtcd3MaintenanceApi(clients, JOB_DEADLINE_MS);
  return {
    members: createEtcd3MemberApi(clients, JOB_DEADLINE_MS),
    maintenance,
    snapshots: createEtcd3SnapshotApi(clients, maintenance),
    changes: createEtcd3ChangesApi(clients),
    keys: createEtcd3ClientKeysApi(clients),
    close: () => clients.close(),
  };
}
