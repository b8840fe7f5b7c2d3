/** The values of the etcd chart for backups and restores. */

import { BOOLEAN, INTEGER, optionalObject, section, strings, value } from './schema-builders.ts';

export const BACKUP_VALUES = {
  backup: section('Scheduled backups. Set one of `s3`, `gcs`, `azure` and `local`.', {
    schedule: value('', 'A cron expression. If empty, no backups are taken.'),
    timeZone: value('Etc/UTC', 'The time zone of the schedule.'),
    s3: value(
      {},
      'An S3 store: `bucket`, `path`, `region`, `endpoint`, `forcePathStyle`, `serverSideEncryption` and `kmsKeyID`.',
      optionalObject(
        {
          ...strings('bucket', 'path', 'region', 'endpoint', 'serverSideEncryption', 'kmsKeyID'),
          forcePathStyle: BOOLEAN,
        },
        ['bucket'],
      ),
    ),
    gcs: value(
      {},
      'A GCS store: `bucket`, `path`, `endpoint` and `kmsKeyName`.',
      optionalObject(strings('bucket', 'path', 'endpoint', 'kmsKeyName'), ['bucket']),
    ),
    azure: value(
      {},
      'An Azure store: `account`, `container`, `path`, `endpoint` and `encryptionScope`.',
      optionalObject(strings('account', 'container', 'path', 'endpoint', 'encryptionScope'), [
        'account',
        'container',
      ]),
    ),
    local: value(
      {},
      'A store on an existing PVC: `claimName` and `path`.',
      optionalObject(strings('claimName', 'path'), ['claimName']),
    ),
    credentialsSecret: value(
      '',
      'The Secret with the credentials for the store, under the default key names of an EtcdBackup.',
    ),
    serviceAccountName: value(
      '',
      'An existing ServiceAccount with a cloud identity, to use instead of a Secret.',
    ),
    caSecret: value('', 'The Secret with the `ca.crt` of an S3 endpoint.'),
    encryptionKeySecret: value(
      '',
      'The Secret with the encryption key in `key`. If empty, backups are not encrypted.',
    ),
    compression: value(true, 'Whether to compress backups.'),
    maxBackups: value(14, 'How many backups to keep. 0 means no limit.', INTEGER),
    maxAge: value('', 'How long to keep backups, such as `720h`. If empty, there is no limit.', {
      pattern: '^([0-9]+[smh])*$',
    }),
  }),
  restore: section('A restore, which replaces all data.', {
    name: value('', 'A name of your choice. Setting it starts the restore, and each name runs only once.', {
      maxLength: 63,
    }),
    path: value(
      '',
      'A file, or a directory that ends with `/`, in the backup store. The default is the newest backup of this release.',
    ),
    time: value('', 'Restores the newest backup at or before this time (RFC 3339).', {
      pattern: '^([0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+(Z|[-+][0-9:]{5}))?$',
    }),
    history: value('', 'The ID of the backup history, if the directory has several.'),
    survivor: value(
      '',
      'Recovers from quorum loss with the data of this member, or of the most recent member if set to `Newest`.',
    ),
  }),
};
