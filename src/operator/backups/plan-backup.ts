/** What is to be done about one EtcdBackup that is made once. Pure. */
import type { EtcdBackupSpec, EtcdBackupStatus } from '../../api/etcd-backup.ts';
import type { Condition } from '../../api/kubernetes.ts';
import { timeSpanMs } from '../../api/time-span.ts';
import { transitionTime } from '../../api/transition-time.ts';
import type { BackupBlueprint } from '../../resources/backup/backup-blueprint.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import { failedAttemptOf } from './failed-attempt.ts';
import type { ObservedJob } from './observe-job.ts';

export type ObservedBackup = {
  /** Wall clock, in milliseconds since 1970. */
  readonly nowMs: number;
  readonly generation: number;
  readonly spec: EtcdBackupSpec;
  /** Why the spec cannot be carried out, as a sentence. */
  readonly invalid: string | undefined;
  readonly status: EtcdBackupStatus;
  /** Of a backup that is done once. */
  readonly job: ObservedJob | undefined;
  /** Whether a schedule has made this object, whose Job carries it out already. */
  readonly isCarriedOut: boolean;
  /** Undefined: there is none that could be backed up, for now. */
  readonly cluster: BackupBlueprint['cluster'] | undefined;
};

export type BackupPlan =
  /** `againAtMs`: when the clock alone will change that. */
  | { readonly kind: 'nothing'; readonly againAtMs?: number }
  | { readonly kind: 'report'; readonly status: EtcdBackupStatus }
  | { readonly kind: 'start'; readonly cluster: BackupBlueprint['cluster'] }
  | { readonly kind: 'schedule'; readonly cluster: BackupBlueprint['cluster']; readonly schedule: string }
  | { readonly kind: 'delete' };

export function planBackup(observed: ObservedBackup): BackupPlan {
  const { spec, status, job, cluster, nowMs } = observed;
  if (spec.schedule !== undefined && observed.invalid === undefined) {
    return cluster === undefined
      ? clusterMissing(observed)
      : { kind: 'schedule', cluster, schedule: spec.schedule };
  }
  if (status.phase === 'Completed' || status.phase === 'Failed') {
    return planEnd(spec, status, nowMs);
  }
  if (observed.invalid !== undefined) {
    return tell(observed, 'Failed', 'SpecInvalid', `${observed.invalid}.`);
  }
  if (job?.failure !== undefined) {
    const last = failedAttemptOf(status);
    const why = last === undefined ? '' : ` ${last.message}`;
    const reason = last?.reason ?? 'JobFailed';
    return tell(
      observed,
      'Failed',
      reason,
      `No backup was made, and nobody tries again: ${job.failure}.${why}`,
    );
  }
  if (job !== undefined || observed.isCarriedOut) {
    return { kind: 'nothing' };
  }
  return cluster === undefined ? clusterMissing(observed) : { kind: 'start', cluster };
}

function clusterMissing(observed: ObservedBackup): BackupPlan {
  const { clusterName } = observed.spec;
  return tell(
    observed,
    'Pending',
    'ClusterMissing',
    `There is no EtcdCluster ${clusterName} in this namespace that was formed; the backup begins once there is.`,
  );
}

/** The object goes after its time; what is stored stays. */
function planEnd({ ttl }: EtcdBackupSpec, { completionTime }: EtcdBackupStatus, nowMs: number): BackupPlan {
  const lastsMs = ttl === undefined ? undefined : timeSpanMs(ttl);
  if (lastsMs === undefined || completionTime === undefined) {
    return { kind: 'nothing' };
  }
  const againAtMs = Date.parse(completionTime) + lastsMs;
  return nowMs >= againAtMs ? { kind: 'delete' } : { kind: 'nothing', againAtMs };
}

/** Nothing, where it is said already. */
function tell(
  { generation, status, nowMs }: ObservedBackup,
  phase: NonNullable<EtcdBackupStatus['phase']>,
  reason: string,
  message: string,
): BackupPlan {
  const said = status.conditions?.find(({ type }) => type === 'Ready');
  if (status.phase === phase && said?.reason === reason && said.message === message) {
    return { kind: 'nothing' };
  }
  const ready = { type: 'Ready', status: 'False' } as const;
  const condition: Condition = {
    ...ready,
    reason,
    message,
    observedGeneration: generation,
    lastTransitionTime: transitionTime(status.conditions, ready, timestampOf(nowMs)),
  };
  return { kind: 'report', status: { phase, conditions: [condition], observedGeneration: generation } };
}
