/** The parts of an EtcdRestore that the operator caches. */

import { createHash } from 'node:crypto';
import type { LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import { RESTORE_FINALIZER } from '../../api/annotations.ts';
import type { UncheckedObject } from '../../api/custom-resource-kinds.ts';
import { ETCD_CLUSTER, ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import { ETCD_RESTORE_SCHEMA } from '../../api/generated/etcd-restore-schema.ts';
import type { EtcdRestoreSpec, EtcdRestoreStatus } from '../../api/types/etcd-restore.ts';
import { RESTORE_RULES } from '../../api/validation/restore-rules.ts';
import { findViolatedRule, type RuleSubject } from '../../api/validation/rule-definition.ts';
import { pickValidFields } from '../../api/validation/validate-against-crd-schema.ts';
import { validateJobPodTemplate } from '../backup/job-pod-settings.ts';

export type CachedRestore = {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly generation: number;
  readonly createdAtMs: number;
  readonly isDeleted: boolean;
  readonly finalizers: readonly string[];
  /** Whether the operator created it for `spec.recovery`. */
  readonly isOwnedByCluster: boolean;
  /** The UID of the scheduled rehearsal that this restore is a run of. */
  readonly scheduleUid?: string | undefined;
  readonly spec: EtcdRestoreSpec;
  /** Why the spec is invalid. */
  readonly invalid: string | undefined;
  readonly status: EtcdRestoreStatus;
};

export function readRestore({ metadata, spec = {}, status }: LiveObject<UncheckedObject>): CachedRestore {
  const { fields, fault } = pickValidFields(ETCD_RESTORE_SCHEMA, 'spec', spec);
  const violated =
    fault === undefined
      ? findViolatedRule(RESTORE_RULES, { metadata, spec } as RuleSubject<EtcdRestoreSpec>)
      : undefined;
  return {
    name: metadata.name,
    namespace: metadata.namespace ?? '',
    uid: metadata.uid,
    generation: metadata.generation ?? 1,
    createdAtMs: Date.parse(metadata.creationTimestamp ?? ''),
    isDeleted: metadata.deletionTimestamp !== undefined,
    finalizers: metadata.finalizers ?? [],
    isOwnedByCluster: metadata.ownerReferences?.some(({ kind }) => kind === ETCD_CLUSTER.kind) === true,
    scheduleUid: metadata.ownerReferences?.find(({ kind }) => kind === ETCD_RESTORE.kind)?.uid,
    spec: fields as unknown as EtcdRestoreSpec,
    invalid:
      fault === undefined
        ? (violated?.message ??
          validateJobPodTemplate('podTemplate', (fields as Partial<EtcdRestoreSpec>).podTemplate))
        : `${fault.field} ${fault.message}; correct the spec`,
    status: pickValidFields(ETCD_RESTORE_SCHEMA, 'status', status).fields as EtcdRestoreStatus,
  };
}

export function isFinished({ status: { phase } }: Pick<CachedRestore, 'status'>): boolean {
  return phase === 'Completed' || phase === 'Failed';
}

export function hasFinalizer({ finalizers }: CachedRestore): boolean {
  return finalizers.includes(RESTORE_FINALIZER);
}

const DIGEST_CHARS = 12;

/**
 * Returns a digest of what a restore requests, so that a re-created object is recognized. Digests are stored, so the
 * list of fields must not change: otherwise, a new default in a later release would make an old request look new.
 */
export function specDigestOf({
  restoreType,
  backupName,
  source,
  survivor,
  pointInTime,
  clusterID,
  dryRun,
  history,
}: EtcdRestoreSpec): string {
  const parts = [
    restoreType ?? 'New',
    backupName,
    source?.path,
    survivor,
    pointInTime?.time,
    pointInTime?.revision,
    clusterID,
    dryRun === true,
    ...(history === undefined ? [] : [history]),
  ];
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, DIGEST_CHARS);
}
