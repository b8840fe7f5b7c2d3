import type { CronJobSpec } from '../../adapters/kube/kubernetes-models.ts';
import { parseCronLine } from '../../api/validation/cron-line.ts';
import { type ResourceSettings, SUPPORTED_SINCE_MINOR } from '../operator-wide-settings.ts';

type ScheduleOptions = {
  readonly schedule: string;
  readonly timeZone?: string | undefined;
  readonly suspend?: boolean | undefined;
  /**
   * Whether a missed run starts regardless of how late it is. Otherwise, the run starts within an hour or is skipped.
   */
  readonly catchesUp?: boolean;
};

const LATE_SECONDS_MAX = 3_600;

/** Builds a CronJob spec that runs `jobTemplate` on a schedule, one Job at a time. */
export function cronJobSpec(
  { schedule, timeZone, suspend, catchesUp }: ScheduleOptions,
  jobTemplate: CronJobSpec['jobTemplate'],
  { kubernetesMinor }: Pick<ResourceSettings, 'kubernetesMinor'>,
): CronJobSpec {
  const { line, timeZone: zone = timeZone } = parseCronLine(schedule);
  const hasZoneField = kubernetesMinor >= SUPPORTED_SINCE_MINOR.cronTimeZone;
  return {
    // Without a time zone, Kubernetes uses that of the controller manager. Versions without `timeZone` need a prefix.
    schedule: hasZoneField ? line : `CRON_TZ=${zone ?? 'UTC'} ${line}`,
    timeZone: hasZoneField ? (zone ?? 'Etc/UTC') : undefined,
    suspend: suspend ?? false,
    concurrencyPolicy: 'Forbid',
    startingDeadlineSeconds: catchesUp ? undefined : LATE_SECONDS_MAX,
    successfulJobsHistoryLimit: 1,
    failedJobsHistoryLimit: 1,
    jobTemplate,
  };
}
