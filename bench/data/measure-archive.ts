import { mkdtempDisposableSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { formatEtcdVersion } from '../../src/model/etcd-version.ts';
import { type EtcdProcess, startEtcd } from '../../test/support/etcd-process.ts';
import { readProcessUsage } from '../harness/process-usage.ts';
import { type DataEnvironment, NEVER_ABORTED } from './environment.ts';
import { runJob, startArchive } from './run-job.ts';
import { startWrites } from './write-load.ts';

const WRITES_PER_SECOND = 1_000;
const ORDINAL = 6;
/** Enough sequential puts to compute a rate, and few enough to finish quickly. */
const CALLS = 2_000;

type WriteRate = { readonly perSecond: number; readonly etcdUsPerWrite: number };

export type ArchiveFigures = {
  readonly without: readonly WriteRate[];
  readonly with: readonly WriteRate[];
  readonly peakMB: number;
  /** Revisions replayed per second. */
  readonly replayed: number;
  readonly byCalls: number;
};

/**
 * Measures the write rate of a separate one-member cluster without and with an archive, then measures how fast a
 * restore replays that archive.
 */
export async function measureArchive(
  environment: DataEnvironment,
  seconds: number,
  signal: AbortSignal,
): Promise<ArchiveFigures> {
  const { folder, address, clients, version, program, programs } = environment;
  const store = { ...environment.store, path: 'archive' };
  const dataDirectory = join(folder, 'archived');
  await using etcd = await startEtcd({
    version: formatEtcdVersion(version),
    address: address(ORDINAL),
    dataDirectory,
    signal: NEVER_ABORTED,
  });
  const { clientUrl } = etcd;
  const measureRate = (): Promise<WriteRate> => measureWriteRate(environment, etcd, seconds, signal);
  const without = [await measureRate()];
  using archive = await startArchive(program, { work: 'archive', store, clientUrls: [clientUrl] }, signal);
  const first = await revisionOf(environment, clientUrl);
  const archived = [await measureRate(), await measureRate()];
  const last = await revisionOf(environment, clientUrl);
  const peakMB = await archive.stop();
  without.push(await measureRate());

  const restoreMs = async (revision: number): Promise<number> => {
    using directory = mkdtempDisposableSync(join(folder, 'replayed-'));
    const peerUrl = `http://${address(ORDINAL)}:2380`;
    const config = { store, programs, version, workDirectory: directory.path, peerUrl, revision };
    return (await runJob(program, { work: 'restore', ...config }, signal)).ms;
  };
  const shortMs = await restoreMs(first + 1);
  const longMs = await restoreMs(last);
  const startedMs = performance.now();
  for (let call = 0; call < CALLS; call++) {
    await clients.of(clientUrl).put(`call/${call}`).value('v'.repeat(512));
  }
  const byCalls = (CALLS * 1_000) / (performance.now() - startedMs);
  const replayed = ((last - first - 1) * 1_000) / (longMs - shortMs);
  return { without, with: archived, peakMB, replayed, byCalls };
}

async function measureWriteRate(
  { clients }: DataEnvironment,
  { pid, clientUrl }: EtcdProcess,
  seconds: number,
  signal: AbortSignal,
): Promise<WriteRate> {
  await using load = startWrites(clients, [clientUrl], WRITES_PER_SECOND);
  await delay(1_000, undefined, { signal });
  load.take();
  const before = readProcessUsage(pid).cpuMs;
  const startedMs = performance.now();
  await delay(seconds * 1_000, undefined, { signal });
  const written = load.take().length;
  const ms = performance.now() - startedMs;
  const etcdUsPerWrite = ((readProcessUsage(pid).cpuMs - before) * 1_000) / written;
  return { perSecond: (written * 1_000) / ms, etcdUsPerWrite };
}

async function revisionOf({ clients }: DataEnvironment, url: string): Promise<number> {
  const { header } = await clients.of(url).get('load/0').exec();
  return Number(header.revision);
}
