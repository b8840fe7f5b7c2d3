/**
 * The interface to backup storage, with one adapter for each storage type. Object names are slash-separated paths, such
 * as `a/b.json`.
 */
import type { ByteStream } from '../../runtime/byte-stream.ts';

export type StoredObject = {
  readonly name: string;
  readonly bytes: number;
  readonly modifiedAtMs: number;
};

/** Limits a cleanup to old, interrupted writes of objects that quorate owns. */
export type IncompleteWriteScope = {
  readonly prefix: string;
  readonly isOwn: (name: string) => boolean;
  readonly olderThanMs: number;
};

export type BackupStoreClient = {
  /** The location of the store for messages, such as `s3://bucket/path`. */
  readonly place: string;
  /**
   * Stores `bytes` atomically under an unused name. Readers never see a partial object, and an existing object is never
   * overwritten.
   * @throws StoreError
   */
  write(name: string, bytes: ByteStream, signal: AbortSignal): Promise<void>;
  /** Opens an object for reading. @throws StoreError when opening the object, or later while reading the stream */
  read(name: string, signal: AbortSignal): Promise<ByteStream>;
  /**
   * Lists the objects whose names start with `prefix`, sorted by full name, so `a1.2/x` precedes `a1/x`. With `after`,
   * which need not exist, lists only the names that sort after it. The caller can stop iterating at any time.
   * @throws StoreError
   */
  list(prefix: string, signal: AbortSignal, after?: string): AsyncIterable<StoredObject>;
  /** Deletes an object. A missing object is not an error. @throws StoreError */
  remove(name: string, signal: AbortSignal): Promise<void>;
  /** Deletes the data that interrupted writes left behind, which `list` does not show. @throws StoreError */
  removeIncompleteWrites(scope: IncompleteWriteScope, signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
};
