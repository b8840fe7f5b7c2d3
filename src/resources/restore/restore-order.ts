/** What the operator tells the Job of a restore: everything but secrets, which are mounted. */

import * as v from 'valibot';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import { membersSchema, secretsSchema, storeSchema } from '../backup/backup-order.ts';

const text = v.string();
const count = v.pipe(v.number(), v.integer(), v.minValue(1));

const orderSchema = v.object({
  restore: v.object({ name: text, namespace: text, uid: text, generation: count }),
  /** Null where no backup is restored. */
  store: v.nullable(storeSchema),
  secrets: secretsSchema,
  isEncrypted: v.boolean(),
  /**
   * Which backup: one by its name below the path of the store, or the newest in a folder that is not past a point. Or the
   * data of a member that is left, which its agent serves.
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
      /** If set, the histories of other clusters are ignored. */
      clusterUid: v.exactOptional(text),
      /** What the archive last reported: it had stored `revision`, and nothing newer existed at `timeMs`. */
      archived: v.exactOptional(v.object({ history: text, revision: count, timeMs: v.exactOptional(count) })),
    }),
    v.object({ kind: v.literal('survivor'), member: text, url: text, maxLearners: count }),
  ]),
  /** Whose data is made: the only member, at first, of the cluster. */
  target: v.object({
    version: text,
    memberName: text,
    peerUrl: text,
    token: text,
    bumpsRevision: v.boolean(),
    revisionFloor: v.optional(v.number(), 0),
  }),
  isSecure: v.boolean(),
  /** The cluster whose data is replaced; null for a new one. */
  replaces: v.nullable(v.object({ cluster: text, members: membersSchema })),
});

export type RestoreOrder = v.InferOutput<typeof orderSchema>;

/** What names a backup. */
export type BackupPick = Exclude<RestoreOrder['pick'], { readonly kind: 'survivor' }>;

/** Returns the pick for the latest state of a schedule. */
export function schedulePickOf(
  folder: string,
  schedule: string,
  { archive }: EtcdBackupStatus,
): Extract<BackupPick, { readonly kind: 'newest' }> {
  const { history, newestRevision: revision, confirmedTime } = archive ?? {};
  const timeMs = confirmedTime === undefined ? {} : { timeMs: Date.parse(confirmedTime) };
  const archived =
    history === undefined || revision === undefined ? {} : { archived: { history, revision, ...timeMs } };
  return { kind: 'newest', folder, schedule, ...archived };
}

/** The variable that it is in. */
export const RESTORE_ORDER_VARIABLE = 'QUORATE_RESTORE_ORDER';
/** The one with the address of the Pod, where the seed finds the data. */
export const POD_ADDRESS_VARIABLE = 'QUORATE_POD_IP';
export const POD_UID_VARIABLE = 'QUORATE_POD_UID';
export const RESTORE_PORT = 2384;
/** Where the volume is mounted that the data is made on. */
export const WORK_PATH = '/work';

/** @throws Error that names the first field which is not as it should be */
export function parseRestoreOrder(json: string): RestoreOrder {
  return v.parse(orderSchema, JSON.parse(json));
}
