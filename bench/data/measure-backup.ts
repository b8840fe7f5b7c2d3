import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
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

/** Measures the baseline: `etcdctl snapshot save` to a file, followed by an upload that is not read back. */
export async function saveAndUpload(
  { folder, store, clientUrls, program, programs }: DataEnvironment,
  signal: AbortSignal,
): Promise<JobUsage> {
  const file = join(folder, 'saved.db');
  const startedMs = performance.now();
  await run(programs.etcdctl, ['--endpoints', clientUrls.at(-1) ?? '', 'snapshot', 'save', file], signal);
  const name = `by-hand/${crypto.randomUUID()}.db`;
  const { peakMB } = await runJob(program, { work: 'upload', store, file, name }, signal);
  const ms = performance.now() - startedMs;
  rmSync(file);
  return { ms, peakMB };
}

/** Returns the latencies of client writes in milliseconds, before and during a backup. */
export async function measureLatencyDuringBackup(
  environment: DataEnvironment,
  signal: AbortSignal,
): Promise<{ readonly before: readonly number[]; readonly during: readonly number[] }> {
  await using load = startWrites(environment.clients, environment.clientUrls, WRITES_PER_SECOND);
  // Discard the first writes, which include the time to open connections.
  await collectLatencies(load.take, WRITES_PER_SECOND, signal);
  load.take();
  const before = await collectLatencies(load.take, 10 * WRITES_PER_SECOND, signal);
  await backUp(environment, false, signal);
  return { before, during: load.take() };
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
