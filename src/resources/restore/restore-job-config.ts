/** The config that the operator passes to a restore Job. Secrets are not included; they are mounted as files. */

import * as v from 'valibot';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { PointInTime } from '../../api/types/times.ts';
import { selectionSchema } from '../../model/restore-progress-record.ts';
import { membersSchema, secretsSchema } from '../backup/backup-job-config.ts';
import { storeSchema } from '../backup/store-config.ts';

const text = v.string();
const count = v.pipe(v.number(), v.integer(), v.minValue(1));

const configSchema = v.object({
  restore: v.object({ name: text, namespace: text, uid: text, generation: count }),
  /** Null if the data does not come from a backup. */
  store: v.nullable(storeSchema),
  secrets: secretsSchema,
  isEncrypted: v.boolean(),
  /**
   * The data to restore: a backup by its name relative to the store path, the newest state in a directory up to an
   * optional point in time, an uploaded file, or the data of a surviving member, which its agent serves.
   */
  pick: v.variant('kind', [
    v.object({ kind: v.literal('named'), name: text, history: v.exactOptional(text) }),
    v.object({
      kind: v.literal('newest'),
      folder: text,
      schedule: v.exactOptional(text),
      untilMs: v.exactOptional(count),
      untilRevision: v.exactOptional(count),
      history: v.exactOptional(text),
      /** See `HistoryRequest`. */
      clusterUid: v.exactOptional(text),
      ignoresPredecessor: v.exactOptional(v.literal(true)),
      /** The last report of the archive: it had stored `revision`, and no newer revision existed at `timeMs`. */
      archived: v.exactOptional(v.object({ history: text, revision: count, timeMs: v.exactOptional(count) })),
    }),
    v.object({ kind: v.literal('upload'), sha256: text, bytes: count }),
    v.object({ kind: v.literal('survivor'), member: text, url: text, maxLearners: count }),
  ]),
  /** What an earlier Job of this restore selected. It takes precedence over `pick`. */
  pinned: v.optional(selectionSchema),
  /** What the user types to repeat this restore for one history, up to the ID of that history. */
  selectWith: v.exactOptional(text),
  /** The directory in the store for the backups of the restored cluster. */
  targetFolder: v.exactOptional(text),
  /** The member that the data is built for. It is initially the only member of the cluster. */
  target: v.object({
    version: text,
    memberName: text,
    peerUrl: text,
    token: text,
    bumpsRevision: v.boolean(),
    revisionFloor: v.optional(v.number(), 0),
    quotaBytes: v.exactOptional(count),
    /** Set if no member gets the data. */
    toleratesExcess: v.exactOptional(v.boolean()),
  }),
  /** The limits for a snapshot of another tool. `missingAuth` is the remedy if such a snapshot has users. */
  snapshot: v.optional(
    v.object({ skipsHashCheck: v.boolean(), bytesMax: count, missingAuth: v.exactOptional(text) }),
  ),
  isSecure: v.boolean(),
  /** Set if no cluster exists: the Job only reads the stored spec, or it builds the data without serving it. */
  stage: v.exactOptional(v.picklist(['inspect', 'rehearse'])),
  /** Set for both stages of a rehearsal. */
  rehearsedSinceMs: v.exactOptional(count),
  restoresSecrets: v.exactOptional(v.literal(true)),
  /** The field of the EtcdRestore that changes the spec of the new cluster, for remedies. */
  templateField: v.exactOptional(v.literal('clusterOverrides')),
  /** The time of the takeover mark. It is the same for each Pod, so that a retry cannot undo a revocation. */
  takeoverTime: v.exactOptional(text),
  /** Identifies the request in its takeover marks. */
  specDigest: v.exactOptional(text),
  /** The EtcdCluster that takes over, if it exists. */
  ownUid: v.exactOptional(text),
  /** The cluster whose data is replaced. Null for a new cluster. */
  replaces: v.nullable(v.object({ cluster: text, members: membersSchema })),
});

export type RestoreJobConfig = v.InferOutput<typeof configSchema>;

/** Selects a backup in a store. */
export type BackupPick = Extract<RestoreJobConfig['pick'], { readonly kind: 'named' | 'newest' }>;

/** Returns the selection for a path in a store. Only a directory has several points in time. */
export function pickOf(
  path: string,
  {
    pointInTime,
    history,
  }: { readonly pointInTime?: PointInTime | undefined; readonly history?: string | undefined },
): BackupPick {
  const selected = history === undefined ? {} : { history };
  return pointInTime === undefined
    ? { kind: 'named', name: path, ...selected }
    : { kind: 'newest', folder: path, ...untilOf(pointInTime), ...selected };
}

export function untilOf({ time, revision }: PointInTime = {}): { untilMs?: number; untilRevision?: number } {
  return {
    ...(time === undefined ? {} : { untilMs: Date.parse(time) }),
    ...(revision === undefined ? {} : { untilRevision: revision }),
  };
}

/** Returns the selection for the latest state of a schedule. */
export function schedulePickOf(
  folder: string,
  schedule: string,
  { archive, catalog }: EtcdBackupStatus,
): Extract<BackupPick, { readonly kind: 'newest' }> {
  const { history, newestRevision: revision, confirmedTime } = archive ?? {};
  const timeMs = confirmedTime === undefined ? {} : { timeMs: Date.parse(confirmedTime) };
  const archived =
    history === undefined || revision === undefined ? {} : { archived: { history, revision, ...timeMs } };
  const own = catalog?.clusterUID === undefined ? {} : { clusterUid: catalog.clusterUID };
  return { kind: 'newest', folder, schedule, ...own, ...archived };
}

/** The environment variable that holds the job config. */
export const RESTORE_CONFIG_VARIABLE = 'QUORATE_RESTORE_ORDER';
/** The environment variable that holds the Pod's IP address, from which the seed member downloads the data. */
export const POD_ADDRESS_VARIABLE = 'QUORATE_POD_IP';
export const POD_UID_VARIABLE = 'QUORATE_POD_UID';
export const RESTORE_PORT = 2384;
/** The mount path of the work volume on which the data is built. */
export const WORK_PATH = '/work';

/**
 * Parses the config of a restore Job.
 * @throws Error that names the first invalid field
 */
export function parseRestoreJobConfig(json: string): RestoreJobConfig {
  return v.parse(configSchema, JSON.parse(json));
}
