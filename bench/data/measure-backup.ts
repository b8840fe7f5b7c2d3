import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { runCommand } from '../../src/runtime/run-command.ts';
import type { DataStage } from './data-stage.ts';
import { type Measured, runSubject } from './run-subject.ts';
import { startWrites } from './write-load.ts';

const TIMEOUT_MS = 30 * 60_000;
/** What three members on two cores answer without queueing. */
const WRITES_PER_SECOND = 50;

/** One backup into the store, which is read back there. */
export function backUp(stage: DataStage, isPacked: boolean, signal: AbortSignal): Promise<Measured> {
  const { store, clientUrls, program } = stage;
  return runSubject(program, { work: 'back-up', store, clientUrls, isPacked }, signal);
}

/** The same by hand: `etcdctl snapshot save` into a file, and its upload; nobody reads that back. */
export async function saveAndUpload(
  { folder, store, clientUrls, program, programs }: DataStage,
  signal: AbortSignal,
): Promise<Measured> {
  const file = join(folder, 'saved.db');
  const beganAtMs = performance.now();
  await run(programs.etcdctl, ['--endpoints', clientUrls.at(-1) ?? '', 'snapshot', 'save', file], signal);
  const name = `by-hand/${crypto.randomUUID()}.db`;
  const { peakMB } = await runSubject(program, { work: 'upload', store, file, name }, signal);
  const ms = performance.now() - beganAtMs;
  rmSync(file);
  return { ms, peakMB };
}

/** How long writes take for clients, in ms, for as long as a backup takes: without one, and during it. */
export async function writesDuring(
  stage: DataStage,
  signal: AbortSignal,
): Promise<{ readonly before: readonly number[]; readonly during: readonly number[] }> {
  await using load = startWrites(stage.clients, stage.clientUrls, WRITES_PER_SECOND);
  // The first ones open connections.
  await untilWritten(load.take, WRITES_PER_SECOND, signal);
  load.take();
  const before = await untilWritten(load.take, 10 * WRITES_PER_SECOND, signal);
  await backUp(stage, false, signal);
  return { before, during: load.take() };
}

async function untilWritten(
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
