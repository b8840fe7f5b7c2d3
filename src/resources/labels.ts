/**
 * There are two sets of labels. Selector labels never change. Objects have additional labels, such as the version.
 * Selectors and PVC templates are immutable, so they may use only the selector labels.
 */

import type { KubeObject } from '../adapters/kube/kubernetes-models.ts';
import type { Labels } from '../api/types/kubernetes.ts';
import { type EtcdVersion, formatEtcdVersion } from '../model/etcd-version.ts';

/** The value of `app.kubernetes.io/managed-by` on every object that the operator creates. */
export const MANAGED_BY = 'quorate';

/** Set on every object of a cluster. Its value is the name of the cluster. */
export const CLUSTER_LABEL = 'etcd.etcd.io/cluster';

/** The role of an object in the cluster. */
export type Component = 'database' | 'peer' | 'client' | 'defrag' | 'volume-check';

/**
 * Returns the labels that select the member Pods. They never change, and must not match other Pods, such as backup
 * Pods.
 */
export function selectorLabelsOf(cluster: string): Labels {
  return {
    'app.kubernetes.io/name': 'etcd',
    'app.kubernetes.io/instance': cluster,
    'app.kubernetes.io/component': 'database',
    [CLUSTER_LABEL]: cluster,
  };
}

/** Returns the selector labels as a label selector string, for the scale subresource. */
export function selectorTextOf(cluster: string): string {
  return Object.entries(selectorLabelsOf(cluster))
    .map(([name, value]) => `${name}=${value}`)
    .join(',');
}

/** Set on Job Pods instead of `CLUSTER_LABEL`. Its value is the name of the cluster. */
export const TARGET_CLUSTER_LABEL = 'etcd.etcd.io/target-cluster';

/** Returns the labels of a Job Pod. Except for `managed-by`, their values differ from those of member Pods. */
export function jobPodLabelsOf(cluster: string, instance: string, task: string): Labels {
  return {
    'app.kubernetes.io/name': `etcd-${task}`,
    'app.kubernetes.io/instance': instance,
    'app.kubernetes.io/component': task,
    'app.kubernetes.io/managed-by': MANAGED_BY,
    [TARGET_CLUSTER_LABEL]: cluster,
  };
}

/** Returns the labels of the restore Job for this cluster. In earlier releases, the Job's Pod also had these labels. */
export function restoreLabelsOf(cluster: string): Labels {
  return { ...selectorLabelsOf(cluster), 'app.kubernetes.io/component': 'restore' };
}

/** Returns all labels of an object. Use them only in mutable fields. */
export function labelsOf(
  cluster: { readonly name: string; readonly version: EtcdVersion; readonly isManaged: boolean },
  component: Component,
): Labels {
  return {
    ...selectorLabelsOf(cluster.name),
    'app.kubernetes.io/component': component,
    ...(cluster.isManaged ? { 'app.kubernetes.io/managed-by': MANAGED_BY } : {}),
    'app.kubernetes.io/version': formatEtcdVersion(cluster.version),
  };
}

/** Returns whether a quorate operator created the object for the cluster with this name. */
export function isManagedForCluster({ metadata: { labels = {} } }: KubeObject, cluster: string): boolean {
  return labels[CLUSTER_LABEL] === cluster && labels['app.kubernetes.io/managed-by'] === MANAGED_BY;
}
