/** What the operator tells the Job of a backup: everything but secrets, which are mounted. */

import * as v from 'valibot';
import { DEFAULT_ETCD_VERSION } from '../../model/etcd-version.ts';
import { SCHEMES } from '../../model/naming.ts';
import { SECRET_FILES } from './secret-files.ts';

const text = v.string();
const optional = v.exactOptional(text);
const count = v.pipe(v.number(), v.integer(), v.minValue(1));

/** As in the spec of the EtcdBackup, without the names of Secrets. */
export const storeSchema = v.variant('storageType', [
  v.object({
    storageType: v.literal('S3'),
    s3: v.object({
      bucket: text,
      region: optional,
      endpoint: optional,
      path: optional,
      forcePathStyle: v.exactOptional(v.boolean()),
      serverSideEncryption: v.exactOptional(v.picklist(['AES256', 'aws:kms', 'aws:kms:dsse'])),
      kmsKeyID: optional,
    }),
  }),
  v.object({
    storageType: v.literal('GCS'),
    gcs: v.object({ bucket: text, path: optional, endpoint: optional, kmsKeyName: optional }),
  }),
  v.object({
    storageType: v.literal('Azure'),
    azure: v.object({
      account: text,
      container: text,
      path: optional,
      endpoint: optional,
      encryptionScope: optional,
    }),
  }),
  v.object({ storageType: v.literal('Local'), local: v.object({ path: optional }) }),
]);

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

const keptSchema = v.partial(v.object({ hourly: count, daily: count, weekly: count, monthly: count }));

/** How members are reached; see `ClusterNames`. */
export const membersSchema = v.object({
  service: text,
  clusterDomain: text,
  clientScheme: v.picklist(SCHEMES),
  clientPort: count,
});

const orderSchema = v.object({
  /** The EtcdBackup that the Job is of. */
  backup: v.object({ name: text, namespace: text, uid: text, generation: count }),
  cluster: v.object({
    name: text,
    uid: text,
    generation: count,
    id: optional,
    parent: optional,
    version: v.optional(text, DEFAULT_ETCD_VERSION),
  }),
  members: membersSchema,
  store: storeSchema,
  secrets: secretsSchema,
  compression: v.boolean(),
  isEncrypted: v.boolean(),
  /** Of what goes to the store, and comes back from there. */
  bytesPerSecond: v.exactOptional(count),
  /** Where the EtcdBackup is a schedule: each run makes one that is done once, and removes what has had its time. */
  schedule: v.nullable(
    v.object({
      /** Where changes are stored, too: how much of the latest past may be missing. */
      maxLagMs: v.exactOptional(count),
      /** The spec of those. */
      runSpec: v.record(v.string(), v.unknown()),
      retention: v.object({
        maxBackups: v.exactOptional(count),
        maxAgeMs: v.exactOptional(count),
        keep: v.exactOptional(keptSchema),
      }),
    }),
  ),
});

export type BackupOrder = v.InferOutput<typeof orderSchema>;
export type OrderedStore = BackupOrder['store'];

/** The variable that it is in. */
export const ORDER_VARIABLE = 'QUORATE_BACKUP_ORDER';
/** The one with the name of the Job. */
export const JOB_VARIABLE = 'QUORATE_JOB';
/** The field managers with which Pods write their parts of the status of an EtcdBackup. */
export const STATUS_OWNERS = {
  backup: 'quorate-backup',
  archive: 'quorate-archive',
  catalog: 'quorate-catalog',
  drill: 'quorate-drill',
} as const;

/** The archive writes its status at this interval. */
export const ARCHIVE_REPORT_MS = 15_000;
/** Where the Pod that stores changes serves its metrics, and says whether it lives. */
export const ARCHIVE_PORT = 2385;
/** An annotation of EtcdBackups that a schedule has made: the Job that carries them out, so that nobody makes another. */
export const JOB_ANNOTATION = 'etcd.etcd.io/job';
/** A label of theirs with the name of the schedule. */
export const SCHEDULE_LABEL = 'etcd.etcd.io/schedule';

/** @throws Error that names the first field which is not as it should be */
export function parseBackupOrder(json: string): BackupOrder {
  return v.parse(orderSchema, JSON.parse(json));
}
