/** A model of one etcd member. `test/contract/change-source.test.ts` runs the same contract on it and on real etcd. */

import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import type { Answer, HashKv, MemberList } from '../../../src/adapters/etcd/member-api.ts';
import type {
  ChangesApi,
  WatchedChange,
  WatchedEvent,
} from '../../../src/adapters/etcd/watch-changes-api.ts';
import { CompactedError } from '../../../src/adapters/etcd/watch-changes-api.ts';
import type { EtcdId } from '../../../src/model/member.ts';

import { inChunks } from '../byte-fixtures.ts';

export type Keys = Readonly<Record<string, string>>;

const MEMBER = '1' as EtcdId;

export class ModelEtcd {
  readonly clusterId: EtcdId;
  /** The keys at each revision that this data has had. */
  readonly states = new Map<bigint, Keys>();
  /** The TTL of each lease. */
  readonly leases = new Map<bigint, bigint>();
  revision: bigint;
  compactRevision = -1n;
  readonly #changes = new Map<bigint, WatchedChange>();
  #wake = Promise.withResolvers<void>();
  #connection = 0;

  constructor(clusterId: string, revision = 1n, keys: Keys = {}) {
    this.clusterId = clusterId as EtcdId;
    this.revision = revision;
    this.states.set(revision, keys);
  }

  get keys(): Keys {
    return this.states.get(this.revision) ?? {};
  }

  /** Deletes the key if `value` is undefined. */
  put(key: string, value: string | undefined, lease = 0n): bigint {
    const event: WatchedEvent =
      value === undefined
        ? { kind: 'delete', key: Buffer.from(key) }
        : { kind: 'put', key: Buffer.from(key), value: Buffer.from(value), lease };
    const revision = this.revision + 1n;
    this.states.set(revision, applied(this.keys, [event]));
    this.#changes.set(revision, { revision, events: [event] });
    this.revision = revision;
    this.#notify();
    return revision;
  }

  /** Returns this member as it was at an earlier revision, like a restored disk snapshot. */
  rolledBackTo(revision: bigint): ModelEtcd {
    const copy = new ModelEtcd(this.clusterId, revision);
    for (const [at, keys] of [...this.states].filter(([each]) => each <= revision)) {
      copy.states.set(at, keys);
      const change = this.#changes.get(at);
      change && copy.#changes.set(at, change);
    }
    copy.compactRevision = this.compactRevision < revision ? this.compactRevision : revision;
    return copy;
  }

  breakConnections(): void {
    this.#connection += 1;
    this.#notify();
  }

  async *watch(first: bigint, signal: AbortSignal): AsyncGenerator<WatchedChange> {
    const connection = this.#connection;
    signal.addEventListener('abort', () => this.#notify(), { once: true });
    for (let revision = first; ; ) {
      signal.throwIfAborted();
      if (connection !== this.#connection) {
        throw new Error('the connection broke');
      }
      if (revision < this.compactRevision) {
        throw new CompactedError(this.compactRevision);
      }
      const change = this.#changes.get(revision);
      if (change === undefined) {
        await this.#wake.promise;
      } else {
        yield change;
        revision += 1n;
      }
    }
  }

  hash(requested: bigint): Answer<HashKv> {
    const revision = requested === 0n ? this.revision : requested;
    const { compactRevision } = this;
    if (revision > this.revision || (requested !== 0n && requested < compactRevision)) {
      return { kind: 'unknown', why: 'the revision is compacted, or in the future' };
    }
    const kept = [...this.states].filter(([at]) => at >= compactRevision && at <= revision);
    const hash = crc32(JSON.stringify(kept.toSorted(([a], [b]) => Number(a - b)).map(([, keys]) => keys)));
    return { kind: 'answered', value: { hash, revision: this.revision, compactRevision } };
  }

  #notify(): void {
    this.#wake.resolve();
    this.#wake = Promise.withResolvers();
  }
}

export function applied(keys: Keys, events: readonly WatchedEvent[]): Keys {
  const next = new Map(Object.entries(keys));
  for (const event of events) {
    const key = Buffer.from(event.key).toString();
    event.kind === 'put' ? next.set(key, Buffer.from(event.value).toString()) : next.delete(key);
  }
  return Object.fromEntries(next);
}

/** Returns the APIs that backups and the archive use, for whichever member `current` returns. */
export function modelApis(current: () => ModelEtcd) {
  const answered = <T>(value: T) => ({ kind: 'answered' as const, value });
  const hashKv = async (_url: string, revision: bigint) => current().hash(revision);
  const member = {
    id: MEMBER,
    name: 'm0',
    isLearner: false,
    peerUrls: ['http://m0:2380'],
    clientUrls: ['http://m0'],
  };
  const indexes = {
    raftTerm: 1n,
    raftIndex: 1n,
    raftAppliedIndex: 1n,
    dbSizeBytes: 0,
    dbSizeInUseBytes: 0,
    errors: [],
  };
  const changes: ChangesApi = {
    changes: (_url, first, signal) => current().watch(first, signal),
    revisionOf: async () => current().revision,
    ttlOf: async (_url, id) => current().leases.get(id),
    leasesOf: async () => [...current().leases.keys()],
  };
  return {
    changes,
    members: {
      listMembers: async () =>
        answered({ clusterId: current().clusterId, members: [member] } as unknown as MemberList),
    },
    maintenance: {
      hashKv,
      status: async () => {
        const { clusterId, revision } = current();
        return answered({
          clusterId,
          revision,
          memberId: MEMBER,
          leaderId: MEMBER,
          isLearner: false,
          version: '3.6.16',
          ...indexes,
        });
      },
    },
    snapshots: {
      hashKv,
      snapshot: async () => {
        const database = Buffer.from(JSON.stringify(current().keys));
        const bytes = Buffer.concat([database, createHash('sha256').update(database).digest()]);
        return answered({ revision: current().revision, bytes: inChunks(bytes) });
      },
    },
  };
}
