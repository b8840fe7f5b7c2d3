/** The config that the operator passes to a backup Job. Secrets are not included; they are mounted as files. */

import * as v from 'valibot';
import { DEFAULT_ETCD_VERSION } from '../../model/etcd-version.ts';
import { SCHEMES } from '../../model/member-names-and-urls.ts';
import { sourceMemberSchema } from '../../model/migration/migration-record.ts';
import { replacesSchema } from '../../model/restore-progress-record.ts';
import { commonMetadataSchema } from '../object-metadata.ts';
import { SECRET_FILES } from './credential-mount-paths.ts';
import { storeSchema } from './store-config.ts';

const text = v.string();
const optional = v.exactOptional(text);
const count = v.pipe(v.number(), v.integer(), v.minValue(1));

export const secretsSchema = v.exactOptional(
  v.array(
    v.object({
      file: v.picklist(SECRET_FILES),
      secret: text,
      keys: v.array(text),
      field: text,
      group: optional,
    }),
  ),
);

const keepSchema = v.partial(v.object({ hourly: count, daily: count, weekly: count, monthly: count }));

/** How to connect to the members; see `ClusterNames`. */
export const membersSchema = v.object({
  service: text,
  clusterDomain: text,
  clientScheme: v.picklist(SCHEMES),
  clientPort: count,
  /** Set if the members advertise plain text URLs, but the Job must use TLS to authenticate. */
  dialsTls: v.exactOptional(v.literal(true)),
  /** The members of a migration's source, while their addresses can be trusted. */
  source: v.exactOptional(v.array(sourceMemberSchema)),
});

const configSchema = v.object({
  /** The EtcdBackup that the Job belongs to. */
  backup: v.object({ name: text, namespace: text, uid: text, generation: count }),
  cluster: v.object({
    name: text,
    uid: text,
    generation: count,
    id: optional,
    parent: optional,
    replaces: v.exactOptional(replacesSchema),
    createdAt: optional,
    usedRestores: v.exactOptional(v.array(text)),
    version: v.optional(text, DEFAULT_ETCD_VERSION),
    /** Set for a restore test and an archive. */
    quotaBytes: v.exactOptional(count),
  }),
  members: membersSchema,
  store: storeSchema,
  secrets: secretsSchema,
  compression: v.boolean(),
  isEncrypted: v.boolean(),
  includesSecrets: v.exactOptional(v.literal(true)),
  /** The rate limit for uploading to the store and reading back from it. */
  bytesPerSecond: v.exactOptional(count),
  /** Set for a backup that quorate takes before an operation: `Restore`, or `Other`. */
  precedes: optional,
  /** How long a one-time EtcdBackup exists after it has completed. */
  ttlMs: v.exactOptional(v.number()),
  /** Set if the EtcdBackup is a schedule. Each run creates a one-time EtcdBackup and deletes expired backups. */
  schedule: v.nullable(
    v.object({
      /** Set for continuous backup: the maximum period of recent changes that a restore may lose. */
      maxLagMs: v.exactOptional(count),
      /** Set if restore tests run, for which the archive then records hashes. */
      isTested: v.exactOptional(v.literal(true)),
      /** The spec of the one-time EtcdBackup that each run creates. */
      runSpec: v.record(v.string(), v.unknown()),
      runMetadata: v.exactOptional(commonMetadataSchema),
      retention: v.object({
        maxBackups: v.optional(count),
        maxAgeMs: v.exactOptional(count),
        changesMaxAgeMs: v.exactOptional(count),
        keep: v.optional(keepSchema),
      }),
    }),
  ),
});

export type BackupJobConfig = v.InferOutput<typeof configSchema>;

/** The environment variable that holds the job config. */
export const BACKUP_CONFIG_VARIABLE = 'QUORATE_BACKUP_ORDER';
/** The environment variable that holds the name of the Job. */
export const JOB_VARIABLE = 'QUORATE_JOB';
/** The field managers with which Pods write their parts of the status of an EtcdBackup. */
export const STATUS_OWNERS = {
  backup: 'quorate-backup',
  archive: 'quorate-archive',
  catalog: 'quorate-catalog',
  drill: 'quorate-drill',
  spec: 'quorate-spec',
  takeover: 'quorate-takeover',
} as const;

/** The archive writes its status at this interval. */
export const ARCHIVE_REPORT_MS = 15_000;
/** The port on which the archive Pod serves its metrics and its liveness endpoint. */
export const ARCHIVE_PORT = 2385;
/**
 * On an EtcdBackup that a schedule created: the name of the Job that runs it, so that the operator starts no second
 * Job.
 */
export const JOB_ANNOTATION = 'etcd.etcd.io/job';
/** On an EtcdBackup that the operator creates before an operation; see `precedes`. */
export const SAFETY_BACKUP_ANNOTATION = 'etcd.etcd.io/backup-before';
/** On an EtcdBackup that a schedule created: the name of the schedule. */
export const SCHEDULE_LABEL = 'etcd.etcd.io/schedule';

/**
 * Parses the config of a backup Job.
 * @throws Error that names the first invalid field
 */
export function parseBackupJobConfig(json: string): BackupJobConfig {
  return v.parse(configSchema, JSON.parse(json));
}
