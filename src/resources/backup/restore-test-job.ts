import { RESTORE_RESOURCES } from '../container-resources.ts';
import type { CronJob } from './backup-job.ts';
import { backupPod, cronJob } from './backup-job.ts';
import { jobSpecOf } from './job-pod.ts';
import { workVolume } from './job-volumes.ts';
import type { ResolvedBackup } from './resolved-backup-spec.ts';
import { backupLabels } from './resolved-backup-spec.ts';
import { uniqueNameEndingWith } from './run-name.ts';

/**
 * The Job is removed quickly, because that also deletes its work volume. The result is in the status of the schedule.
 */
const TTL_SECONDS = 60;

/** Returns the name of the CronJob that runs the restore tests of a schedule. */
export function drillNameOf(backup: { readonly name: string }): string {
  return uniqueNameEndingWith(backup.name, '-drill');
}

export function drillCronJob(resolved: ResolvedBackup, schedule: string): CronJob {
  const { backup, cluster } = resolved;
  const labels = { ...backupLabels(resolved), 'app.kubernetes.io/component': 'drill' };
  const pod = backupPod(resolved, 'drill');
  const spec = {
    ...jobSpecOf({
      ...pod,
      volumes: [...pod.volumes, workVolume(cluster)],
      defaultResources: RESTORE_RESOURCES,
      etcdImage: cluster.image,
    }),
    ttlSecondsAfterFinished: TTL_SECONDS,
  };
  return cronJob(resolved, drillNameOf(backup), schedule, { metadata: { labels }, spec });
}
