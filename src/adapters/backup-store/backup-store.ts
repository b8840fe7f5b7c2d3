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
   * Lists the objects whose names start with `prefix`. Stores disagree on where a slash sorts, so the names are sorted
   * only if all of them have their slashes at the same positions. Only such a listing can start `after` a name, which
   * need not exist but must have the same form. The caller can stop iterating at any time.
   * @throws StoreError
   */
  list(prefix: string, signal: AbortSignal, after?: string): AsyncIterable<StoredObject>;
  /**
   * Lists the objects and the subdirectories of `directory`, in any order. The name of a directory ends with a slash,
   * except that the root is `''`. Some stores also list empty directories.
   * @throws StoreError
   */
  listChildren(directory: string, signal: AbortSignal): AsyncIterable<StoredObject>;
  /** Deletes an object. A missing object is not an error. @throws StoreError */
  remove(name: string, signal: AbortSignal): Promise<void>;
  /** Deletes the data that interrupted writes left behind, which `list` does not show. @throws StoreError */
  removeIncompleteWrites(scope: IncompleteWriteScope, signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
};
