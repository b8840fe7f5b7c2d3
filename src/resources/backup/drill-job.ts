import { RESTORE_RESOURCES } from '../container-resources.ts';
import type { ResolvedBackup } from './backup-blueprint.ts';
import { backupLabels } from './backup-blueprint.ts';
import type { CronJob } from './backup-job.ts';
import { backupPod, cronJob } from './backup-job.ts';
import { jobSpecOf } from './job-pod.ts';
import { workVolume } from './job-volumes.ts';
import { uniqueNameEndingWith } from './run-name.ts';

/** The work volume is deleted with the Pod. The result of a restore test is in the status of its schedule. */
const KEPT_SECONDS = 60;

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
      needs: RESTORE_RESOURCES,
      etcdImage: cluster.image,
    }),
    ttlSecondsAfterFinished: KEPT_SECONDS,
  };
  return cronJob(resolved, drillNameOf(backup), schedule, { metadata: { labels }, spec });
}
