/**
 * Creates the formation record once; from then on only agents write it. It says `Unformed` only if nothing was ever
 * formed: not if status has a cluster ID, nor if there are volumes that are older than the cluster.
 */
import type { FormationRecord } from '../../../model/formation-record.ts';
import { etcdIdOfHex } from '../../../model/member.ts';
import { formationConfigMap } from '../../../resources/config-map.ts';
import { CONFIG_MAP } from '../../../resources/kinds.ts';
import { isOfAnother, isOurs, ownerUidOf } from '../../objects/is-ours.ts';
import { maxLearnersFor } from './claim-cluster.ts';
import { nameTaken } from './name-taken.ts';
import { findOldVolumes } from './old-volumes.ts';
import type { ReconcileContext, ReconcileStep } from './reconcile-step.ts';
import { blockedBy, CONTINUE, failed, type StepEnd } from './step.ts';

/** A record disappears when a human deletes it, or restores an older backup; both take a while to mend. */
const RECORD_LOST_MS = 60_000;
/** The garbage collector takes seconds, and each object that it removes brings a reconcile. */
const RECORD_OF_ANOTHER_MS = 10_000;

export const ensureRecord: ReconcileStep = {
  name: 'formation-record',
  run: async (context, signal) => {
    const { observed, records, resolved } = context;
    if (observed.record.kind !== 'absent') {
      return CONTINUE;
    }
    const old = await findOldVolumes(context, signal);
    if ('kind' in old) {
      return old;
    }
    const record = recordToCreate(context, old.names);
    if (record === undefined) {
      const why =
        'the formation record is missing and no cluster ID is known. The cluster may have been formed, so nothing starts until a human writes the record again';
      return { kind: 'wait', why, afterMs: RECORD_LOST_MS };
    }
    const object = formationConfigMap(resolved, record);
    const outcome = await records.create(CONFIG_MAP, { ...object }, signal);
    const isThere = outcome.kind === 'conflict' && outcome.reason === 'AlreadyExists';
    if (isThere) {
      return whoseRecord(context, object.metadata.name, signal);
    }
    return outcome.kind === 'done' ? CONTINUE : failed('the formation record', outcome);
  },
};

/**
 * Why the record exists although the views do not show it: they are late, a deleted cluster of the same name left it,
 * or the ConfigMap belongs to somebody else.
 */
async function whoseRecord(
  { observed, reader }: ReconcileContext,
  name: string,
  signal: AbortSignal,
): Promise<StepEnd> {
  const found = await reader.read(CONFIG_MAP, { namespace: observed.namespace, name }, signal);
  if (found.kind !== 'done') {
    return failed('the formation record', found);
  }
  if (!isOurs(found.value, observed.name)) {
    return blockedBy(nameTaken(`ConfigMap ${name}`));
  }
  return isOfAnother(ownerUidOf(found.value), observed.uid)
    ? {
        kind: 'wait',
        why: `ConfigMap ${name} belongs to a deleted cluster of the same name and is not removed yet`,
        afterMs: RECORD_OF_ANOTHER_MS,
      }
    : CONTINUE;
}

/** Undefined if it is unknown whether the cluster was formed. */
function recordToCreate(
  { observed, resolved }: Pick<ReconcileContext, 'observed' | 'resolved'>,
  oldVolumes: readonly string[],
): FormationRecord | undefined {
  const { cluster, statefulSet } = observed;
  const base = {
    clusterUid: observed.uid,
    generation: cluster.status?.generation ?? 1,
    maxLearners: maxLearnersFor(cluster.metadata.annotations, resolved.version),
  };
  const clusterId = etcdIdOfHex(cluster.status?.clusterID ?? '');
  if (clusterId !== undefined) {
    return { ...base, phase: 'Formed', clusterId };
  }
  if (oldVolumes.length > 0) {
    const message = `Volumes are older than this cluster and may hold the data of another one: ${oldVolumes.join(', ')}.`;
    return { ...base, phase: 'Blocked', reason: 'ForeignData', message };
  }
  return statefulSet === undefined ? { ...base, phase: 'Unformed' } : undefined;
}
