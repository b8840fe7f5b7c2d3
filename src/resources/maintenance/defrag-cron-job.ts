import type { CronJob, CronJobSpec } from '../../adapters/kube/kubernetes-models.ts';
import type { AppliedObject } from '../applied-object-types.ts';
import { membersOf } from '../backup/backup-job.ts';
import { cronJobSpec } from '../backup/cron-job-spec.ts';
import { jobSpecOf } from '../backup/job-pod.ts';
import { API_VOLUME, tlsVolumes } from '../backup/job-volumes.ts';
import { uniqueNameEndingWith } from '../backup/run-name.ts';
import { BACKUP_RESOURCES } from '../container-resources.ts';
import { jobPodLabelsOf } from '../labels.ts';
import { objectMetadata, withCommonMetadata } from '../object-metadata.ts';
import type { ResolvedSpec } from '../resolved-spec.ts';
import { PLAIN } from '../tls-mode.ts';
import {
  DEFRAG_CONFIG_VARIABLE,
  type DefragJobConfig,
  freeRatioAtStart,
  freeRatioOf,
} from './defrag-settings.ts';

/**
 * Builds the CronJob that defragments the members of a cluster on a schedule, even while the operator is not running.
 * `lineOf` turns the schedule of the spec into that of the CronJob.
 */
export function defragCronJob(
  resolved: ResolvedSpec,
  lineOf = (line: string): string => line,
): AppliedObject<CronJob> {
  const { names, namespace = '', spec, settings, tls = PLAIN } = resolved;
  const { schedule = '@yearly' } = spec.maintenance?.defrag ?? {};
  const config: DefragJobConfig = {
    cluster: names.cluster,
    namespace,
    members: membersOf({ name: names.cluster, tls }, settings),
    freeRatio: freeRatioOf(resolved),
    restarts: freeRatioAtStart(resolved) !== undefined,
  };

  const metadata = objectMetadata(resolved, uniqueNameEndingWith(names.cluster, '-defrag'), 'defrag');
  const { 'app.kubernetes.io/version': _version, ...labels } = metadata.labels ?? {};
  const template: CronJobSpec['jobTemplate'] = {
    metadata: withCommonMetadata({ labels }, spec.commonMetadata),
    spec: jobSpecOf({
      task: 'defrag',
      labels: jobPodLabelsOf(names.cluster, metadata.name, 'defrag'),
      serviceAccount: names.agent,
      environment: [{ name: DEFRAG_CONFIG_VARIABLE, value: JSON.stringify(config) }],
      volumes: [API_VOLUME, ...tlsVolumes(names.cluster, tls)],
      defaultResources: BACKUP_RESOURCES,
      configuredResources: { own: undefined, etcd: spec.resources },
      commonMetadata: spec.commonMetadata,
      podTemplate: spec.podTemplate,
      templates: [spec.jobPodTemplate],
      settings,
    }),
  };

  return {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata,
    // A hibernated cluster has no running members to defragment.
    spec: cronJobSpec({ schedule: lineOf(schedule), suspend: spec.size === 0 }, template, settings),
  };
}
