/** The parts of an EtcdBackup that the operator caches. */

import type { LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import { IGNORE_PREDECESSOR_ANNOTATION } from '../../api/annotations.ts';
import type { UncheckedObject } from '../../api/custom-resource-kinds.ts';
import { ETCD_BACKUP_SCHEMA } from '../../api/generated/etcd-backup-schema.ts';
import type { EtcdBackupSpec, EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import { BACKUP_RULES } from '../../api/validation/backup-rules.ts';
import { findViolatedRule, type RuleSubject } from '../../api/validation/rule-definition.ts';
import { pickValidFields } from '../../api/validation/validate-against-crd-schema.ts';
import { valueAt } from '../../api/validation/value-at-field-path.ts';
import { JOB_ANNOTATION, SAFETY_BACKUP_ANNOTATION, SCHEDULE_LABEL } from '../backup/backup-job-config.ts';
import { validateJobPodTemplate } from '../backup/job-pod-settings.ts';
import { jobNameOf } from '../backup/resolved-backup-spec.ts';

export type CachedBackup = {
  readonly generation: number;
  readonly spec: EtcdBackupSpec;
  /** Why the spec is invalid. */
  readonly invalid: string | undefined;
  readonly status: EtcdBackupStatus;
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly resourceVersion: string;
  /** The same as `spec.clusterName`. */
  readonly cluster: string;
  /** True even if `spec.schedule` is invalid. */
  readonly isSchedule: boolean;
  readonly ignoredPredecessor: string | undefined;
  readonly createdAtMs: number;
  readonly isDeleted: boolean;
  /** The name of the schedule that created this backup. */
  readonly schedule: string | undefined;
  /** The name of the Job that takes the backup. */
  readonly jobName: string;
  readonly isCarriedOut: boolean;
  /** The operation before which the operator created this backup. */
  readonly precedes?: string;
};

export function readBackup({ metadata, spec = {}, status }: LiveObject<UncheckedObject>): CachedBackup {
  const { fields, fault } = pickValidFields(ETCD_BACKUP_SCHEMA, 'spec', spec);
  const violated =
    fault === undefined
      ? findViolatedRule(
          BACKUP_RULES.filter(({ onCreateOnly }) => onCreateOnly !== true),
          { metadata, spec } as RuleSubject<EtcdBackupSpec>,
        )
      : undefined;
  const precedes = metadata.annotations?.[SAFETY_BACKUP_ANNOTATION];
  const job = metadata.annotations?.[JOB_ANNOTATION];

  return {
    name: metadata.name,
    namespace: metadata.namespace ?? '',
    uid: metadata.uid,
    resourceVersion: metadata.resourceVersion,
    cluster: String(fields['clusterName']),
    isSchedule: valueAt(spec, 'schedule') !== undefined,
    ignoredPredecessor: metadata.annotations?.[IGNORE_PREDECESSOR_ANNOTATION],
    generation: metadata.generation ?? 1,
    createdAtMs: Date.parse(metadata.creationTimestamp ?? ''),
    isDeleted: metadata.deletionTimestamp !== undefined,
    schedule: metadata.labels?.[SCHEDULE_LABEL],
    jobName: job ?? jobNameOf({ backup: metadata }),
    isCarriedOut: job !== undefined,
    ...(precedes === undefined ? {} : { precedes }),
    spec: fields as unknown as EtcdBackupSpec,
    invalid:
      fault === undefined
        ? (violated?.message ??
          validateJobPodTemplate('podTemplate', (fields as Partial<EtcdBackupSpec>).podTemplate))
        : `${fault.field} ${fault.message}; correct the spec`,
    status: pickValidFields(ETCD_BACKUP_SCHEMA, 'status', status).fields as EtcdBackupStatus,
  };
}
