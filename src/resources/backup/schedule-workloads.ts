/** Builds the CronJobs, the Deployment and the check Job of a backup schedule. */

import type { CronJob, Deployment, Job, JobSpec, Probe } from '../../adapters/kube/kubernetes-models.ts';
import type { AppliedObject } from '../applied-object-types.ts';
import { RESTORE_RESOURCES } from '../container-resources.ts';
import { backupPod, cronJob } from './backup-job.ts';
import { ARCHIVE_PORT } from './backup-job-config.ts';
import { jobSpecOf, podOf, withPodSettings } from './job-pod.ts';
import { storeVolumes, workVolume } from './job-volumes.ts';
import { backupLabels, backupMetadata, isPaused, type ResolvedBackup } from './resolved-backup-spec.ts';
import { uniqueNameEndingWith } from './run-name.ts';

/**
 * The Job is removed quickly, because that also deletes its work volume. The result is in the status of the schedule.
 */
const TEST_TTL_SECONDS = 60;

/** Returns the name of the CronJob that runs the restore tests of a schedule. */
export function drillNameOf(backup: { readonly name: string }): string {
  return uniqueNameEndingWith(backup.name, '-drill');
}

export function drillCronJob(resolved: ResolvedBackup, schedule: string): AppliedObject<CronJob> {
  const { backup, cluster } = resolved;
  const labels = { ...backupLabels(resolved), 'app.kubernetes.io/component': 'drill' };
  const pod = backupPod(resolved, 'drill');
  const spec: JobSpec = {
    ...jobSpecOf({
      ...pod,
      volumes: [...pod.volumes, workVolume(cluster)],
      defaultResources: RESTORE_RESOURCES,
      etcdImage: cluster.image,
    }),
    ttlSecondsAfterFinished: TEST_TTL_SECONDS,
  };
  return cronJob(resolved, drillNameOf(backup), schedule, { metadata: { labels }, spec });
}

/** After a failed check, the operator starts another check once Kubernetes has removed the Job. */
const CHECK_TTL_SECONDS = 60;

export function checkNameOf(backup: { readonly name: string }): string {
  return `${backup.name}-check`;
}

/** On the Job: the generation of the schedule and the UID of the cluster that the Job checks. */
export const CHECKED_ANNOTATION = 'etcd.etcd.io/checks';

/**
 * Builds the Job that lists the store when a schedule is created or changed, so that a configuration error is reported
 * before the first backup is due.
 */
export function checkJob(resolved: ResolvedBackup): AppliedObject<Job> {
  const { backup, cluster } = resolved;
  const labels = { ...backupLabels(resolved), 'app.kubernetes.io/component': 'check' };
  const annotations = {
    ...cluster.commonMetadata?.annotations,
    [CHECKED_ANNOTATION]: `${backup.generation} ${cluster.uid}`,
  };
  const pod = {
    ...backupPod(resolved, 'check'),
    volumes: storeVolumes(backup.spec, backup.spec.encryption),
  };
  return withPodSettings({
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { ...backupMetadata(resolved), name: checkNameOf(backup), labels, annotations },
    spec: { ...jobSpecOf(pod), backoffLimit: 1, ttlSecondsAfterFinished: CHECK_TTL_SECONDS },
  });
}

/** Requires three consecutive failures, so that a briefly overloaded node does not cause a restart. */
const LIVENESS: Probe = {
  httpGet: { path: '/livez', port: ARCHIVE_PORT },
  periodSeconds: 20,
  timeoutSeconds: 5,
  failureThreshold: 3,
};

/** Returns the name of the continuous backup Deployment of a schedule. */
export function archiveNameOf(backup: { readonly name: string }): string {
  return `${backup.name}-archive`;
}

/** Builds the continuous backup Deployment, which stores all changes since the last backup of a schedule. */
export function archiveDeployment(resolved: ResolvedBackup): AppliedObject<Deployment> {
  const metadata = backupMetadata(resolved);
  const name = archiveNameOf(resolved.backup);
  const labels = {
    ...backupLabels(resolved),
    'app.kubernetes.io/component': 'archive',
    'app.kubernetes.io/instance': name,
  };

  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { ...metadata, name, labels },
    spec: {
      replicas: isPaused(resolved) ? 0 : 1,
      // `Recreate` would wait for a Pod on a dead node. Two Pods are harmless, but a volume might allow only one.
      strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } },
      selector: {
        matchLabels: { 'app.kubernetes.io/component': 'archive', 'app.kubernetes.io/instance': name },
      },
      template: podOf(
        {
          ...backupPod(resolved, 'archive'),
          ports: [{ name: 'metrics', containerPort: ARCHIVE_PORT, protocol: 'TCP' }],
          livenessProbe: LIVENESS,
        },
        'Always',
      ),
    },
  };
}
