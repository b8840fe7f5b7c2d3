import assert from 'node:assert/strict';
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { TestContext } from 'node:test';
import { createEtcd3MaintenanceApi } from '../../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3SnapshotApi } from '../../../src/adapters/etcd/etcd3-snapshot-api.ts';
import { type Scenario, temporaryFolder } from './cluster-fixture.ts';

/** Saves a snapshot of member 0, as `etcdctl snapshot save` does, and returns the path of the file. */
export async function saveSnapshot(t: TestContext, { clients, clientUrl }: Scenario): Promise<string> {
  const api = createEtcd3SnapshotApi(clients, createEtcd3MaintenanceApi(clients));
  const snapshot = await api.snapshot(clientUrl(0), t.signal);
  assert.ok(snapshot.kind === 'answered');
  const file = join(temporaryFolder(t), 'snapshot.db');
  await pipeline(snapshot.value.bytes, createWriteStream(file));
  return file;
}
