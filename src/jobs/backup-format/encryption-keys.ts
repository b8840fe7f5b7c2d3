import { createHash } from 'node:crypto';
import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { KEY_BYTES } from './encryption.ts';

type SingleKey = {
  readonly bytes: Uint8Array;
  /** Identifies the key without revealing it. */
  readonly id: string;
};

/** The key that encrypts new backups, and earlier keys that only decrypt. */
export type BackupKey = SingleKey & { readonly earlier: readonly SingleKey[] };

/** A store, and the key of its objects. Without a key, objects are stored unencrypted. */
export type KeyedStore = { readonly store: BackupStore; readonly key: BackupKey | undefined };

const ID_CHARS = 16;

/** Parses one key per line, with the current key first. A key is 32 bytes in base64. */
export function parseBackupKey(text: string): BackupKey | { readonly invalid: string } {
  const lines = text.trim().split(/\s+/);
  const [current, ...earlier] = lines.flatMap((line) => parseLine(line) ?? []);
  return current === undefined || earlier.length + 1 < lines.length
    ? {
        invalid: `it is not ${KEY_BYTES} bytes in base64; generate a key with: openssl rand -base64 ${KEY_BYTES}`,
      }
    : { ...current, earlier };
}

function parseLine(line: string): SingleKey | undefined {
  const bytes = Buffer.from(line, 'base64');
  return /^[A-Za-z0-9+/_-]+={0,2}$/.test(line) && bytes.length === KEY_BYTES
    ? { bytes, id: createHash('sha256').update(bytes).digest('hex').slice(0, ID_CHARS) }
    : undefined;
}

export function keysOf(key: BackupKey | undefined): readonly SingleKey[] {
  return key === undefined ? [] : [key, ...key.earlier];
}

export function keyIdsOf(key: BackupKey | undefined): readonly string[] {
  return keysOf(key).map(({ id }) => id);
}

export function cipherOf({ id }: BackupKey): BackupManifest['encryption'] {
  return { algorithm: 'AES256-GCM-HKDF-64KB', keyId: id };
}
