import { mkdtempDisposableSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { formatEtcdVersion } from '../../src/model/etcd-version.ts';
import { type EtcdProcess, startEtcd } from '../../test/support/etcd-process.ts';
import { usageOf } from '../harness/process-usage.ts';
import { type DataStage, NEVER_ABORTED } from './data-stage.ts';
import { runSubject, startArchive } from './run-subject.ts';
import { startWrites } from './write-load.ts';

const WRITES_PER_SECOND = 1_000;
const ORDINAL = 6;
/** Enough for a rate, and few enough not to be waited for. */
const CALLS = 2_000;

type Pace = { readonly perSecond: number; readonly etcdUsPerWrite: number };

export type ArchiveFigures = {
  readonly without: readonly Pace[];
  readonly with: readonly Pace[];
  readonly peakMB: number;
  /** Revisions a second. */
  readonly replayed: number;
  readonly byCalls: number;
};

/** A member of its own, without and with an archive that follows it; then all of that archive is replayed. */
export async function measureArchive(
  stage: DataStage,
  seconds: number,
  signal: AbortSignal,
): Promise<ArchiveFigures> {
  const { folder, address, clients, version, program, programs } = stage;
  const store = { ...stage.store, path: 'archive' };
  const dataDirectory = join(folder, 'archived');
  await using etcd = await startEtcd({
    version: formatEtcdVersion(version),
    address: address(ORDINAL),
    dataDirectory,
    signal: NEVER_ABORTED,
  });
  const { clientUrl } = etcd;
  const pace = (): Promise<Pace> => paceOf(stage, etcd, seconds, signal);
  const without = [await pace()];
  using archive = await startArchive(program, { work: 'archive', store, clientUrls: [clientUrl] }, signal);
  const first = await revisionOf(stage, clientUrl);
  const followed = [await pace(), await pace()];
  const last = await revisionOf(stage, clientUrl);
  const peakMB = await archive.stop();
  without.push(await pace());

  const restoreMs = async (revision: number): Promise<number> => {
    using directory = mkdtempDisposableSync(join(folder, 'replayed-'));
    const peerUrl = `http://${address(ORDINAL)}:2380`;
    const order = { store, programs, version, place: directory.path, peerUrl, revision };
    return (await runSubject(program, { work: 'restore', ...order }, signal)).ms;
  };
  const shortMs = await restoreMs(first + 1);
  const longMs = await restoreMs(last);
  const beganAtMs = performance.now();
  for (let call = 0; call < CALLS; call++) {
    await clients.of(clientUrl).put(`call/${call}`).value('v'.repeat(512));
  }
  const byCalls = (CALLS * 1_000) / (performance.now() - beganAtMs);
  const replayed = ((last - first - 1) * 1_000) / (longMs - shortMs);
  return { without, with: followed, peakMB, replayed, byCalls };
}

async function paceOf(
  { clients }: DataStage,
  { pid, clientUrl }: EtcdProcess,
  seconds: number,
  signal: AbortSignal,
): Promise<Pace> {
  await using load = startWrites(clients, [clientUrl], WRITES_PER_SECOND);
  await delay(1_000, undefined, { signal });
  load.take();
  const before = usageOf(pid).cpuMs;
  const beganAtMs = performance.now();
  await delay(seconds * 1_000, undefined, { signal });
  const written = load.take().length;
  const ms = performance.now() - beganAtMs;
  const etcdUsPerWrite = ((usageOf(pid).cpuMs - before) * 1_000) / written;
  return { perSecond: (written * 1_000) / ms, etcdUsPerWrite };
}

async function revisionOf({ clients }: DataStage, url: string): Promise<number> {
  const { header } = await clients.of(url).get('load/0').exec();
  return Number(header.revision);
}
