/** A temporary PVC, and a Job that writes to it. They show that a member could use a volume with the spec's settings. */

import type {
  Job,
  LiveObject,
  PersistentVolumeClaim,
  PodVolume,
} from '../adapters/kube/kubernetes-models.ts';
import { jobSpecOf } from './backup/job-pod.ts';
import { uniqueNameEndingWith } from './backup/run-name.ts';
import { claimTemplateOf } from './claim-template.ts';
import { VOLUME_PATH } from './container-paths.ts';
import { PIPE_RESOURCES } from './container-resources.ts';
import { jobPodLabelsOf } from './labels.ts';
import { objectMetadata } from './object-metadata.ts';
import { DATA_VOLUME } from './object-names.ts';
import type { ObservedVolumeCheck } from './read/observed-cluster.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

const TASK = 'volume-check';

/** On the PVC, the state of the cluster that the check is valid for. On the Job, the UID of the PVC. */
export const CHECK_SUBJECT_ANNOTATION = 'etcd.etcd.io/volume-check-for';
/** Set on the PVC after the Job has completed. */
export const CHECK_PASSED_ANNOTATION = 'etcd.etcd.io/volume-check-passed';

/** Slow provisioners take a few minutes. */
const SECONDS_MAX = 600;
/** The time for which the log of a failed Job can be read. The operator then starts another Job. */
const RETAINED_SECONDS = 300;

/** Returns the name of both the PVC and the Job. */
export function volumeCheckNameOf(cluster: string): string {
  return uniqueNameEndingWith(cluster, `-${TASK}`);
}

export function volumeCheckClaim(resolved: ResolvedSpec, subject: string): PersistentVolumeClaim {
  const template = claimTemplateOf(resolved);
  // Provisioners and admission policies can depend on the labels and annotations of the template.
  const annotations = { ...template?.metadata.annotations, [CHECK_SUBJECT_ANNOTATION]: subject };
  const metadata = objectMetadata(resolved, volumeCheckNameOf(resolved.names.cluster), TASK, annotations);
  return {
    ...template,
    metadata: { ...metadata, labels: { ...template?.metadata.labels, ...metadata.labels } },
  };
}

/** Builds the Job. Its Pod is placed like a member and runs as the same user, regardless of `jobPodTemplate`. */
export function volumeCheckJob(resolved: ResolvedSpec, claimUid: string): Job {
  const { names, spec, settings } = resolved;
  const name = volumeCheckNameOf(names.cluster);
  const volume: PodVolume = { name: DATA_VOLUME, persistentVolumeClaim: { claimName: name } };
  const job = jobSpecOf({
    task: TASK,
    command: ['/bin/sh', '-c', `echo ok > ${VOLUME_PATH}/${TASK}`],
    labels: jobPodLabelsOf(names.cluster, name, TASK),
    serviceAccount: names.agent,
    environment: [],
    volumes: [{ volume, mountPath: VOLUME_PATH, isWritable: true }],
    defaultResources: PIPE_RESOURCES,
    configuredResources: { own: spec.agent?.resources, etcd: spec.resources },
    commonMetadata: spec.commonMetadata,
    podTemplate: spec.podTemplate,
    templates: [{ metadata: spec.jobPodTemplate?.metadata ?? {} }],
    settings,
  });
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: objectMetadata(resolved, name, TASK, { [CHECK_SUBJECT_ANNOTATION]: claimUid }),
    spec: {
      ...job,
      backoffLimit: 1,
      activeDeadlineSeconds: SECONDS_MAX,
      ttlSecondsAfterFinished: RETAINED_SECONDS,
    },
  };
}

/** Reads the PVC of a check. Returns undefined for any other PVC. */
export function readVolumeCheck(
  cluster: string,
  claim: LiveObject<PersistentVolumeClaim>,
): ObservedVolumeCheck | undefined {
  const { name, uid, annotations = {}, creationTimestamp = '', deletionTimestamp } = claim.metadata;
  const subject = annotations[CHECK_SUBJECT_ANNOTATION];
  if (subject === undefined || name !== volumeCheckNameOf(cluster)) {
    return undefined;
  }
  const { storageClassName, volumeName } = claim.spec ?? {};
  return {
    name,
    uid,
    subject,
    storageClassName,
    createdAtMs: Date.parse(creationTimestamp),
    deleting: deletionTimestamp !== undefined,
    hasVolume: Boolean(volumeName),
    hasPassed: annotations[CHECK_PASSED_ANNOTATION] === 'true',
  };
}
