/** The config that the operator passes to the defragmentation Job. */
import * as v from 'valibot';
import { membersSchema } from '../backup/backup-job-config.ts';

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
