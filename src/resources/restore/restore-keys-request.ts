/** What a Job that restores keys gets in addition to the config of a restore Job. */

import * as v from 'valibot';
import { selectionSchema } from '../../model/restore-progress-record.ts';

/**
 * The task and the variable are separate from those of a full restore. An image that does not know them fails instead of
 * ignoring the prefix.
 */
export const RESTORE_KEYS_TASK = 'restore-keys';
export const RESTORE_KEYS_VARIABLE = 'QUORATE_RESTORE_KEYS';

/** On the Job of a release of the etcd chart, which has no EtcdRestore: the fields of the status that the Job writes. */
export const KEYS_STATUS_ANNOTATION = 'etcd.etcd.io/restore-keys';

const text = v.string();
const count = v.pipe(v.number(), v.integer(), v.minValue(1));

const requestSchema = v.object({
  prefix: v.pipe(text, v.nonEmpty()),
  overwrite: v.exactOptional(v.boolean()),
  delete: v.exactOptional(v.boolean()),
  unchangedSince: v.exactOptional(count),
  dryRun: v.boolean(),
  /** The only cluster that may be changed. */
  clusterId: v.optional(text),
  /** Selects the backup for a release of the etcd chart. */
  source: v.exactOptional(
    v.object({
      path: text,
      time: text,
      history: text,
      revision: v.optional(count),
      pinned: v.optional(selectionSchema),
    }),
  ),
});

export type RestoreKeysRequest = v.InferOutput<typeof requestSchema>;

/** @throws Error that names the first invalid field */
export function parseRestoreKeysRequest(json: string | undefined): RestoreKeysRequest {
  return v.parse(requestSchema, JSON.parse(json ?? ''));
}
