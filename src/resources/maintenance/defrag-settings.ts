/** The defragmentation settings of a cluster, and the config that the operator passes to its Job. */

import * as v from 'valibot';
import { membersSchema } from '../backup/backup-job-config.ts';
import type { ResolvedSpec } from '../resolved-spec.ts';

/** The schema default of `maintenance.defrag.freeRatio`. */
export const FREE_RATIO_DEFAULT = 0.3;

export function isDefragScheduled({ spec, ownerUid }: Pick<ResolvedSpec, 'spec' | 'ownerUid'>): boolean {
  return ownerUid !== undefined && spec.maintenance?.defrag?.schedule !== undefined;
}

/** Returns the fraction of a database that must be unused before it is defragmented. */
export function freeRatioOf({ spec }: Pick<ResolvedSpec, 'spec'>): number {
  return spec.maintenance?.defrag?.freeRatio ?? FREE_RATIO_DEFAULT;
}

/**
 * Returns the free ratio for defragmentation at member startup, or undefined if that is disabled. It is disabled for
 * Ephemeral storage, because replacing the Pod would delete the emptyDir.
 */
export function freeRatioAtStart(resolved: Pick<ResolvedSpec, 'spec' | 'ownerUid'>): number | undefined {
  const isPersistent = resolved.spec.storage?.medium !== 'Ephemeral';
  return isDefragScheduled(resolved) && isPersistent ? freeRatioOf(resolved) : undefined;
}

const configSchema = v.object({
  cluster: v.string(),
  namespace: v.string(),
  members: membersSchema,
  /** Absent for the default port. */
  metricsPort: v.exactOptional(v.number()),
  /** The fraction of a database that must be unused before it is defragmented. */
  freeRatio: v.pipe(v.number(), v.minValue(0), v.maxValue(1)),
  /** Whether to defragment a large database by replacing the member's Pod, so that clients move to other members. */
  restarts: v.optional(v.boolean(), false),
});

export type DefragJobConfig = v.InferOutput<typeof configSchema>;

/** The environment variable that holds the job config. */
export const DEFRAG_CONFIG_VARIABLE = 'QUORATE_DEFRAG_ORDER';

/**
 * Parses the config of a defragmentation Job.
 * @throws Error that names the first invalid field
 */
export function parseDefragJobConfig(json: string): DefragJobConfig {
  return v.parse(configSchema, JSON.parse(json));
}
