/** Applies user settings to a Job Pod: first the settings inherited from the members, then the Job templates. */

import { isDeepStrictEqual } from 'node:util';
import type { PodSpec } from '../../adapters/kube/kubernetes-models.ts';
import type { JobPodTemplate } from '../../api/types/job-pod-template.ts';
import type { PassThrough } from '../../api/types/kubernetes.ts';
import type { PodTemplateSpec } from '../../api/types/pod-template-spec.ts';
import { CLUSTER_LABEL, jobPodLabelsOf } from '../labels.ts';
import { POD_MERGE_KEYS } from '../pod-merge-keys.ts';
import { findPatchFault, strategicMerge } from '../strategic-merge.ts';

const JOB_TASKS = ['backup', 'restore', 'archive', 'check', 'drill', 'defrag'] as const;

export type JobTask = (typeof JOB_TASKS)[number] | 'volume-check' | 'check-source' | 'etcdctl' | 'usage';

/** In a template, this container name matches the main container of every task. */
const MAIN_CONTAINER = 'job';

/** The fields of the member Pod spec that control where Pods run and as which user. */
const INHERITED_FIELDS: readonly string[] = [
  'nodeSelector',
  'tolerations',
  'priorityClassName',
  'imagePullSecrets',
  'securityContext',
  'runtimeClassName',
  'schedulerName',
  'dnsPolicy',
  'dnsConfig',
  'hostAliases',
] satisfies (keyof PodSpec)[];

/** Only service mesh settings are inherited. Other labels would make Job Pods match the selectors of members. */
const MESH_KEY =
  /^([a-z0-9.-]+\.)?(istio\.io|linkerd\.io|kuma\.io|consul\.hashicorp\.com|openservicemesh\.io)\//;

/** Returns the settings that Job Pods inherit from the members, as two templates. The second takes precedence. */
export function inheritedTemplates(members: PodTemplateSpec = {}): readonly JobPodTemplate[] {
  const meshEntries = (entries: Readonly<Record<string, string>> = {}) =>
    Object.fromEntries(Object.entries(entries).filter(([key]) => MESH_KEY.test(key)));
  const placementOf = (fields: object): PassThrough => {
    const nodeAffinity = (fields as Partial<PodSpec>).affinity?.nodeAffinity;
    return {
      ...Object.fromEntries(Object.entries(fields).filter(([name]) => INHERITED_FIELDS.includes(name))),
      ...(nodeAffinity === undefined ? {} : ({ affinity: { nodeAffinity } } satisfies Partial<PodSpec>)),
    };
  };
  const metadata = {
    labels: meshEntries(members.metadata?.labels),
    annotations: meshEntries(members.metadata?.annotations),
  };
  return [{ metadata, spec: placementOf(members) }, { spec: placementOf(members.spec ?? {}) }];
}

/**
 * Applies a template to a Pod spec. The named fields of the template replace inherited values, and its `spec` is
 * merged.
 */
export function withTemplate(spec: PodSpec, template: JobPodTemplate, task: JobTask): PodSpec {
  const { metadata: _metadata, spec: patch = {}, ...fields } = template;
  return strategicMerge({ ...spec, ...fields }, patchFor(task, patch), POD_MERGE_KEYS) as PodSpec;
}

function patchFor(task: JobTask, patch: PassThrough): PassThrough {
  const { containers } = patch;
  if (!Array.isArray(containers)) {
    return patch;
  }
  const own = (containers as readonly PassThrough[])
    .filter(({ name }) => name === task || !JOB_TASKS.some((other) => other === name))
    .map((container) => (container['name'] === MAIN_CONTAINER ? { ...container, name: task } : container));
  return { ...patch, containers: own };
}

/** Returns why a template is invalid, as a sentence that starts with `field`, or undefined if the template is valid. */
export function validateJobPodTemplate(
  field: string,
  template: JobPodTemplate | undefined,
): string | undefined {
  const { spec: patch = {}, metadata } = template ?? {};
  const fault = findPatchFault(patch, POD_MERGE_KEYS);
  if (fault !== undefined) {
    return `${field}.spec cannot be merged: ${fault.slice(0, 500)}`;
  }
  const label = Object.keys(metadata?.labels ?? {}).find(
    (key) => key in jobPodLabelsOf('', '', 'backup') || key === CLUSTER_LABEL,
  );
  if (label !== undefined) {
    return `${field}.metadata.labels cannot set ${label}, which the operator uses to find Pods: remove it`;
  }
  const changed = JOB_TASKS.flatMap((task) => protectedChanges(task, patch))[0];
  return changed && `${field}.spec cannot change ${changed}: remove that setting`;
}

function protectedChanges(task: JobTask, patch: PassThrough): readonly string[] {
  const main = { name: task, command: ['node'] };
  const own: PodSpec = {
    restartPolicy: 'Never',
    serviceAccountName: 'own',
    shareProcessNamespace: true,
    containers: [main],
  };
  const merged = withTemplate(own, { spec: patch }, task);
  // A patch can delete the list.
  const containers: PodSpec['containers'] = Array.isArray(merged.containers) ? merged.containers : [];
  const container = containers.find(({ name }) => name === task);
  const isMainIntact = isDeepStrictEqual(container?.command, main.command) && container?.args === undefined;
  return [
    ...('restartPolicy' in patch ? ['restartPolicy'] : []),
    ...(merged.serviceAccountName === own.serviceAccountName
      ? []
      : ['serviceAccountName, which is set by spec.serviceAccountName of the EtcdBackup or EtcdRestore']),
    ...(merged.shareProcessNamespace === true
      ? []
      : ['shareProcessNamespace, which restores need to run etcdutl']),
    ...(isMainIntact ? [] : ['the command of the main container, or delete that container']),
  ];
}
