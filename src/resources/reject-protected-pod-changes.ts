/**
 * Checks that a user's Pod spec patch, however it is written, does not change the parts that
 * `src/api/validation/protected-pod-fields.ts` protects.
 */
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { PodSpec } from '../adapters/kube/kubernetes-models.ts';
import type { PassThrough } from '../api/types/kubernetes.ts';
import {
  ETCD_START_REASON,
  MEMBER_VOLUMES,
  PROTECTED_CONTAINER_FIELDS,
  PROTECTED_POD_FIELDS,
  type ProtectedFields,
} from '../api/validation/protected-pod-fields.ts';
import { valueAt } from '../api/validation/value-at-field-path.ts';
import { ETCD_CONTAINER } from './etcd-container.ts';
import { DATA_VOLUME } from './object-names.ts';
import { GATE_VOLUME } from './pod-volumes.ts';

/** For each container, the prefix of the environment variables that only spec fields may control. */
const RESERVED_PREFIXES: Readonly<Record<string, string>> = { etcd: 'ETCD_', agent: 'QUORATE_' };

/**
 * Returns a sentence that describes the first forbidden change from `base` to `merged`, or undefined if there is none.
 */
export function findForbiddenPodChange(base: PassThrough, merged: PassThrough): string | undefined {
  const defaults: Partial<PodSpec> = { restartPolicy: 'Always' };
  return [
    ...changedFields('', PROTECTED_POD_FIELDS, { ...defaults, ...base }, { ...defaults, ...merged }),
    ...changedVolumes(base, merged),
    ...['initContainers', 'containers'].flatMap((list) => [
      ...itemsIn(base, list).flatMap((container) => changedContainer(list, container, itemsIn(merged, list))),
      ...itemsIn(merged, list).flatMap((container) => readsGate(list, container, itemsIn(base, list))),
    ]),
    ...evictsData(merged),
    ...(typeof merged['serviceAccountName'] === 'string'
      ? []
      : [
          'podTemplate.spec.serviceAccountName cannot be removed: the agents need it to access the Kubernetes API; set it to another ServiceAccount instead',
        ]),
  ][0];
}

function changedFields(
  prefix: string,
  reasons: ProtectedFields,
  base: PassThrough,
  merged: PassThrough,
): readonly string[] {
  return Object.entries(reasons).flatMap(([path, why]) =>
    isDeepStrictEqual(valueAt(base, path), valueAt(merged, path))
      ? []
      : [`podTemplate.spec.${prefix}${path} cannot be changed: ${why}`],
  );
}

function changedVolumes(base: PassThrough, merged: PassThrough): readonly string[] {
  const required = new Map(itemsIn(base, 'volumes').map((volume) => [volume['name'], volume]));
  const patched = new Map(itemsIn(merged, 'volumes').map((volume) => [volume['name'], volume]));
  return MEMBER_VOLUMES.flatMap((name) =>
    isDeepStrictEqual(required.get(name), patched.get(name))
      ? []
      : [
          `podTemplate.spec.volumes[${name}] cannot be changed: the name is reserved for a member volume; choose another name`,
        ],
  );
}

function changedContainer(
  list: string,
  base: PassThrough,
  merged: readonly PassThrough[],
): readonly string[] {
  const name = String(base['name']);
  const containerPath = `${list}[${name}]`;
  const container = merged.find((each) => each['name'] === name);
  if (container === undefined) {
    return [
      `podTemplate.spec.${containerPath} cannot be removed: a member cannot run without this container`,
    ];
  }
  return [
    ...changedFields(`${containerPath}.`, PROTECTED_CONTAINER_FIELDS, base, container),
    ...changedVariables(containerPath, base, container),
    ...changedMounts(containerPath, base, container),
  ];
}

function changedVariables(containerPath: string, base: PassThrough, merged: PassThrough): readonly string[] {
  const prefix = RESERVED_PREFIXES[String(base['name'])];
  const reservedVariables = (container: PassThrough): readonly PassThrough[] =>
    itemsIn(container, 'env').filter(({ name }) => prefix !== undefined && String(name).startsWith(prefix));
  return isDeepStrictEqual(reservedVariables(base), reservedVariables(merged))
    ? []
    : [
        `podTemplate.spec.${containerPath}.env cannot set or change ${prefix}* variables: use the fields of the EtcdCluster spec instead`,
      ];
}

/**
 * Reports changes to the required mounts. A volume that is mounted inside one of them would hide files, such as the
 * data.
 */
function changedMounts(containerPath: string, base: PassThrough, merged: PassThrough): readonly string[] {
  const required = itemsIn(base, 'volumeMounts');
  const isUnderRequiredMount = ({ mountPath }: PassThrough): boolean =>
    required.some((mount) => posix.normalize(`/${mountPath}/`).startsWith(`${mount['mountPath']}/`));
  const remaining = itemsIn(merged, 'volumeMounts').filter(isUnderRequiredMount);
  const isUnchanged =
    required.length === remaining.length &&
    required.every((mount) => remaining.some((each) => isDeepStrictEqual(each, mount)));
  return isUnchanged
    ? []
    : [
        `podTemplate.spec.${containerPath}.volumeMounts cannot change ${required.map(({ mountPath }) => mountPath).join(', ')} or any path below: members store their data and startup configuration there`,
      ];
}

/** Reports a user container that mounts the gate. Any other reader of the pipe would consume etcd's configuration. */
function readsGate(list: string, container: PassThrough, base: readonly PassThrough[]): readonly string[] {
  const isBuiltIn = base.some(({ name }) => name === container['name']);
  return !isBuiltIn && itemsIn(container, 'volumeMounts').some(({ name }) => name === GATE_VOLUME)
    ? [
        `podTemplate.spec.${list}[${container['name']}] cannot mount the volume ${GATE_VOLUME}, through which the agent passes etcd its configuration: ${ETCD_START_REASON}`,
      ]
    : [];
}

/**
 * Reports ephemeral-storage limits that would cause an eviction. Kubernetes adds up the limits of all containers, and
 * compares the sum with everything that the Pod has written, including the etcd data.
 */
function evictsData(merged: PassThrough): readonly string[] {
  const hasData = itemsIn(merged, 'volumes').some(({ name }) => name === DATA_VOLUME);
  const limited = ['initContainers', 'containers']
    .flatMap((list) => itemsIn(merged, list))
    .filter((container) => valueAt(container, 'resources.limits.ephemeral-storage') !== undefined)
    .map(({ name }) => name);
  return hasData && limited.length > 0 && !limited.includes(ETCD_CONTAINER)
    ? [
        `podTemplate.spec cannot limit ephemeral-storage for only ${limited.join(', ')}, because the limit would apply to the entire Pod, including the ephemeral etcd data: also set resources.limits.ephemeral-storage`,
      ]
    : [];
}

function itemsIn(object: PassThrough, list: string): readonly PassThrough[] {
  const items = object[list];
  return Array.isArray(items) ? items : [];
}
