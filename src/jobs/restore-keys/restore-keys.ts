/** Compares the keys of a restored database with a cluster that serves, and writes the differences. */

import { hash } from 'node:crypto';
import type {
  ClientKeysApi,
  ConditionalWrite,
  KeyPage,
  LiveKey,
  RangeRequest,
} from '../../adapters/etcd/client-keys-api.ts';
import type { Answer } from '../../adapters/etcd/member-api.ts';
import { type StoredRevision, walkStoredRevisions } from '../../adapters/etcd/walk-stored-revisions.ts';
import type { KeysResult } from '../../api/types/etcd-restore.ts';
import type { RestoreKeysRequest } from '../../resources/restore/restore-keys-request.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { errorText } from '../../runtime/error-text.ts';
import {
  type FindMemberDeps,
  findMember,
  NoMemberError,
  queryVoters,
  urlOf,
} from '../backup/query-snapshot-candidates.ts';
import { type KeyState, type Keys, type PlannedWrite, planKeyWrites } from './plan-key-writes.ts';

export type RestoreKeysDeps = FindMemberDeps & {
  readonly keys: ClientKeysApi;
  readonly clientUrls: readonly string[];
  /** The desired quota. Until a rollout has ended, `readQuota` can return a lower one for a member. */
  readonly quotaBytes: number;
  readonly readQuota: (clientUrl: string) => Promise<number | undefined>;
  /** Returns the path of a database that ends at the revision to restore. */
  readonly buildDatabase: () => Promise<string>;
  /** Called once before the first write, if keys will be overwritten or deleted. */
  readonly backUp: () => Promise<void>;
  readonly onProgress: (message: string) => void;
};

/** A retry cannot help. */
export class KeysRefusedError extends Error {
  readonly code = 'KEYS_NOT_RESTORED';
}

/** The Job keeps about 600 bytes for each key. */
const KEYS_MAX = 500_000;
/** For each request, etcd counts all keys to the end of the range, so keys are listed in large pages. */
const KEYS_PER_PAGE = 10_000;
/** With the default request limit, these values take at most 96 MiB. */
const VALUES_PER_PAGE = 64;
const CONCURRENT_WRITES = 16;
/** The pages of the database are at least half full, and each revision has a header. */
const SPACE_FACTOR = 2;
const REVISION_BYTES = 64;
/** The attempts outlast an election, and the restart of a member. */
const ATTEMPTS_MAX = 30;
const RETRY_MS = 1_000;

type StoredKey = KeyState & { readonly bytes: number };

/** @throws KeysRefusedError, NoMemberError */
export async function restoreKeys(
  deps: RestoreKeysDeps,
  request: RestoreKeysRequest,
  signal: AbortSignal,
): Promise<KeysResult> {
  const prefix = Buffer.from(request.prefix);
  const cluster = new LiveCluster(deps, request.clusterId, signal);
  const { unchangedSince } = request;
  const readLive = (): Promise<LiveKeys> => readLiveKeys(cluster, prefix, unchangedSince);

  // An earlier revision is read first, because it can be compacted during a long download.
  const earlier = unchangedSince === undefined ? undefined : await readLive();
  const file = await deps.buildDatabase();
  deps.onProgress('Comparing the keys of the backup with those of the cluster.');
  const stored = await readStoredKeys(file, prefix, signal);
  const { live, revision, isCompacted } = earlier ?? (await readLive());
  const { writes, result } = planKeyWrites(stored, live, request, revision);

  if (unchangedSince !== undefined && isCompacted && result.created > 0) {
    throw new KeysRefusedError(
      `revision ${revision} was compacted, so a client might have deleted a missing key since then; compare the keys again`,
    );
  }
  const shortage = await findShortage(deps, stored, writes, signal);
  if (shortage !== undefined) {
    const counts = `missing: ${result.missing.count}, changed: ${result.changed.count}, new: ${result.new.count}`;
    throw new KeysRefusedError(`no key was written (${counts}), because ${shortage}; ${FREE_SPACE}`);
  }
  if (request.dryRun) {
    return result;
  }
  if (result.overwritten + result.deleted > 0) {
    await deps.backUp();
  }
  cluster.disconnect();

  const counts = { created: 0, overwritten: 0, deleted: 0 };
  const skipped = { ...result.skipped };
  let finished = 0;
  const apply = async (write: ConditionalWrite & PlannedWrite): Promise<void> => {
    const outcome = await cluster.call((url) => deps.keys.write(url, write, signal));
    if (outcome === 'no-space') {
      throw new KeysRefusedError(
        `the database became full after at least ${finished} of ${writes.size} writes; ${FREE_SPACE}`,
      );
    }
    if (outcome === 'done') {
      counts[write.counter]++;
    } else {
      skipped[outcome === 'modified' ? 'modified' : 'tooLarge']++;
    }
    deps.onProgress(`Writing keys: ${++finished} of ${writes.size}.`);
  };
  await forEachWrite(file, { prefix, stored, writes }, apply, signal);
  return { ...result, ...counts, skipped };
}

/** Calls one member, and changes to another one after a failure. */
class LiveCluster {
  readonly #deps: RestoreKeysDeps;
  readonly #signal: AbortSignal;
  #clusterId: string | undefined;
  #url: Promise<string> | undefined;

  constructor(deps: RestoreKeysDeps, clusterId: string | undefined, signal: AbortSignal) {
    this.#deps = deps;
    this.#clusterId = clusterId?.toLowerCase();
    this.#signal = signal;
  }

  range(range: RangeRequest): Promise<KeyPage | 'compacted'> {
    return this.call((url) => this.#deps.keys.range(url, range, this.#signal));
  }

  /** Makes the next call check the cluster ID again. The gRPC client reconnects silently while it is idle. */
  disconnect(): void {
    this.#url = undefined;
  }

  async call<T>(request: (clientUrl: string) => Promise<Answer<T>>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      this.#url ??= this.#connect();
      const url = this.#url;
      const answer = await url.then(request, (error: unknown): Answer<T> => {
        if (!(error instanceof NoMemberError)) {
          throw error;
        }
        return { kind: 'unknown', why: errorText(error) };
      });
      if (answer.kind === 'answered') {
        return answer.value;
      }
      if (attempt === ATTEMPTS_MAX) {
        throw new NoMemberError(`the cluster does not serve: ${answer.why}`);
      }

      this.#url = this.#url === url ? undefined : this.#url;
      await pause(RETRY_MS, this.#signal);
      this.#signal.throwIfAborted();
    }
  }

  /** A cluster that was restored or re-created meanwhile has the same addresses, but other revisions. */
  async #connect(): Promise<string> {
    const { clientUrl, clusterId } = await findMember(this.#deps, this.#deps.clientUrls, this.#signal);
    this.#clusterId ??= clusterId;
    if (BigInt(`0x${this.#clusterId}`) !== BigInt(`0x${clusterId}`)) {
      throw new KeysRefusedError(
        `the cluster has the ID ${clusterId} instead of ${this.#clusterId}, because it was restored or re-created; compare the keys again`,
      );
    }
    return clientUrl;
  }
}

function keyOf({ page, keyStart, keyEnd }: StoredRevision, prefix: Buffer): string | undefined {
  const end = keyStart + prefix.length;
  return end <= keyEnd && prefix.compare(page, keyStart, end) === 0
    ? page.toString('latin1', keyStart, keyEnd)
    : undefined;
}

function digestOf(value: Buffer): string {
  return hash('sha256', value, 'base64');
}

function checkCount({ size }: Keys<unknown>): void {
  if (size > KEYS_MAX) {
    throw new KeysRefusedError(
      `more than ${KEYS_MAX} keys have this prefix; restore longer prefixes one at a time`,
    );
  }
}

async function readStoredKeys(file: string, prefix: Buffer, signal: AbortSignal): Promise<Keys<StoredKey>> {
  const keys = new Map<string, StoredKey>();
  const visit = (stored: StoredRevision): void => {
    const key = keyOf(stored, prefix);
    if (key !== undefined && stored.isDeletion) {
      keys.delete(key);
    } else if (key !== undefined) {
      const { revision, isLeased, bytes } = stored;
      checkCount(keys.set(key, { digest: digestOf(stored.value), revision, isLeased, bytes }));
    }
  };
  await walkStoredRevisions(file, visit, signal);
  return keys;
}

type LiveKeys = { readonly live: Keys; readonly revision: number; readonly isCompacted: boolean };

/**
 * Reads the keys as of `unchangedSince`, so that a key that a client has deleted since then does not count as missing. If
 * that revision is compacted, the latest keys are read, and their revisions show which ones were written later.
 */
async function readLiveKeys(
  cluster: LiveCluster,
  prefix: Buffer,
  unchangedSince: number | undefined,
): Promise<LiveKeys> {
  // A prefix is UTF-8, so its last byte is not 0xff.
  const end = Buffer.concat([prefix.subarray(0, -1), Buffer.of((prefix.at(-1) ?? 0) + 1)]);
  let readAt = 0;
  const read = async (range: Omit<RangeRequest, 'revision'>): Promise<KeyPage> => {
    const page = await cluster.range({ ...range, revision: readAt });
    readAt = page === 'compacted' ? 0 : readAt;
    return page === 'compacted' ? read(range) : page;
  };
  const after = (key: Buffer = prefix): Buffer => Buffer.concat([key, Buffer.of(0)]);

  // etcd 3.7 omits the leases if it lists only keys, so even new keys are read in full.
  const withValues = async (listed: readonly LiveKey[]): Promise<readonly LiveKey[]> => {
    const range = {
      start: listed[0]?.key ?? prefix,
      end: after(listed.at(-1)?.key),
      limit: 0,
      isKeysOnly: false,
    };
    return (await read(range)).keys;
  };

  const latest = (await read({ start: prefix, end: after(), limit: 1, isKeysOnly: true })).revision;
  if ((unchangedSince ?? 0) > latest) {
    throw new KeysRefusedError(
      `keys.unchangedSince is ${unchangedSince}, but the cluster is only at revision ${latest}`,
    );
  }
  const revision = unchangedSince ?? latest;
  readAt = revision;

  const live = new Map<string, KeyState>();
  for (let start: Buffer | undefined = prefix; start !== undefined; ) {
    const { keys, hasMore }: KeyPage = await read({ start, end, limit: KEYS_PER_PAGE, isKeysOnly: true });
    for (let from = 0; from < keys.length; from += VALUES_PER_PAGE) {
      for (const { key, value, ...state } of await withValues(keys.slice(from, from + VALUES_PER_PAGE))) {
        checkCount(live.set(key.toString('latin1'), { ...state, digest: digestOf(value) }));
      }
    }
    start = hasMore ? after(keys.at(-1)?.key) : undefined;
  }
  return { live, revision, isCompacted: readAt === 0 };
}

const FREE_SPACE =
  'compact and defragment as `kubectl etcd usage` shows, or raise the quota and wait for the rollout';

/**
 * Returns why the writes might not fit, as a clause. The quota applies to the size of the file. Free pages do not count,
 * because a large value needs adjacent ones.
 */
async function findShortage(
  deps: RestoreKeysDeps,
  stored: Keys<StoredKey>,
  writes: Keys<PlannedWrite>,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (writes.size === 0) {
    return undefined;
  }
  const { candidates } = await queryVoters(deps, deps.clientUrls, signal);
  const statuses = candidates.flatMap(({ status }) => status ?? []);
  if (statuses.some(({ errors }) => errors.some((error) => error.includes('NOSPACE')))) {
    return 'the database is full';
  }

  const bytes = [...writes.keys()].reduce(
    (sum, key) => sum + (stored.get(key)?.bytes ?? key.length + REVISION_BYTES),
    0,
  );
  const quotas = await Promise.all(candidates.map(({ member }) => deps.readQuota(urlOf(member))));
  const quota = Math.min(deps.quotaBytes, ...quotas.filter((each) => each !== undefined));
  const left = quota - Math.max(0, ...statuses.map(({ dbSizeBytes }) => dbSizeBytes));
  const needed = bytes * SPACE_FACTOR;
  return needed > left
    ? `the keys need up to ${Math.ceil(needed / 2 ** 20)} MiB, but the quota leaves ${Math.floor(Math.max(0, left) / 2 ** 20)} MiB`
    : undefined;
}

/** Streams the values from the database, so that only a few are in memory. Deletions come last. */
async function forEachWrite(
  file: string,
  {
    prefix,
    stored,
    writes,
  }: { readonly prefix: Buffer; readonly stored: Keys; readonly writes: Keys<PlannedWrite> },
  apply: (write: ConditionalWrite & PlannedWrite) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const queue: (ConditionalWrite & PlannedWrite)[] = [];
  const flush = async (lengthMin: number): Promise<void> => {
    while (queue.length >= lengthMin) {
      await Promise.all(queue.splice(0, CONCURRENT_WRITES).map(apply));
    }
  };

  const visit = (revision: StoredRevision): void => {
    const key = keyOf(revision, prefix) ?? '';
    const planned = writes.get(key);
    if (planned !== undefined && stored.get(key)?.revision === revision.revision && !revision.isDeletion) {
      queue.push({ ...planned, key: revision.key, value: revision.value });
    }
  };
  await walkStoredRevisions(file, visit, signal, () => flush(CONCURRENT_WRITES));

  for (const [key, planned] of writes) {
    if (planned.counter === 'deleted') {
      queue.push({ ...planned, key: Buffer.from(key, 'latin1'), value: undefined });
      await flush(CONCURRENT_WRITES);
    }
  }
  await flush(1);
}
