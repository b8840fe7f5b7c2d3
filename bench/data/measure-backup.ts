import { rmSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { openStore } from '../../src/adapters/backup-store/open-store.ts';
import { runCommand } from '../../src/runtime/run-external-command.ts';
import type { DataEnvironment } from './environment.ts';
import { type JobUsage, runJob } from './run-job.ts';
import { startWrites } from './write-load.ts';

const TIMEOUT_MS = 30 * 60_000;
/** A rate that three members on two cores can handle without queueing. */
const WRITES_PER_SECOND = 50;

/** Takes one backup, which includes reading it back from the store. */
export function backUp(
  environment: DataEnvironment,
  isCompressedAndEncrypted: boolean,
  signal: AbortSignal,
): Promise<JobUsage> {
  const { store, clientUrls, program } = environment;
  return runJob(program, { work: 'back-up', store, clientUrls, isCompressedAndEncrypted }, signal);
}

/** The snapshot that the baselines upload and download. */
export const REFERENCE_SNAPSHOT = 'by-hand/snapshot.db';

/** Measures the baseline: `etcdctl snapshot save` to a file, followed by an upload that is not read back. */
export async function saveAndUpload(environment: DataEnvironment, signal: AbortSignal): Promise<JobUsage> {
  const { store, program } = environment;
  const opened = await openStore(store);
  await opened.remove(REFERENCE_SNAPSHOT, signal);
  await opened.close();
  const startedMs = performance.now();
  const file = await saveSnapshot(environment, signal);
  const { peakMB } = await runJob(program, { work: 'upload', store, file, name: REFERENCE_SNAPSHOT }, signal);
  const ms = performance.now() - startedMs;
  rmSync(file);
  return { ms, peakMB };
}

/** Runs `etcdctl snapshot save` against a follower, as a backup does, and returns the path of the file. */
export async function saveSnapshot(
  { folder, clients, clientUrls, programs }: DataEnvironment,
  signal: AbortSignal,
): Promise<string> {
  const statuses = await Promise.all(clientUrls.map((url) => clients.of(url).maintenance.status()));
  const follower = clientUrls[statuses.findIndex(({ header, leader }) => header.member_id !== leader)] ?? '';
  const file = join(folder, 'saved.db');
  await run(programs.etcdctl, ['--endpoints', follower, 'snapshot', 'save', file], signal);
  return file;
}

export type WriteLatency = {
  /** The latency of each write, in milliseconds. */
  readonly latencies: readonly number[];
  /** The fraction of the machine's CPU time that was neither idle nor waiting for the disk. */
  readonly cpuShare: number;
};

/** Measures client writes while `disturb` runs, or for ten seconds without a disturbance. */
export async function measureWriteLatency(
  environment: DataEnvironment,
  disturb: (() => Promise<unknown>) | undefined,
  signal: AbortSignal,
): Promise<WriteLatency> {
  // Without this, the files of the previous run would still be written to the disk.
  await run('sync', [], signal);
  await using load = startWrites(environment.clients, environment.clientUrls, WRITES_PER_SECOND);
  // Discard the first writes, which include the time to open connections.
  await collectLatencies(load.take, WRITES_PER_SECOND, signal);
  const [startedMs, busyBefore] = [performance.now(), busyMs()];
  await (disturb?.() ?? delay(10_000, undefined, { signal }));
  return { latencies: load.take(), cpuShare: (busyMs() - busyBefore) / (performance.now() - startedMs) };
}

/** Returns the mean busy time of the CPUs. */
function busyMs(): number {
  return cpus().reduce(
    (sum, { times }, _, all) => sum + (times.user + times.nice + times.sys + times.irq) / all.length,
    0,
  );
}

/** Keeps every CPU busy for ten seconds, without using etcd or the disk. */
export async function occupyCpus(signal: AbortSignal): Promise<void> {
  const program = 'for (const end = Date.now() + 10_000; Date.now() < end; );';
  await Promise.all(cpus().map(() => run(process.execPath, ['--eval', program], signal)));
}

async function collectLatencies(
  take: () => readonly number[],
  count: number,
  signal: AbortSignal,
): Promise<readonly number[]> {
  const seen: number[] = [];
  while (seen.length < count) {
    await delay(1_000 / WRITES_PER_SECOND, undefined, { signal });
    seen.push(...take());
  }
  return seen;
}

export async function run(file: string, args: readonly string[], signal: AbortSignal): Promise<void> {
  const result = await runCommand({ file, args, environment: process.env, timeoutMs: TIMEOUT_MS }, signal);
  if (result.kind !== 'exited' || result.code !== 0) {
    throw new Error(`${file} ${args.join(' ')}: ${JSON.stringify(result)}`);
  }
}
