import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { databaseOf as databaseIn } from '../../../src/adapters/etcd/read-offline-cluster-metadata.ts';
import { RECORD_TYPE, readRecord } from '../../../src/adapters/etcd/wal-record.ts';
import { pathsOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import type { Scenario } from './cluster-fixture.ts';

/** Deletes the Kubernetes objects of a stopped cluster, and keeps its volumes. */
export function deleteClusterObjects(scenario: Scenario): void {
  const { clusterFile, apiFile } = pathsOf(scenario.folder);
  rmSync(clusterFile);
  rmSync(apiFile);
}

/** Returns the quarantined entries on the volume of `ordinal`, oldest first. */
export function quarantined(scenario: Scenario, ordinal: number): readonly string[] {
  const folder = join(pathsOf(scenario.folder).volumeOf(ordinal), 'quarantine');
  return existsSync(folder) ? readdirSync(folder).toSorted() : [];
}

/** Zeroes the WAL of `ordinal` after its first `kept` entries. etcd must not be running on the volume. */
export function blankLog(scenario: Scenario, ordinal: number, kept = 0): void {
  const folder = join(pathsOf(scenario.folder).dataOf(ordinal), 'member', 'wal');
  const [name = '', ...others] = readdirSync(folder).filter((each) => each.endsWith('.wal'));
  assert.deepEqual(others, []);
  const log = readFileSync(join(folder, name));
  let offset = 0;
  for (let entries = 0; ; ) {
    const reading = readRecord(log, offset);
    if (reading.kind !== 'record' || (reading.record.type === RECORD_TYPE.entry && entries++ === kept)) {
      break;
    }
    offset += reading.size;
  }
  writeFileSync(join(folder, name), log.fill(0, offset));
}

export function databaseOf(scenario: Scenario, ordinal: number): string {
  return databaseIn(pathsOf(scenario.folder).dataOf(ordinal));
}

/** Makes etcd take snapshots early, and send one to a member that has missed a few dozen entries. */
export const EARLY_SNAPSHOTS = { snapshotCount: 50, extraArgs: { 'snapshot-catchup-entries': '10' } };
