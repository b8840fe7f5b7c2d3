/** Whether an owner's piece of a Pod's spec leaves what `src/api/validation/members-pods.ts` keeps, however it is written. */
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { PassThrough } from '../api/types/kubernetes.ts';
import {
  CONTAINER_FIELDS,
  MEMBERS_VOLUMES,
  POD_FIELDS,
  type Reasons,
  START,
} from '../api/validation/members-pods.ts';
import { valueAt } from '../api/validation/value-at.ts';
import { ETCD_CONTAINER } from './etcd-container.ts';
import { DATA_VOLUME } from './names.ts';
import { GATE_VOLUME } from './volumes.ts';

/** What begins the names of variables by which containers are configured, whose owners are fields of the spec. */
const OWN_VARIABLES: Readonly<Record<string, string>> = { etcd: 'ETCD_', agent: 'QUORATE_' };

/** The first thing that a piece of an owner's has changed and must not, as a sentence; undefined if there is none. */
export function brokenGuard(own: PassThrough, merged: PassThrough): string | undefined {
  return [
    ...changedFields(
      '',
      POD_FIELDS,
      { restartPolicy: 'Always', ...own },
      { restartPolicy: 'Always', ...merged },
    ),
    ...changedVolumes(own, merged),
    ...['initContainers', 'containers'].flatMap((list) => [
      ...itemsIn(own, list).flatMap((container) => changedContainer(list, container, itemsIn(merged, list))),
      ...itemsIn(merged, list).flatMap((container) => readsGate(list, container, itemsIn(own, list))),
    ]),
    ...evictsData(merged),
    ...(typeof merged['serviceAccountName'] === 'string'
      ? []
      : [
          'podTemplate.spec.serviceAccountName cannot be removed: agents ask Kubernetes by it; name another one',
        ]),
  ][0];
}

function changedFields(
  prefix: string,
  reasons: Reasons,
  own: PassThrough,
  merged: PassThrough,
): readonly string[] {
  return Object.entries(reasons).flatMap(([path, why]) =>
    isDeepStrictEqual(valueAt(own, path), valueAt(merged, path))
      ? []
      : [`podTemplate.spec.${prefix}${path} cannot be changed: ${why}`],
  );
}

function changedVolumes(own: PassThrough, merged: PassThrough): readonly string[] {
  const ours = new Map(itemsIn(own, 'volumes').map((volume) => [volume['name'], volume]));
  const theirs = new Map(itemsIn(merged, 'volumes').map((volume) => [volume['name'], volume]));
  return MEMBERS_VOLUMES.flatMap((name) =>
    isDeepStrictEqual(ours.get(name), theirs.get(name))
      ? []
      : [`podTemplate.spec.volumes[${name}] cannot be changed: it is the members’ own; choose another name`],
  );
}

function changedContainer(list: string, own: PassThrough, merged: readonly PassThrough[]): readonly string[] {
  const name = String(own['name']);
  const place = `${list}[${name}]`;
  const container = merged.find((each) => each['name'] === name);
  if (container === undefined) {
    return [`podTemplate.spec.${place} cannot be removed: no member works without it`];
  }
  return [
    ...changedFields(`${place}.`, CONTAINER_FIELDS, own, container),
    ...changedVariables(place, own, container),
    ...changedMounts(place, own, container),
  ];
}

function changedVariables(place: string, own: PassThrough, merged: PassThrough): readonly string[] {
  const prefix = OWN_VARIABLES[String(own['name'])];
  const ofOurs = (container: PassThrough): readonly PassThrough[] =>
    itemsIn(container, 'env').filter(({ name }) => prefix !== undefined && String(name).startsWith(prefix));
  return isDeepStrictEqual(ofOurs(own), ofOurs(merged))
    ? []
    : [
        `podTemplate.spec.${place}.env cannot set ${prefix}*: fields of the spec stand for all that can be chosen`,
      ];
}

/** A volume that is mounted over a folder of ours would hide what is there, such as the data. */
function changedMounts(place: string, own: PassThrough, merged: PassThrough): readonly string[] {
  const ours = itemsIn(own, 'volumeMounts');
  const isInOurs = ({ mountPath }: PassThrough): boolean =>
    ours.some((mount) => posix.normalize(`/${mountPath}/`).startsWith(`${mount['mountPath']}/`));
  const left = itemsIn(merged, 'volumeMounts').filter(isInOurs);
  const isKept =
    ours.length === left.length && ours.every((mount) => left.some((each) => isDeepStrictEqual(each, mount)));
  return isKept
    ? []
    : [
        `podTemplate.spec.${place}.volumeMounts cannot change ${ours.map(({ mountPath }) => mountPath).join(', ')}, nor anything below: members keep their data and what they start with there`,
      ];
}

/** Whoever else opens the pipe takes etcd's configuration away. */
function readsGate(list: string, container: PassThrough, own: readonly PassThrough[]): readonly string[] {
  const isOurs = own.some(({ name }) => name === container['name']);
  return !isOurs && itemsIn(container, 'volumeMounts').some(({ name }) => name === GATE_VOLUME)
    ? [`podTemplate.spec.${list}[${container['name']}] cannot mount the volume ${GATE_VOLUME}: ${START}`]
    : [];
}

/** Kubernetes adds up the limits that it finds, and compares the sum with all that the Pod has written, data included. */
function evictsData(merged: PassThrough): readonly string[] {
  const hasData = itemsIn(merged, 'volumes').some(({ name }) => name === DATA_VOLUME);
  const limited = ['initContainers', 'containers']
    .flatMap((list) => itemsIn(merged, list))
    .filter((container) => valueAt(container, 'resources.limits.ephemeral-storage') !== undefined)
    .map(({ name }) => name);
  return hasData && limited.length > 0 && !limited.includes(ETCD_CONTAINER)
    ? [
        `podTemplate.spec cannot limit ephemeral-storage of ${limited.join(', ')} alone, for the limit is the whole Pod’s, whose data is ephemeral: set resources.limits.ephemeral-storage, too`,
      ]
    : [];
}

function itemsIn(object: PassThrough, list: string): readonly PassThrough[] {
  const items = object[list];
  return Array.isArray(items) ? items : [];
}
