import { parseCronLine } from '../../api/validation/cron-line.ts';
import { type ResourceSettings, SUPPORTED_SINCE_MINOR } from '../operator-wide-settings.ts';
import type { JobSpec } from './job-pod.ts';

export type CronJobSpec = {
  readonly schedule: string;
  readonly timeZone?: string;
  readonly suspend: boolean;
  readonly concurrencyPolicy: 'Forbid';
  readonly startingDeadlineSeconds?: number;
  readonly successfulJobsHistoryLimit: number;
  readonly failedJobsHistoryLimit: number;
  readonly jobTemplate: {
    readonly metadata: { readonly labels: Readonly<Record<string, string>> };
    readonly spec: JobSpec;
  };
};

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
  return {
    // Without a time zone, Kubernetes uses that of the controller manager. Versions without `timeZone` need a prefix.
    ...(kubernetesMinor >= SUPPORTED_SINCE_MINOR.cronTimeZone
      ? { schedule: line, timeZone: zone ?? 'Etc/UTC' }
      : { schedule: `CRON_TZ=${zone ?? 'UTC'} ${line}` }),
    suspend: suspend ?? false,
    concurrencyPolicy: 'Forbid',
    ...(catchesUp === true ? {} : { startingDeadlineSeconds: LATE_SECONDS_MAX }),
    successfulJobsHistoryLimit: 1,
    failedJobsHistoryLimit: 1,
    jobTemplate,
  };
}
