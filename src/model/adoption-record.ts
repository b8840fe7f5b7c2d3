/**
 * The entry in the formation ConfigMap that says which adopted volumes must not start etcd. Volumes with the same cluster
 * ID can hold different histories, so outdated volumes could otherwise form a quorum and outvote the chosen data.
 */
import * as v from 'valibot';
import { etcdIdSchema } from './etcd-id-schema.ts';
import type { EtcdId } from './member.ts';
import { parseConfigMapEntry } from './stored-format-versioning.ts';

export type AdoptionRecord = {
  /** The adopted cluster. The entry has no effect on the data of a restore or a recovery, which has another ID. */
  readonly clusterId: EtcdId;
  /** The generation at the adoption. The operator starts the rebuild only in this generation. */
  readonly generation: number;
  /** The members that have a volume, but that the newest volume no longer lists. */
  readonly formerMembers: readonly EtcdId[];
  /** The Pod from whose data the cluster is rebuilt. If set, no member starts etcd on the adopted data. */
  readonly rebuildFrom?: string;
};

/** The key of this entry in the ConfigMap. */
export const ADOPTION_KEY = 'adoption';

const adoptionSchema = v.object({
  clusterId: etcdIdSchema,
  generation: v.pipe(v.number(), v.integer(), v.minValue(1)),
  formerMembers: v.array(etcdIdSchema),
  rebuildFrom: v.exactOptional(v.string()),
});

/** Returns the entry in `text`, or a clause that says what is wrong with it. */
export function parseAdoptionRecord(text: string): AdoptionRecord | { readonly invalid: string } {
  return parseConfigMapEntry(adoptionSchema, text);
}

/** Returns the entry while the formation record names the adopted cluster, which it also does after a rollback. */
export function adoptionInEffect(
  stored:
    | {
        readonly record: { readonly phase: string; readonly clusterId?: EtcdId };
        readonly adoption?: AdoptionRecord;
      }
    | undefined,
): AdoptionRecord | undefined {
  const { record, adoption } = stored ?? {};
  return record?.phase === 'Formed' && record.clusterId === adoption?.clusterId ? adoption : undefined;
}
