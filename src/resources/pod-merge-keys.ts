import type { MergeKeys } from './strategic-merge.ts';

const CONTAINER_MERGE_KEYS = [
  ['env', 'name'],
  ['ports', 'containerPort'],
  ['volumeDevices', 'devicePath'],
  ['volumeMounts', 'mountPath'],
] as const;

/**
 * The lists in a Pod spec that are merged, with the merge key of each. All other lists are replaced. A test compares
 * this table with `x-kubernetes-patch-merge-key` in the OpenAPI schema of Kubernetes 1.34.
 */
export const POD_MERGE_KEYS: MergeKeys = new Map([
  ['containers', 'name'],
  ['initContainers', 'name'],
  ['hostAliases', 'ip'],
  ['imagePullSecrets', 'name'],
  ['resourceClaims', 'name'],
  ['schedulingGates', 'name'],
  ['topologySpreadConstraints', 'topologyKey'],
  ['volumes', 'name'],
  ...['containers', 'initContainers'].flatMap((list) =>
    CONTAINER_MERGE_KEYS.map(([name, key]) => [`${list}.${name}`, key] as const),
  ),
]);
