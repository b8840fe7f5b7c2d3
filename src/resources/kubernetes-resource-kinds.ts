/** The kinds of objects the operator reads and writes. */

import type {
  ConfigMap,
  CronJob,
  Deployment,
  Job,
  KubeNode,
  NetworkPolicy,
  PersistentVolume,
  PersistentVolumeClaim,
  Secret,
  Service,
  StatefulSet,
} from '../adapters/kube/kubernetes-models.ts';
import type { ResourceType } from '../adapters/kube/resource-type.ts';
import type { AppliedObject } from './applied-object-types.ts';
import { objectNamesOf } from './object-names.ts';

export const JOB: ResourceType<Job> = { apiVersion: 'batch/v1', kind: 'Job', plural: 'jobs' };
export const CRON_JOB: ResourceType<CronJob> = {
  apiVersion: 'batch/v1',
  kind: 'CronJob',
  plural: 'cronjobs',
};
export const DEPLOYMENT: ResourceType<Deployment> = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  plural: 'deployments',
};
export const STATEFUL_SET: ResourceType<StatefulSet> = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  plural: 'statefulsets',
};
export const CLAIM: ResourceType<PersistentVolumeClaim> = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  plural: 'persistentvolumeclaims',
};
/** PersistentVolumes and Nodes are cluster-scoped. */
export const VOLUME: ResourceType<PersistentVolume> = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  plural: 'persistentvolumes',
};
export const NODE: ResourceType<KubeNode> = { apiVersion: 'v1', kind: 'Node', plural: 'nodes' };
export const SECRET: ResourceType<Secret> = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets' };
export const SERVICE: ResourceType<Service> = { apiVersion: 'v1', kind: 'Service', plural: 'services' };
export const NETWORK_POLICY: ResourceType<NetworkPolicy> = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  plural: 'networkpolicies',
};
export const CONFIG_MAP: ResourceType<ConfigMap> = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  plural: 'configmaps',
};

/**
 * The kinds that the operator applies. For most of them, the operator only needs to detect changes by other clients.
 */
export const APPLIED_KINDS: readonly ResourceType[] = [
  CONFIG_MAP,
  STATEFUL_SET,
  SERVICE,
  { apiVersion: 'v1', kind: 'ServiceAccount', plural: 'serviceaccounts' },
  { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'Role', plural: 'roles' },
  { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'RoleBinding', plural: 'rolebindings' },
  { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', plural: 'poddisruptionbudgets' },
  NETWORK_POLICY,
  CRON_JOB,
];

/** Identifies an object of a cluster. */
export type ObjectKey = Pick<AppliedObject, 'apiVersion' | 'kind'> & {
  readonly metadata: { readonly name: string };
};

/** Returns the key of the StatefulSet of the cluster `name`. */
export function keyOfSet(name: string): ObjectKey {
  return { apiVersion: STATEFUL_SET.apiVersion, kind: STATEFUL_SET.kind, metadata: { name } };
}

/** Returns the key of the formation record of the cluster `name`. */
export function keyOfRecord(name: string): ObjectKey {
  return {
    apiVersion: CONFIG_MAP.apiVersion,
    kind: CONFIG_MAP.kind,
    metadata: { name: objectNamesOf(name).formation },
  };
}

/**
 * Returns the resource type for the `apiVersion` and `kind` of an object.
 * @throws TypeError for a kind that the operator does not apply
 */
export function appliedKindOf(object: { readonly apiVersion: string; readonly kind: string }): ResourceType {
  const type = [...APPLIED_KINDS, JOB, DEPLOYMENT].find(
    ({ kind, apiVersion }) => kind === object.kind && apiVersion === object.apiVersion,
  );
  if (type === undefined) {
    throw new TypeError(`the operator does not manage objects of kind ${object.apiVersion} ${object.kind}`);
  }
  return type;
}
