import type { EtcdId } from '../../model/member.ts';
import type { Answer } from './member-api.ts';

/** `revision` is that of the key's last write. */
export type LiveKey = {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly revision: number;
  readonly isLeased: boolean;
};

export type RangeRequest = {
  readonly start: Buffer;
  /** Exclusive. */
  readonly end: Buffer;
  readonly limit: number;
  readonly isKeysOnly: boolean;
  /** 0 means the latest revision. */
  readonly revision: number;
};

export type KeyPage = {
  readonly clusterId: EtcdId | undefined;
  /** The latest revision of the cluster. */
  readonly revision: number;
  readonly keys: readonly LiveKey[];
  readonly hasMore: boolean;
};

/** Sets `key` to `value`, or deletes it, only if its last write has `ifRevision`. That is 0 for a key that does not exist. */
export type ConditionalWrite = {
  readonly key: Buffer;
  readonly value: Buffer | undefined;
  readonly ifRevision: number;
};

/** `done` includes that the key was in the requested state already, so that a write can be repeated. */
export type WriteResult = 'done' | 'modified' | 'too-large' | 'no-space';

/** Reads and writes the keys of clients. Reads are linearizable, and no call is retried. */
export type ClientKeysApi = {
  range(clientUrl: string, range: RangeRequest, signal: AbortSignal): Promise<Answer<KeyPage | 'compacted'>>;
  write(clientUrl: string, write: ConditionalWrite, signal: AbortSignal): Promise<Answer<WriteResult>>;
};
