import { randomBytes } from 'node:crypto';
import { mkdtempDisposableSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { openStore } from '../../src/adapters/backup-store/open-store.ts';
import { isUsable } from '../../src/backup-catalog/backup-revision-history.ts';
import { readCatalog } from '../../src/backup-catalog/list-stored-backups.ts';
import { type DataEnvironment, startSingleMember } from './environment.ts';
import { type JobUsage, runJob, startArchive } from './run-job.ts';

const [SOURCE, RESTORED] = [9, 10];
const VALUE_BYTES = 10_000;
const KEYS = 8_000;
const WRITES_AT_ONCE = 16;
const WRITES_BETWEEN_COMPACTIONS = 1_000;
export const CHURN_QUOTA_BYTES = 256 * 1_024 ** 2;
const CONFIG = { 'quota-backend-bytes': CHURN_QUOTA_BYTES, 'unsafe-no-fsync': true };
const DISK_POLL_MS = 100;

export type ChurnRestore = JobUsage & { readonly diskMB: number };

/**
 * Rewrites a database of about 100 MB until the changes add up to ten times its quota. Returns functions that restore
 * the newest snapshot alone, the latest revision, and the revision before that snapshot.
 */
export async function churn(environment: DataEnvironment, signal: AbortSignal) {
  const { folder, clients, program } = environment;
  const store = { ...environment.store, path: 'churn' };
  await using etcd = await startSingleMember(environment, SOURCE, join(folder, 'churned'), CONFIG);
  const client = clients.of(etcd.clientUrl);
  let [count, revision] = [0, 0];
  const write = async (writes: number): Promise<void> => {
    const end = count + writes;
    const writer = async (): Promise<void> => {
      while (count < end) {
        const value = Buffer.concat([randomBytes(VALUE_BYTES / 2)], VALUE_BYTES);
        const { header } = await client.put(`key/${count++ % KEYS}`).value(value);
        revision = Math.max(revision, Number(header.revision));
      }
    };
    await Promise.all(Array.from({ length: WRITES_AT_ONCE }, writer));
  };
  await write(KEYS);
  using archive = await startArchive(
    program,
    { work: 'archive', store, clientUrls: [etcd.clientUrl], maxLagMs: 1_000, quotaBytes: CHURN_QUOTA_BYTES },
    signal,
  );
  while ((count - KEYS) * VALUE_BYTES < 10 * CHURN_QUOTA_BYTES) {
    const before = revision;
    await write(WRITES_BETWEEN_COMPACTIONS);
    await archive.untilStored(before);
    await client.kv.compact({ revision: before });
  }
  await archive.untilStored(revision);
  const archivePeakMB = await archive.stop();
  const opened = await openStore(store);
  const snapshots = (await readCatalog(opened, '', signal)).histories[0]?.snapshots ?? [];
  await opened.close();
  const newest = snapshots.at(-1)?.revision ?? 0;
  const restoreOf = (target: number) => (scope: AbortSignal) =>
    restore({ ...environment, store }, target, scope);
  return {
    archivePeakMB,
    snapshotMB: (snapshots.filter(isUsable).at(-1)?.manifest.snapshot.bytes ?? 0) / 1e6,
    snapshot: restoreOf(newest),
    latest: restoreOf(revision),
    earlier: restoreOf(newest - 1),
  };
}

/** Measures until the first write, which fails if the restored database raises an alarm. */
async function restore(
  environment: DataEnvironment,
  revision: number,
  signal: AbortSignal,
): Promise<ChurnRestore> {
  const { folder, store, program, programs, version, address, clients } = environment;
  using directory = mkdtempDisposableSync(join(folder, 'churn-'));
  let diskMB = 0;
  using _meter = setInterval(async () => {
    const bytes = await bytesIn(directory.path);
    diskMB = Math.max(diskMB, bytes / 1e6);
  }, DISK_POLL_MS);
  const target = { workDirectory: directory.path, peerUrl: `http://${address(RESTORED)}:2380` };
  const config = { store, programs, version, ...target, revision, quotaBytes: CHURN_QUOTA_BYTES };
  const startedMs = performance.now();
  const { peakMB } = await runJob(program, { work: 'restore', ...config }, signal);
  const usage = { peakMB, diskMB };
  await using etcd = await startSingleMember(environment, RESTORED, join(directory.path, 'data'), CONFIG);
  await clients.of(etcd.clientUrl).put('after').value('the restore');
  return { ms: performance.now() - startedMs, ...usage };
}

async function bytesIn(folder: string): Promise<number> {
  const names = await readdir(folder, { recursive: true }).catch(() => []);
  const sizes = await Promise.all(
    names.map((name) =>
      stat(join(folder, name)).then(
        ({ size }) => size,
        () => 0,
      ),
    ),
  );
  return sizes.reduce((sum, size) => sum + size, 0);
}
