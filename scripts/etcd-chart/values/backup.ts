/** The values for backups, restores, defragmentation and the other Jobs. */

import { SECRET_FILES } from '../../../src/resources/backup/credential-mount-paths.ts';
import { fieldsOfStore, type StoreField } from '../../../src/resources/backup/store-config.ts';
import type { Row, Rows } from './rows.ts';
import {
  CLOSED,
  ignored,
  MAP,
  NULLABLE,
  optional,
  QUANTITY,
  RESOURCES,
  refused,
  SWITCHED,
  section,
  value,
} from './rows.ts';

const OWN_IMAGE = 'The Job runs the agent image, which needs other resources. Use `jobs.resources`.';
const SAME_USER = 'The Jobs run as the same user as the members.';
const HOOK_SCHEDULING = 'The hook runs near the members, with their `nodeSelector` and `tolerations`.';
const NO_SCRIPT = 'The Job runs no script. Define your own CronJob in `extraDeploy`.';
const NO_VARIABLES = 'The Job reads no variables.';

/** What Bitnami's three kinds of Job have in common. */
const BITNAMI_JOB: Rows = {
  podLabels: value({}, 'Labels for the Pods of this Job.', MAP),
  podAnnotations: value({}, 'Annotations for the Pods of this Job.', MAP),
  resources: ignored(OWN_IMAGE, { limits: {}, requests: {} }),
  resourcesPreset: ignored(OWN_IMAGE, 'none', 'nano', 'micro'),
  podSecurityContext: ignored(SAME_USER),
  containerSecurityContext: ignored(SAME_USER),
};

const BITNAMI_CRON_JOB: Rows = {
  ...BITNAMI_JOB,
  nodeSelector: value({}, 'Replaces `nodeSelector` for this Job.', MAP),
  tolerations: value([], 'Replaces `tolerations` for this Job.'),
  serviceAccountName: ignored('The Job has its own ServiceAccount, with the permissions that it needs.'),
  command: refused(NO_SCRIPT),
};

function store(description: string, field: StoreField): Row {
  const fields = fieldsOfStore(field);
  const keys = fields.map(({ name }) => name);
  const requiredKeys = fields.flatMap(({ name, isRequired }) => (isRequired ? name : []));
  return value({}, `${description}: ${keys.map((key) => `\`${key}\``).join(', ')}.`, { keys, requiredKeys });
}

const TIME = {
  format: ['^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+(Z|[-+][0-9:]{5})$', 'a time, such as 2026-01-31T12:00:00Z'],
} as const;

export const BACKUP_VALUES: Rows = {
  backup: section(
    'Scheduled backups. Set one of `s3`, `gcs`, `azure` and `local`.',
    {
      schedule: value('', 'A cron expression. If empty, no backups are taken.'),
      timeZone: value('Etc/UTC', 'The time zone of the schedule.'),
      s3: store('An S3 store', 's3'),
      gcs: store('A GCS store', 'gcs'),
      azure: store('An Azure store', 'azure'),
      local: store('A store on an existing PVC', 'local'),
      credentialsSecret: value('', 'The Secret with the credentials for the store.'),
      credentialsKeys: value(
        {},
        'The key names in that Secret, if they are not the defaults of an EtcdBackup, such as `accessKey: id`.',
        { type: 'map', keys: SECRET_FILES.filter((file) => file !== 'ca.crt' && file !== 'key') },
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
      maxBackups: value(14, 'How many backups to keep. 0 means no limit.', NULLABLE),
      maxAge: value('', 'How long to keep backups, such as `720h`. If empty, there is no limit.', {
        format: ['^([0-9]+[smh])+$', 'a duration, such as 720h'],
      }),
    },
    CLOSED,
  ),
  restore: section(
    'A restore, which replaces all data.',
    {
      name: value('', 'A name of your choice. Setting it starts the restore, and each name runs only once.', {
        format: ['^.{1,63}$', 'at most 63 characters long'],
      }),
      path: value(
        '',
        'A file, or a directory that ends with `/`, in the backup store. The default is the newest backup of this release.',
      ),
      notAfter: value(
        '',
        'The restore does not start after this time (RFC 3339). Set it if the values are kept in Git.',
        TIME,
      ),
      time: value('', 'Restores the newest backup at or before this time (RFC 3339).', TIME),
      history: value('', 'The ID of the backup history, if the directory has several.'),
      survivor: value(
        '',
        'Recovers from quorum loss with the data of this member, or of the most recent member if set to `Newest`.',
      ),
    },
    CLOSED,
  ),
  disasterRecovery: section(
    'Bitnami’s values for backups to a PVC, as an alternative to `backup`.',
    {
      enabled: value(
        false,
        'Whether to take these backups. Only `restore.name` restores one; the chart never does so automatically.',
      ),
      cronjob: section('The CronJob `NAME-backup`.', {
        schedule: value('*/30 * * * *', 'A cron expression.'),
        snapshotHistoryLimit: value(1, 'How many backups to keep.'),
        snapshotsDir: value(
          '/snapshots',
          'The directory of the backups, where `/snapshots` is the root of the PVC.',
          {
            format: ['^/snapshots(/.*)?$', 'a directory in /snapshots'],
          },
        ),
        historyLimit: value(1, 'How many successful Jobs to keep.'),
        ...BITNAMI_CRON_JOB,
      }),
      pvc: section('The PVC for the backups.', {
        existingClaim: value(
          '',
          'A PVC of yours. By default, the chart creates `NAME-snapshotter`, and never deletes it.',
        ),
        size: value('2Gi', 'The size of `NAME-snapshotter`.', QUANTITY),
        storageClassName: value('nfs', 'Its StorageClass, which must support `ReadWriteMany`.', {
          canBeEmpty: true,
        }),
        subPath: value('', 'A directory of the PVC to use as its root.'),
      }),
    },
    SWITCHED,
  ),
  startFromSnapshot: section('Bitnami’s restore into a new release.', {
    enabled: refused(
      'If the release already has its data, set it to false. Otherwise, put the PVC in `backup.local.claimName` and the file in `restore.path`, and set `restore.name`.',
    ),
    existingClaim: value('', 'The default of `disasterRecovery.pvc.existingClaim`.'),
    snapshotFilename: ignored('Use `restore.path`.'),
  }),
  defrag: section(
    'Scheduled defragmentation of one member at a time.',
    {
      enabled: value(false, 'Whether to defragment.'),
      cronjob: section('The CronJob `NAME-defrag`.', {
        schedule: value('0 0 * * *', 'A cron expression.'),
        suspend: value(false, 'Whether to suspend the schedule.'),
        startingDeadlineSeconds: optional('integer', 'How late a Job may start.'),
        activeDeadlineSeconds: optional('integer', 'How long a Job may run.'),
        successfulJobsHistoryLimit: value(1, 'How many successful Jobs to keep.'),
        failedJobsHistoryLimit: value(1, 'How many failed Jobs to keep.'),
        labels: value({}, 'Labels for the CronJob.', MAP),
        annotations: value({}, 'Annotations for the CronJob.', MAP),
        ...BITNAMI_CRON_JOB,
        args: refused(NO_SCRIPT),
        concurrencyPolicy: ignored('Two Jobs could block two members at once, so only one runs.', 'Forbid'),
        restartPolicy: ignored('A failed Job retries in a new Pod.', 'OnFailure', 'Never'),
        extraEnvVars: ignored(NO_VARIABLES),
        extraEnvVarsCM: ignored(NO_VARIABLES),
        extraEnvVarsSecret: ignored(NO_VARIABLES),
      }),
    },
    SWITCHED,
  ),
  jobs: section(
    'The Pods of the Jobs.',
    {
      resources: value(
        {},
        'Replaces the default resources of the main container. The small containers of a restore take the requests and limits that they lack from here.',
        RESOURCES,
      ),
      workVolume: value(
        {},
        'The source of the volume in which a restore prepares the data, such as `ephemeral` or `persistentVolumeClaim`. It needs twice the size of the database. The default is an `emptyDir`.',
      ),
      env: value([], 'Environment variables, such as `HTTPS_PROXY` for the backup store.'),
      podLabels: value({}, 'Labels for these Pods.', MAP),
      podAnnotations: value(
        {},
        'Annotations for these Pods, for example to disable the sidecar of a service mesh.',
        MAP,
      ),
    },
    CLOSED,
  ),
  preUpgradeJob: section('Bitnami’s name for the hook `NAME-prepare`.', {
    ...BITNAMI_JOB,
    enabled: ignored(
      'The hook always runs, because it creates the Secrets and refuses unsafe changes.',
      true,
    ),
    annotations: ignored(
      'The annotations of the hook decide when it runs. Use `commonAnnotations` for others.',
    ),
    startDelay: ignored('The hook waits for the members automatically.'),
    affinity: ignored(HOOK_SCHEDULING),
    nodeAffinityPreset: ignored(HOOK_SCHEDULING, { type: '', key: '', values: [] }),
    podAffinityPreset: ignored(HOOK_SCHEDULING),
    podAntiAffinityPreset: ignored(HOOK_SCHEDULING, 'soft'),
    nodeSelector: value({}, 'Replaces `nodeSelector` for this Job.', MAP),
    tolerations: value([], 'Replaces `tolerations` for this Job.'),
  }),
};
