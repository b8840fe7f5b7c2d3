import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type DataEnvironment, startSingleMember } from './environment.ts';
import { startArchive } from './run-job.ts';
import { startWrites } from './write-load.ts';

const ORDINAL = 8;
const LEASES = 10_000;
const WRITES_PER_SECOND = 1_000;
export const BACKLOG_MAX_LAG_MS = 1_000;

export type LagFigures = {
  /** The greatest age that an acknowledged write reached before it was stored, or before the archive was killed. */
  readonly worstLossMs: number;
  /** The longest time between two segments while the archive caught up. */
  readonly longestPauseMs: number;
  readonly writesPerSecond: number;
};

/** Archives a steady load on many leases, kills the archive in the middle of it, and lets a new one catch up. */
export async function measureLag(
  environment: DataEnvironment,
  seconds: number,
  signal: AbortSignal,
): Promise<LagFigures> {
  const { folder, clients, program } = environment;
  await using etcd = await startSingleMember(environment, ORDINAL, join(folder, 'leased'));
  const clientUrls = [etcd.clientUrl];
  const config = { work: 'archive', store: { ...environment.store, path: 'lag' }, clientUrls } as const;
  const grant = async (): Promise<string> =>
    (await clients.of(etcd.clientUrl).leaseClient.leaseGrant({ TTL: 3_600 })).ID;
  const leases: string[] = [];
  while (leases.length < LEASES) {
    leases.push(...(await Promise.all(Array.from({ length: 100 }, grant))));
  }
  using archive = await startArchive(program, config, signal);
  const load = startWrites(clients, clientUrls, WRITES_PER_SECOND, leases);
  let killedAtMs: number;
  try {
    await delay(3 * seconds * 1_000, undefined, { signal });
    archive[Symbol.dispose]();
    killedAtMs = performance.now();
    await delay(seconds * 1_000, undefined, { signal });
  } finally {
    await load[Symbol.asyncDispose]();
  }
  const writesPerSecond = load.take().length / (4 * seconds);
  const losses = archive.reports.map(
    ({ revision }, index) =>
      (archive.reports[index + 1]?.atMs ?? killedAtMs) -
      (load.acknowledgedAtMs.get(revision + 1) ?? Infinity),
  );
  using second = await startArchive(program, { ...config, maxLagMs: BACKLOG_MAX_LAG_MS }, signal);
  await second.untilStored([...load.acknowledgedAtMs.keys()].reduce((a, b) => Math.max(a, b)));
  const pauses = second.reports
    .slice(1)
    .map(({ atMs }, index) => atMs - (second.reports[index]?.atMs ?? atMs));
  return { worstLossMs: Math.max(...losses), longestPauseMs: Math.max(...pauses), writesPerSecond };
}
