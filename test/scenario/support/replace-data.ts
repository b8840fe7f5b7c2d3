/** Starts a restore in a scenario, and serves the data in place of the restore Job. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { restoreSnapshot } from '../../../src/adapters/etcd/etcdutl.ts';
import { serveData } from '../../../src/adapters/transfer/serve-data-directory.ts';
import {
  type FormationRecord,
  type FormedRecord,
  formatFormationRecord,
  parseFormationRecord,
  tokenOf,
} from '../../../src/model/cluster-formation-record.ts';
import { memberNameOf, peerUrlOf } from '../../../src/model/member-names-and-urls.ts';
import {
  formatRestoredDataLocation,
  RESTORE_KEY,
  type RestoredDataLocation,
} from '../../../src/model/restored-data-location.ts';
import { etcdutlOf } from '../../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../../support/loopback-address.ts';
import { type Scenario, temporaryFolder } from './cluster-fixture.ts';
import { readFormation, writeFormation } from './edit-formation.ts';

const PORT = 2384;

export type Replaced = {
  readonly before: FormedRecord;
  /** The generation of the restored data. */
  readonly generation: number;
  readonly entries: Readonly<Record<string, string>>;
};

/**
 * Writes the records that make the Pods use the data of `snapshot` at their next start. `overrides` replaces fields of
 * the restore source with incorrect values.
 */
export async function replaceData(
  t: TestContext,
  scenario: Scenario,
  snapshot: string,
  overrides: Partial<RestoredDataLocation> = {},
): Promise<Replaced> {
  const before = await recordOf(scenario);
  assert.ok(before.phase === 'Formed');
  const { clusterUid, maxLearners } = before;
  const generation = before.generation + 1;
  const next: FormationRecord = { phase: 'Unformed', clusterUid, generation, maxLearners, discarding: true };
  const source = await serveRestoredData(t, scenario, snapshot, next);
  const entriesOf = (recorded: RestoredDataLocation) => ({
    [RESTORE_KEY]: formatRestoredDataLocation(recorded),
  });
  await writeFormation(scenario, formatFormationRecord(next), entriesOf({ ...source, ...overrides }));
  return { before, generation, entries: entriesOf(source) };
}

export async function recordOf(scenario: Scenario): Promise<FormationRecord> {
  const record = parseFormationRecord((await readFormation(scenario)) ?? '');
  assert.ok(!('invalid' in record));
  return record;
}

/** Restores `snapshot` into a data directory for the first member, and serves the directory as the restore Job does. */
async function serveRestoredData(
  t: TestContext,
  scenario: Scenario,
  snapshot: string,
  record: FormationRecord,
): Promise<RestoredDataLocation> {
  const { names } = scenario.local().template;
  const dataDirectory = join(temporaryFolder(t), 'data');
  const options = {
    file: snapshot,
    dataDirectory,
    memberName: memberNameOf(names, 0),
    peerUrl: peerUrlOf(names, 0),
    token: tokenOf(record, 1),
    bumpsRevision: true,
    skipsHashCheck: false,
  };
  await restoreSnapshot(await etcdutlOf(scenario.version, t.signal), options, t.signal);
  const addresses = await claimLoopbackAddresses();
  const host = addresses.of(0);
  const served = await serveData(dataDirectory, { host, port: PORT, identity: undefined });
  t.after(async () => {
    served.server.close();
    await addresses[Symbol.asyncDispose]();
  });
  const { listSha256 } = served;
  return { generation: record.generation, url: `http://${host}:${PORT}`, listSha256, bytes: served.bytes };
}
