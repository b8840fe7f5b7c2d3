import { linkSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { openStore } from '../../src/adapters/backup-store/open-store.ts';
import { restoreSnapshot } from '../../src/adapters/etcd/etcdutl.ts';
import { historyIdOf, snapshotNameOf } from '../../src/backup-catalog/backup-names.ts';
import { isUsable } from '../../src/backup-catalog/backup-revision-history.ts';
import { readCatalog } from '../../src/backup-catalog/list-stored-backups.ts';
import { type BackupManifest, formatManifest } from '../../src/backup-catalog/manifest.ts';
import { segmentNameOf } from '../../src/backup-catalog/segment-names.ts';
import { type DataEnvironment, startSingleMember } from './environment.ts';
import { saveSnapshot } from './measure-backup.ts';
import { runJob, startArchive } from './run-job.ts';

const ORDINAL = 11;
const DAY_MS = 86_400_000;
/** The archive's rhythm with the default `maxLag` and ten writes per second. */
const SEGMENT_MS = 5_000;
const SEGMENT_REVISIONS = 50;
const REAL_SEGMENTS = 20;
/** ext4 allows 65,000 links to one file. */
const LINKS_MAX = 60_000;

/**
 * Fills a store with `days` of segments and daily backups, and returns the jobs to measure on it. The old objects have
 * real names and manifests, and no content. The newest backup and the changes after it are real.
 */
export async function ageStore(
  environment: DataEnvironment,
  days: number,
  offset: number,
  signal: AbortSignal,
) {
  const { folder, clients, program, programs, version, address } = environment;
  const store = { ...environment.store, path: `age-${offset}` };
  const ordinal = ORDINAL + offset;
  const peerUrl = `http://${address(ordinal)}:2380`;
  // The raised revision leaves room for the old segments.
  const data = { dataDirectory: join(folder, store.path), memberName: 'm0', peerUrl, token: store.path };
  const file = await saveSnapshot(environment, signal);
  await restoreSnapshot(
    programs.etcdutl,
    { ...data, file, bumpsRevision: true, skipsHashCheck: false },
    signal,
  );
  const etcd = await startSingleMember(environment, ordinal, data.dataDirectory);
  const clientUrls = [etcd.clientUrl];
  let revision = 0;
  {
    using archive = await startArchive(
      program,
      { work: 'archive', store, clientUrls, maxLagMs: 100 },
      signal,
    );
    for (let count = 0; count < REAL_SEGMENTS; count++) {
      revision = Number((await clients.of(etcd.clientUrl).put('tick').value(String(count))).header.revision);
      await archive.untilStored(revision);
    }
  }
  const opened = await openStore(store);
  const [base] = (await readCatalog(opened, '', signal)).histories[0]?.snapshots.filter(isUsable) ?? [];
  await opened.close();
  if (base === undefined) {
    throw new Error('the archive has stored no snapshot');
  }
  await writePast(join(store.bucketFolder, store.path), base.manifest, days, signal);
  const indexing = await runJob(program, { work: 'prune', store }, signal);
  const jobs = {
    listing: (scope: AbortSignal) => runJob(program, { work: 'list', store }, scope),
    retention: (scope: AbortSignal) => runJob(program, { work: 'prune', store }, scope),
    restore: async (scope: AbortSignal) => {
      using directory = mkdtempDisposableSync(join(folder, 'aged-'));
      const config = {
        store,
        programs,
        version,
        workDirectory: directory.path,
        peerUrl,
        revision: revision - 1,
      };
      return await runJob(program, { work: 'restore', ...config }, scope);
    },
    backup: (scope: AbortSignal) =>
      runJob(program, { work: 'back-up', store, clientUrls, isCompressedAndEncrypted: false }, scope),
  };
  return { indexing, jobs, [Symbol.asyncDispose]: etcd[Symbol.asyncDispose] };
}

async function writePast(
  root: string,
  base: BackupManifest,
  days: number,
  signal: AbortSignal,
): Promise<void> {
  const directory = `${base.cluster.namespace}/${base.cluster.name}/${historyIdOf(base.cluster)}/`;
  const perDay = DAY_MS / SEGMENT_MS;
  let [linked, parent] = ['', ''];
  for (let age = days * perDay; age > 0; age--) {
    const [revision, timeMs] = [
      base.etcd.revision - age * SEGMENT_REVISIONS,
      Date.parse(base.takenAt) - age * SEGMENT_MS,
    ];
    if (age % perDay === 0) {
      const manifest = { ...base, takenAt: new Date(timeMs).toISOString(), etcd: { ...base.etcd, revision } };
      const stem = snapshotNameOf(manifest);
      writeFileSync(join(root, `${stem}.db.zst`), '');
      writeFileSync(
        join(root, `${stem}.json`),
        formatManifest({ ...manifest, stored: { ...base.stored, name: `${stem}.db.zst` } }),
      );
      await nextTurn(undefined, { signal });
    }
    const span = {
      first: BigInt(revision + 1),
      last: BigInt(revision + SEGMENT_REVISIONS),
      isLate: false,
      keyId: null,
    };
    const path = join(root, segmentNameOf(directory, { ...span, lastSeenAtMs: timeMs + SEGMENT_MS - 1 }));
    if (dirname(path) !== parent) {
      parent = dirname(path);
      mkdirSync(parent, { recursive: true });
    }
    // Links need no inodes.
    if (linked === '' || age % LINKS_MAX === 0) {
      linked = path;
      writeFileSync(path, '');
    } else {
      linkSync(linked, path);
    }
  }
}
