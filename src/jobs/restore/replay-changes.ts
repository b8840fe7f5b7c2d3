/** Adds changes to a snapshot: they go into the log of an etcd, which applies them at its start, far faster than calls. */
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { restoreSnapshot, revisionIn } from '../../adapters/etcd/etcdutl.ts';
import { isAlarmed, untilApplied } from '../../adapters/etcd/until-applied.ts';
import { openWalAppender } from '../../adapters/etcd/wal-appender.ts';
import { systemClock } from '../../runtime/clock.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import type { Change } from '../format/change.ts';
import { raftRequestsOf } from '../format/raft-requests.ts';
import { type PrivateEtcd, withPrivateEtcd } from './private-etcd.ts';

export type Replay = {
  readonly etcd: PrivateEtcd;
  /** The last one that the data is to have. */
  readonly revision: bigint;
  /** Every revision behind `from`, at least up to `revision`. */
  readonly changesAfter: (from: bigint) => AsyncIterable<Change>;
  /** How much goes into the log at once. */
  readonly pieceBytes?: number | undefined;
};

/** The changes cannot be added to this snapshot: an older one may do. */
export class BackupUnfitError extends Error {
  readonly code = 'BACKUP_UNFIT';
}

/** The changes do not make of the snapshot what they made of the original. */
class ReplayFailedError extends Error {
  readonly code = 'REPLAY_FAILED';
}

/** etcd holds the whole log in memory when it starts: some four times as much. */
const PIECE_BYTES = 64 * 1_024 ** 2;
/** Names without an address, so that nothing is dialled. */
const OWN_URL = 'unix://m0:1';
const ABSENT_URL = 'unix://absent:1';
/** A process that is killed may not have written its last 100 ms; started again it goes on from there. */
const RUNS_MAX = 5;

/** The database that has all changes up to `revision`; the caller removes `folder`. */
export async function replayChanges(
  etcdutl: string,
  snapshot: string,
  { etcd, revision, changesAfter, pieceBytes = PIECE_BYTES }: Replay,
  folder: string,
  signal: AbortSignal,
): Promise<{ readonly file: string; readonly skipsHashCheck: boolean }> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  const dataOf = async (file: string, skipsHashCheck: boolean, from: string): Promise<string> => {
    const dataDirectory = join(folder, from);
    const member = { memberName: 'm0', peerUrl: OWN_URL, absentVoterUrl: ABSENT_URL, token: 'replay' };
    const wish = { file, skipsHashCheck, dataDirectory, ...member, bumpsRevision: false };
    await restoreSnapshot(etcdutl, wish, signal);
    return dataDirectory;
  };
  let data = await dataOf(snapshot, false, 'snapshot');
  // Only etcd knows: after a compaction the last revision need not be in the file.
  let reached = await run(etcd, data, 1n, signal, async (http, metricsUrl, held) => {
    if (held < revision) {
      await refuseAlarmed(http, metricsUrl, signal);
    }
  });
  if (reached > revision) {
    throw new BackupUnfitError(
      `the backup holds revision ${reached} already, and ${revision} was asked for: ask for ${reached} or a later one`,
    );
  }
  const changes = changesAfter(reached)[Symbol.asyncIterator]();
  try {
    while (reached < revision) {
      reached = await appendPiece(data, changes, revision, pieceBytes);
      await apply(etcdutl, etcd, data, reached, signal);
      if (reached < revision) {
        // With an empty log, so that etcd does not load again what it has applied.
        const next = await dataOf(databaseIn(data), true, `from-${reached}`);
        await rm(data, { recursive: true });
        data = next;
      }
    }
  } finally {
    await changes.return?.();
  }
  return { file: databaseIn(data), skipsHashCheck: true };
}

async function refuseAlarmed(http: HttpClient, metricsUrl: string, signal: AbortSignal): Promise<void> {
  if (await isAlarmed(http, metricsUrl, signal)) {
    throw new BackupUnfitError(
      'the backup was taken while etcd refused writes because of an alarm, such as that its space was used up, and so it would refuse the changes since: ask for a moment before that backup, or after the next one',
    );
  }
}

function databaseIn(dataDirectory: string): string {
  return join(dataDirectory, 'member', 'snap', 'db');
}

/** Gives the last revision that went into the log. */
async function appendPiece(
  dataDirectory: string,
  changes: AsyncIterator<Change>,
  revision: bigint,
  pieceBytes: number,
): Promise<bigint> {
  const log = await openWalAppender(dataDirectory);
  let reached = 0n;
  try {
    for (let bytes = 0; bytes < pieceBytes && reached < revision; ) {
      const { value: change, done } = await changes.next();
      if (done === true) {
        throw new ReplayFailedError(`the changes end before revision ${revision}`);
      }
      for (const request of raftRequestsOf(change, change.revision)) {
        await log.append(request);
        bytes += request.length;
      }
      reached = change.revision;
    }
  } finally {
    await log.finish();
  }
  return reached;
}

async function apply(
  etcdutl: string,
  etcd: PrivateEtcd,
  dataDirectory: string,
  revision: bigint,
  signal: AbortSignal,
): Promise<void> {
  let found = 0n;
  for (let attempt = 1; attempt <= RUNS_MAX; attempt++) {
    await run(etcd, dataDirectory, revision, signal);
    found = await revisionIn(etcdutl, databaseIn(dataDirectory), signal);
    if (found === revision) {
      return;
    }
  }
  throw new ReplayFailedError(
    `after the changes up to revision ${revision} the data is at revision ${found}`,
  );
}

/** Until the store is at `revision` at least. Gives where it was then. */
function run(
  etcd: PrivateEtcd,
  dataDirectory: string,
  revision: bigint,
  signal: AbortSignal,
  check: (http: HttpClient, metricsUrl: string, reached: bigint) => Promise<void> = async () => {},
): Promise<bigint> {
  const use = async (http: HttpClient, metricsUrl: string, scope: AbortSignal): Promise<bigint> => {
    const reached = await untilApplied(http, systemClock, metricsUrl, revision, scope);
    await check(http, metricsUrl, reached);
    return reached;
  };
  return withPrivateEtcd(etcd, dataDirectory, use, signal);
}
