/** Parses the location of a backup on the command line: a file, or an object in a bucket. */

import { basename, dirname, resolve } from 'node:path';
import { s3SettingsOf } from '../../adapters/backup-store/parse-store-url.ts';
import type { StoreSettings } from '../../adapters/backup-store/store-settings.ts';
import { BACKUP_EXTENSIONS } from '../../backup-catalog/backup-names.ts';

type BackupLocation = {
  readonly settings: StoreSettings;
  /** The name of the backup in the store, without a file extension. */
  readonly name: string;
  /** The name as it was given, which is needed for the snapshot of another tool. */
  readonly file: string;
};

const S3 = /^s3:\/\/([^/]+)\/(.+)$/;

/** Parses a location such as `before.db` or `s3://bucket/etcd/before`. Returns undefined if it names no object. */
export function parseBackupLocation(
  text: string,
  environment: NodeJS.ProcessEnv,
): BackupLocation | undefined {
  const [, bucket, key] = S3.exec(text) ?? [];
  if (bucket !== undefined && key !== undefined) {
    return {
      settings: s3SettingsOf(bucket, '', environment),
      name: key.replace(BACKUP_EXTENSIONS, ''),
      file: key,
    };
  }
  const path = resolve(text);
  return /^\w+:\/\//.test(text) || text.endsWith('/')
    ? undefined
    : {
        settings: { kind: 'folder', folder: dirname(path) },
        name: basename(path).replace(BACKUP_EXTENSIONS, ''),
        file: basename(path),
      };
}
