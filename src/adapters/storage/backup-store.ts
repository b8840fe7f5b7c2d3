/** Where backups lie: one port, and an adapter for each kind of place. Names are paths with slashes, such as `a/b.json`. */
import type { ByteStream } from '../../runtime/byte-stream.ts';

export type StoredObject = {
  readonly name: string;
  readonly bytes: number;
  readonly modifiedAtMs: number;
};

/** Limits a clean-up to old writes of our own objects. */
export type TidyScope = {
  readonly prefix: string;
  readonly isOwn: (name: string) => boolean;
  readonly olderThanMs: number;
};

export type BackupStore = {
  /** For people, such as `s3://bucket/path`. */
  readonly place: string;
  /**
   * Stores all of `bytes` under a name that is free, or nothing: whoever reads sees no part of it, and what is there is
   * never written over. @throws StoreError
   */
  write(name: string, bytes: ByteStream, signal: AbortSignal): Promise<void>;
  /** @throws StoreError at once, or while it is read */
  read(name: string, signal: AbortSignal): Promise<ByteStream>;
  /** All whose names begin with `prefix`, by name. @throws StoreError */
  list(prefix: string, signal: AbortSignal): AsyncIterable<StoredObject>;
  /** One that is gone already is no error. @throws StoreError */
  remove(name: string, signal: AbortSignal): Promise<void>;
  /** Removes the invisible remains of interrupted writes. @throws StoreError */
  tidy(scope: TidyScope, signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
};
