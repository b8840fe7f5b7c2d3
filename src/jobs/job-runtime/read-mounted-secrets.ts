/** Reads the Secrets that are mounted in the Pod of a Job. A missing value never falls back to another identity. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SecretFile, SecretSource } from '../../resources/backup/credential-mount-paths.ts';
import { SECRET_FILES, SECRETS_PATH, secretPathOf } from '../../resources/backup/credential-mount-paths.ts';
import { errorCode } from '../../runtime/error-text.ts';
import type { BackupKey } from '../backup-format/encryption-keys.ts';
import { parseBackupKey } from '../backup-format/encryption-keys.ts';

class SecretMissingError extends Error {
  readonly code = 'SECRET_MISSING';
}

class BackupKeyUnusableError extends Error {
  readonly code = 'BACKUP_KEY_UNUSABLE';
}

export type Secrets = { readonly [file in SecretFile]?: string };

/** @throws SecretMissingError */
export function readSecrets(sources: readonly SecretSource[] | undefined, directory = SECRETS_PATH): Secrets {
  // An operator of an earlier release lists no sources, and mounts one key for each file.
  const candidates = sources ?? SECRET_FILES.map((file) => ({ file, keys: [file] }));
  const secrets: Secrets = Object.fromEntries(
    candidates.flatMap(({ file, keys }) => {
      const value = keys
        .map((_, index) => readValue(join(directory, secretPathOf(file, index))))
        .find(Boolean);
      return value === undefined ? [] : [[file, value]];
    }),
  );
  requireSecrets(sources ?? [], secrets);
  return secrets;
}

/** @throws SecretMissingError unless each required value is present */
export function requireSecrets(sources: readonly SecretSource[], secrets: Secrets): void {
  for (const [group, members] of Map.groupBy(sources, (source) => source.group)) {
    const [first] = members;
    if (
      group !== undefined &&
      first !== undefined &&
      members.every(({ file }) => secrets[file] === undefined)
    ) {
      const keys = members.flatMap((each) => each.keys).join(' or ');
      throw new SecretMissingError(
        `the Secret ${first.secret} does not exist or has no key ${keys}; create it, or correct ${first.field}`,
      );
    }
  }
}

function readValue(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return undefined;
    }
    throw error;
  }
}

/** @throws BackupKeyUnusableError */
export function encryptionKeyOf(secrets: Secrets): BackupKey {
  const key = parseBackupKey(secrets.key ?? '');
  if ('invalid' in key) {
    throw new BackupKeyUnusableError(`the Secret in encryption.keySecret has no usable key: ${key.invalid}`);
  }
  return key;
}
