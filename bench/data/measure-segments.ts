import { mkdtempDisposableSync } from 'node:fs';
import { join } from 'node:path';
import { zstdCompressSync } from 'node:zlib';
import { openStore } from '../../src/adapters/backup-store/open-store.ts';
import type { StoreSettings } from '../../src/adapters/backup-store/store-settings.ts';
import { readCatalog } from '../../src/backup-catalog/list-stored-backups.ts';
import { segmentNameOf } from '../../src/backup-catalog/segment-names.ts';
import { encodeChange, encodeHeader } from '../../src/jobs/backup-format/change-segment-codec.ts';
import { formatEtcdVersion } from '../../src/model/etcd-version.ts';
import { inChunks } from '../../test/jobs/byte-fixtures.ts';
import { startEtcd } from '../../test/support/etcd-process.ts';
import { type DataEnvironment, NEVER_ABORTED } from './environment.ts';
import { type JobUsage, runJob } from './run-job.ts';

const ORDINAL = 7;
const WRITES_AT_ONCE = 8;
const VALUE = Buffer.alloc(512, 'v');

/** Restores a backup of an empty cluster with a tenth of `count` change segments, and with all of them. */
export async function measureSegments(
  environment: DataEnvironment,
  count: number,
  signal: AbortSignal,
): Promise<{ readonly tenth: JobUsage; readonly all: JobUsage }> {
  const { folder, address, version, program, programs } = environment;
  const store = { ...environment.store, path: 'segments' };
  await using etcd = await startEtcd({
    version: formatEtcdVersion(version),
    address: address(ORDINAL),
    dataDirectory: join(folder, 'segmented'),
    signal: NEVER_ABORTED,
  });
  await runJob(
    program,
    { work: 'back-up', store, clientUrls: [etcd.clientUrl], isCompressedAndEncrypted: false },
    signal,
  );
  await storeSegments(store, count, signal);
  const restore = async (segments: number): Promise<JobUsage> => {
    using directory = mkdtempDisposableSync(join(folder, 'segments-'));
    const target = { workDirectory: directory.path, peerUrl: `http://${address(ORDINAL)}:2380` };
    return await runJob(
      program,
      { work: 'restore', store, programs, version, ...target, revision: 1 + segments },
      signal,
    );
  };
  return { tenth: await restore(Math.ceil(count / 10)), all: await restore(count) };
}

/** Continues the only history in the store, which is at revision 1. */
async function storeSegments(settings: StoreSettings, count: number, signal: AbortSignal): Promise<void> {
  const store = await openStore(settings);
  const [history] = (await readCatalog(store, '', signal)).histories;
  if (history === undefined) {
    throw new Error('the backup is not in the store');
  }
  let last = 1n;
  const write = async (): Promise<void> => {
    while (last <= count) {
      const [revision, seenAtMs] = [++last, Date.now()];
      const events = [
        { kind: 'put', key: Buffer.from(`key/${revision % 1_000n}`), value: VALUE, lease: 0n },
      ] as const;
      const content = [
        encodeHeader(history.clusterId),
        encodeChange({ revision, seenAtMs, events, leases: [] }),
      ];
      const span = { first: revision, last: revision, lastSeenAtMs: seenAtMs, isLate: false, keyId: null };
      const name = segmentNameOf(`${history.folder}${history.id}/`, span);
      await store.write(name, inChunks(zstdCompressSync(Buffer.concat(content))), signal);
    }
  };
  await Promise.all(Array.from({ length: WRITES_AT_ONCE }, write));
  await store.close();
}
