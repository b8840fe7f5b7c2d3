/**
 * Replays changes on a snapshot by appending them to the WAL of an etcd, which applies them at startup. This is much
 * faster than sending client requests.
 */
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { restoreSnapshot, revisionIn } from '../../adapters/etcd/etcdutl.ts';
import { hasActiveAlarm, waitUntilApplied } from '../../adapters/etcd/wait-until-applied.ts';
import { openWalAppender } from '../../adapters/etcd/wal-appender.ts';
import { systemClock } from '../../runtime/clock.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import { raftRequestsOf } from '../backup-format/changes-to-raft-entries.ts';
import type { Change } from '../backup-format/revision-change-types.ts';
import { type PrivateEtcd, withPrivateEtcd } from './temporary-etcd.ts';

export type Replay = {
  readonly etcd: PrivateEtcd;
  /** The last revision to replay. */
  readonly revision: bigint;
  /** Yields every revision after `from`, at least up to `revision`. */
  readonly changesAfter: (from: bigint) => AsyncIterable<Change>;
  /** How many bytes of changes are appended to the WAL in one batch. */
  readonly batchBytes?: number | undefined;
};

/** The changes cannot be replayed on this snapshot. An older snapshot might work. */
export class BackupUnfitError extends Error {
  readonly code = 'BACKUP_UNFIT';
}

/** The replay did not reproduce the state of the original cluster. */
class ReplayFailedError extends Error {
  readonly code = 'REPLAY_FAILED';
}

/** etcd loads the entire WAL at startup, which takes about four times its size in memory. */
const BATCH_BYTES = 64 * 1_024 ** 2;
/** These URLs have no network address, so etcd does not dial any host. */
const OWN_URL = 'unix://m0:1';
const ABSENT_URL = 'unix://absent:1';
/** A killed etcd might not have written its last 100 ms of work. After a restart, etcd continues from that point. */
const RUNS_MAX = 5;

/** Returns a database that contains all changes up to `revision`. The caller removes `folder`. */
export async function replayChanges(
  etcdutl: string,
  snapshot: string,
  { etcd, revision, changesAfter, batchBytes = BATCH_BYTES }: Replay,
  folder: string,
  signal: AbortSignal,
): Promise<{ readonly file: string; readonly skipsHashCheck: boolean }> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  const restoreData = async (file: string, skipsHashCheck: boolean, from: string): Promise<string> => {
    const dataDirectory = join(folder, from);
    const member = { memberName: 'm0', peerUrl: OWN_URL, absentVoterUrl: ABSENT_URL, token: 'replay' };
    const options = { file, skipsHashCheck, dataDirectory, ...member, bumpsRevision: false };
    await restoreSnapshot(etcdutl, options, signal);
    return dataDirectory;
  };
  let data = await restoreData(snapshot, false, 'snapshot');
  // Only etcd can report the snapshot's revision, because after a compaction the file might not contain the last
  // revision.
  let reached = await runUntilRevision(etcd, data, 1n, signal, async (http, metricsUrl, current) => {
    if (current < revision) {
      await rejectIfAlarmed(http, metricsUrl, signal);
    }
  });
  if (reached > revision) {
    throw new BackupUnfitError(
      `the backup already contains revision ${reached}, which is after the requested revision ${revision}; request revision ${reached} or later`,
    );
  }
  const changes = changesAfter(reached)[Symbol.asyncIterator]();
  try {
    while (reached < revision) {
      reached = await appendBatch(data, changes, revision, batchBytes);
      await applyWal(etcdutl, etcd, data, reached, signal);
      if (reached < revision) {
        // Continue with an empty WAL, so that etcd does not reload the entries that it has applied.
        const next = await restoreData(databaseIn(data), true, `from-${reached}`);
        await rm(data, { recursive: true });
        data = next;
      }
    }
  } finally {
    await changes.return?.();
  }
  return { file: databaseIn(data), skipsHashCheck: true };
}

async function rejectIfAlarmed(http: HttpClient, metricsUrl: string, signal: AbortSignal): Promise<void> {
  if (await hasActiveAlarm(http, metricsUrl, signal)) {
    throw new BackupUnfitError(
      'the backup was taken while an alarm, such as NOSPACE, made etcd reject writes, so etcd would also reject the replayed changes; choose a point in time before that backup or after the next backup',
    );
  }
}

function databaseIn(dataDirectory: string): string {
  return join(dataDirectory, 'member', 'snap', 'db');
}

/** Appends one batch of changes to the WAL, and returns the last revision in the batch. */
async function appendBatch(
  dataDirectory: string,
  changes: AsyncIterator<Change>,
  revision: bigint,
  batchBytes: number,
): Promise<bigint> {
  const wal = await openWalAppender(dataDirectory);
  let reached = 0n;
  try {
    for (let bytes = 0; bytes < batchBytes && reached < revision; ) {
      const { value: change, done } = await changes.next();
      if (done === true) {
        throw new ReplayFailedError(
          `the changes stored by the continuous backup end before revision ${revision}`,
        );
      }
      for (const request of raftRequestsOf(change, change.revision)) {
        await wal.append(request);
        bytes += request.length;
      }
      reached = change.revision;
    }
  } finally {
    await wal.finish();
  }
  return reached;
}

async function applyWal(
  etcdutl: string,
  etcd: PrivateEtcd,
  dataDirectory: string,
  revision: bigint,
  signal: AbortSignal,
): Promise<void> {
  let found = 0n;
  for (let attempt = 1; attempt <= RUNS_MAX; attempt++) {
    await runUntilRevision(etcd, dataDirectory, revision, signal);
    found = await revisionIn(etcdutl, databaseIn(dataDirectory), signal);
    if (found === revision) {
      return;
    }
  }
  throw new ReplayFailedError(
    `the restored data is unexpectedly at revision ${found} after replaying the changes up to revision ${revision}`,
  );
}

/** Runs etcd until it has reached at least `revision`, and returns the revision that it reached. */
function runUntilRevision(
  etcd: PrivateEtcd,
  dataDirectory: string,
  revision: bigint,
  signal: AbortSignal,
  check: (http: HttpClient, metricsUrl: string, reached: bigint) => Promise<void> = async () => {},
): Promise<bigint> {
  const use = async (http: HttpClient, metricsUrl: string, scope: AbortSignal): Promise<bigint> => {
    const reached = await waitUntilApplied(http, systemClock, metricsUrl, revision, scope);
    await check(http, metricsUrl, reached);
    return reached;
  };
  return withPrivateEtcd(etcd, dataDirectory, use, signal);
}
