/**
 * A copy of a database that a private etcd changes. Requests are appended to its WAL, and etcd applies them at startup,
 * which is much faster than sending them as a client, and needs no credentials.
 */
import { mkdir, open, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { defragment, restoreSnapshot } from '../../adapters/etcd/etcdutl.ts';
import type { HashKv } from '../../adapters/etcd/member-api.ts';
import { overwriteBoltValue } from '../../adapters/etcd/read-bbolt-bucket.ts';
import {
  databaseOf,
  readAlarms,
  readDatabaseProgress,
} from '../../adapters/etcd/read-offline-cluster-metadata.ts';
import { readPeerHash, waitUntilApplied } from '../../adapters/etcd/wait-until-applied.ts';
import { openWalAppender } from '../../adapters/etcd/wal-appender.ts';
import { systemClock } from '../../runtime/clock.ts';
import {
  compactionRequestOf,
  disarmRequestOf,
  grantRequestOf,
  revokeRequestOf,
} from '../backup-format/changes-to-raft-entries.ts';
import { type PrivateEtcd, withPrivateEtcd } from './temporary-etcd.ts';

/** The replay did not reproduce the state of the original cluster. */
export class ReplayFailedError extends Error {
  readonly code = 'REPLAY_FAILED';
}

type Programs = { readonly etcdutl: string; readonly etcd: PrivateEtcd };

/** A WAL that is ready to be applied. */
export type Batch = { readonly directory: string; readonly index: bigint };

export type Append = (request: Uint8Array) => Promise<void>;

/** The WAL as etcdutl wrote it, and its last index. */
type EmptyWal = { readonly name: string; readonly bytes: Buffer; readonly index: bigint };

/** These URLs have no network address, so etcd does not dial any host. */
const OWN_URL = 'unix://m0:1';
const ABSENT_URL = 'unix://absent:1';
/** The rest of a new WAL is preallocated space. */
const EMPTY_WAL_BYTES = 64 * 1024;
/** A read of the database can see a commit that is not complete yet. After a restart, etcd repeats that work. */
const RUNS_MAX = 3;
/** Granting and revoking this lease ends each batch, because etcd saves its progress only with a write. */
const MARKER_LEASE = { id: -(2n ** 63n) + 1n, ttlSeconds: 60n };

export class WorkingCopy {
  readonly file: string;
  readonly #programs: Programs;
  readonly #directory: string;
  readonly #emptyWal: EmptyWal;
  readonly #signal: AbortSignal;
  #batches = 0;

  private constructor(programs: Programs, directory: string, emptyWal: EmptyWal, signal: AbortSignal) {
    this.file = databaseOf(directory);
    this.#programs = programs;
    this.#directory = directory;
    this.#emptyWal = emptyWal;
    this.#signal = signal;
  }

  /** Moves the snapshot `file` into the new data directory `directory`. */
  static async of(
    programs: Programs,
    source: { readonly file: string; readonly skipsHashCheck: boolean },
    directory: string,
    signal: AbortSignal,
  ): Promise<WorkingCopy> {
    const member = { memberName: 'm0', peerUrl: OWN_URL, absentVoterUrl: ABSENT_URL, token: 'replay' };
    await restoreSnapshot(
      programs.etcdutl,
      { ...source, ...member, dataDirectory: directory, bumpsRevision: false },
      signal,
    );
    await rm(source.file);
    const name = (await readdir(walOf(directory))).find((each) => each.endsWith('.wal')) ?? '';
    await using wal = await open(join(walOf(directory), name));
    const { buffer: bytes } = await wal.read(Buffer.alloc(EMPTY_WAL_BYTES), 0, EMPTY_WAL_BYTES, 0);
    const { index } = await readDatabaseProgress(databaseOf(directory));
    return new WorkingCopy(programs, directory, { name, bytes, index }, signal);
  }

  async bytes(): Promise<number> {
    return (await stat(this.file)).size;
  }

  /** Writes the requests that `fill` appends into a new WAL. This can overlap with applying the previous batch. */
  async prepare(fill: (append: Append) => Promise<void>): Promise<Batch> {
    const directory = `${this.#directory}-batch-${++this.#batches}`;
    await mkdir(walOf(directory), { recursive: true, mode: 0o700 });
    await writeFile(join(walOf(directory), this.#emptyWal.name), this.#emptyWal.bytes, { mode: 0o600 });
    const wal = await openWalAppender(directory);
    let index: bigint;
    try {
      // A snapshot keeps its alarms, under which etcd would reject the changes.
      for (const alarm of this.#batches === 1 ? await readAlarms(this.file) : []) {
        await wal.append(disarmRequestOf(alarm));
      }
      await fill(wal.append);
      await wal.append(grantRequestOf(MARKER_LEASE));
      await wal.append(revokeRequestOf(MARKER_LEASE.id));
    } finally {
      index = await wal.finish({ isDisposable: true });
    }
    return { directory, index };
  }

  /**
   * Applies a batch, after which the data must be at `revision`. Returns the counterpart of `hash`, unless the two have
   * different compaction revisions.
   */
  async apply({ directory, index }: Batch, revision: bigint, hash?: HashKv): Promise<number | undefined> {
    await rm(walOf(this.#directory), { recursive: true, force: true });
    await rename(walOf(directory), walOf(this.#directory));
    // etcd loads its entire WAL at startup, so each batch starts from the first index again.
    const firstIndex = Buffer.alloc(8);
    firstIndex.writeBigUInt64BE(this.#emptyWal.index);
    await overwriteBoltValue(this.file, 'meta', 'consistent_index', firstIndex);
    const found = await this.#run(index, revision, hash);
    await rm(walOf(this.#directory), { recursive: true });
    return found;
  }

  /** Discards the history before `revision`, which is the current one, and returns the space to the file system. */
  async shrink(revision: bigint): Promise<void> {
    if ((await readDatabaseProgress(this.file)).finishedCompactRevision < revision) {
      await this.apply(await this.prepare((append) => append(compactionRequestOf(revision))), revision);
    }
    await defragment(this.#programs.etcdutl, this.#directory, this.#signal);
  }

  async #run(index: bigint, revision: bigint, hash: HashKv | undefined): Promise<number | undefined> {
    const isDone = async (): Promise<boolean> => {
      const progress = await readDatabaseProgress(this.file).catch(() => undefined);
      return progress?.index === index && progress.finishedCompactRevision >= progress.compactRevision;
    };
    for (let attempt = 1; attempt <= RUNS_MAX; attempt++) {
      const found = await withPrivateEtcd(
        this.#programs.etcd,
        this.#directory,
        async (http, { metricsUrl, peerUrl }, scope) => {
          const reached = await waitUntilApplied(http, systemClock, metricsUrl, isDone, scope);
          if (reached !== revision) {
            throw new ReplayFailedError(
              `the restored data is unexpectedly at revision ${reached} after replaying the changes up to revision ${revision}`,
            );
          }
          // Older versions hash their compaction revision only if they are asked for the latest revision.
          return hash && readPeerHash(http, peerUrl, hash.revision === revision ? 0n : hash.revision, scope);
        },
        this.#signal,
      );
      if (await isDone()) {
        return found?.compactRevision === hash?.compactRevision ? found?.hash : undefined;
      }
    }
    throw new ReplayFailedError(`the temporary etcd did not save the changes up to revision ${revision}`);
  }
}

function walOf(dataDirectory: string): string {
  return join(dataDirectory, 'member', 'wal');
}
