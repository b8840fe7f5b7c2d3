/**
 * Two sets of labels: the ones by which Pods are selected never change, and objects carry more, such as the version.
 * Selectors and claim templates are immutable, so they may only use the first set.
 */
import type { Labels } from '../api/types/kubernetes.ts';
import { type EtcdVersion, formatEtcdVersion } from '../model/etcd-version.ts';

/** `app.kubernetes.io/managed-by` of everything the operator makes. */
export const MANAGED_BY = 'quorate';

/** On every object of a cluster; its value is the cluster's name. */
export const CLUSTER_LABEL = 'etcd.etcd.io/cluster';

/** The role of an object in the cluster. */
export type Component = 'database' | 'peer' | 'client' | 'defrag';

/** Labels that every member's Pod has and no other Pod may have, such as that of a backup. They never change. */
export function selectorLabelsOf(cluster: string): Labels {
  return {
    'app.kubernetes.io/name': 'etcd',
    'app.kubernetes.io/instance': cluster,
    'app.kubernetes.io/component': 'database',
    [CLUSTER_LABEL]: cluster,
  };
}

/** The same as the text of a label selector, as the scale subresource wants it. */
export function selectorTextOf(cluster: string): string {
  return Object.entries(selectorLabelsOf(cluster))
    .map(([name, value]) => `${name}=${value}`)
    .join(',');
}

/** On the Pods of Jobs, instead of `CLUSTER_LABEL`. Its value is the name of the cluster. */
export const TARGET_CLUSTER_LABEL = 'etcd.etcd.io/target-cluster';

/** Returns the labels of a Job's Pod. None of them has the value that members have, except `managed-by`. */
export function jobPodLabelsOf(cluster: string, instance: string, task: string): Labels {
  return {
    'app.kubernetes.io/name': `etcd-${task}`,
    'app.kubernetes.io/instance': instance,
    'app.kubernetes.io/component': task,
    'app.kubernetes.io/managed-by': MANAGED_BY,
    [TARGET_CLUSTER_LABEL]: cluster,
  };
}

/** Returns the labels of the Job of a restore into this cluster. In earlier releases, its Pod had them too. */
export function restoreLabelsOf(cluster: string): Labels {
  return { ...selectorLabelsOf(cluster), 'app.kubernetes.io/component': 'restore' };
}

/** All labels of an object, for places that can be changed only. */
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
