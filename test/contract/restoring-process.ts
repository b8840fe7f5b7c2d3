/**
 * A process that tests can kill. `build CONFIG` does the work of a restore Job, and `take CONFIG` does the work of the
 * agent that fetches the restored data.
 */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createLocalDirectoryStore } from '../../src/adapters/backup-store/local-directory-store.ts';
import { moveToDataDirectory } from '../../src/adapters/volume/move-data-directory.ts';
import { fetchRestored } from '../../src/agent/act/apply-volume-decision.ts';
import { folderOf } from '../../src/backup-catalog/backup-names.ts';
import { buildFromRestorePoint } from '../../src/jobs/restore/build-from-restore-point.ts';
import { createPrivateEtcd } from '../../src/jobs/restore/temporary-etcd.ts';
import type { RestoredDataLocation } from '../../src/model/restored-data-location.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import { STORED_CLUSTER } from './stored-cluster-fixture.ts';

export type BuildProcessConfig = {
  readonly store: string;
  readonly place: string;
  readonly version: string;
  readonly programs: { readonly etcd: string; readonly etcdutl: string; readonly hasher: string };
  readonly revision: number;
};

export type FetchProcessConfig = { readonly volume: string; readonly source: RestoredDataLocation };

/** Printed when all modules are loaded and the work begins. */
export const BEGUN = 'begun\n';

const NEVER = new AbortController().signal;

async function build({ store, place, version, programs, revision }: BuildProcessConfig): Promise<void> {
  const dataDirectory = join(place, 'data');
  rmSync(dataDirectory, { recursive: true, force: true });
  const { etcd, ...tools } = programs;
  const deps = { store: createLocalDirectoryStore(store), key: undefined, ...tools };
  const buildOptions = {
    version: versionOf(version),
    dataDirectory,
    memberName: 'm0',
    peerUrl: 'http://127.0.0.1:2380',
    token: 'restored',
    bumpsRevision: false,
  };
  const pick = { kind: 'newest', folder: folderOf(STORED_CLUSTER), untilRevision: revision } as const;
  await buildFromRestorePoint(
    { ...deps, etcd: createPrivateEtcd(etcd) },
    pick,
    buildOptions,
    join(place, 'work'),
    NEVER,
  );
}

async function take({ volume, source }: FetchProcessConfig): Promise<void> {
  // An agent does not fetch data if its volume already has data.
  if (existsSync(join(volume, 'data'))) {
    return;
  }
  const options = { volume, identity: undefined, checkFreeSpace: async () => undefined };
  const fetched = await fetchRestored(source, options, NEVER);
  if (fetched.kind === 'fetched') {
    await moveToDataDirectory(volume, fetched.place);
  }
}

const [, program, work, config = ''] = process.argv;
if (program === import.meta.filename) {
  process.stdout.write(BEGUN);
  await (work === 'build' ? build(JSON.parse(config)) : take(JSON.parse(config)));
}
