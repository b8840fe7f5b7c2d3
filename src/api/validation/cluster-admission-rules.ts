/** The admission request rules for an EtcdCluster. */
import { ADOPT_ANNOTATION, DISCARD_ANNOTATION, PROTECTION_ANNOTATION } from '../annotations.ts';
import { celQuantity, parseQuantity, QUANTITY_PATTERN } from '../quantity.ts';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import { celMatches } from './cel.ts';
import type { AdmissionInput, RequestRule } from './evaluate-admission-rules.ts';
import type { RuleSubject } from './rule-definition.ts';
import { volumeSizeOf } from './storage-rules.ts';

/** The limits that an administrator can set. A name with the prefix `NAMESPACE.` applies only to that namespace. */
export const LIMITS = { size: 'max-size', volumeSize: 'max-volume-size' } as const;

/** The schema default of `spec.size`. */
export const SIZE_DEFAULT = 3;

const INTEGER = /^[0-9]{1,3}$/;
const QUANTITY = new RegExp(QUANTITY_PATTERN);

export const CLUSTER_REQUEST_RULES: readonly RequestRule<EtcdClusterSpec>[] = [
  {
    name: 'adopt-or-discard',
    field: 'metadata.annotations',
    policyCel: `object == null || !(${celHasBothAnnotations('object')}) || (oldObject != null && ${celHasBothAnnotations('oldObject')})`,
    isAboutLimits: false,
    // An object that already has both annotations can still be updated, because the operator must write finalizers.
    isSatisfied: ({ next, before }) => !hasBothAnnotations(next) || hasBothAnnotations(before),
    message: `the annotations ${ADOPT_ANNOTATION} and ${DISCARD_ANNOTATION} must not both be set, because existing data on the volumes is either adopted (used by this cluster) or quarantined (moved aside): remove one of them`,
  },
  {
    name: 'delete-protection',
    field: 'metadata.annotations',
    policyCel: `object != null || !(${celHasAnnotation('oldObject', PROTECTION_ANNOTATION)} && oldObject.metadata.annotations['${PROTECTION_ANNOTATION}'] == 'true')`,
    isAboutLimits: false,
    isSatisfied: ({ next, before }) =>
      next !== undefined || before?.metadata.annotations?.[PROTECTION_ANNOTATION] !== 'true',
    message: `the cluster is protected from deletion by the annotation ${PROTECTION_ANNOTATION}: to delete the cluster, remove the annotation first`,
  },
  {
    name: 'size-within-limit',
    field: 'spec.size',
    policyCel: `variables.maxSize == '' || (oldObject != null && variables.size <= variables.oldSize) || (${celMatches('variables.maxSize', INTEGER)} && variables.size <= int(variables.maxSize))`,
    isAboutLimits: true,
    isSatisfied: (request) =>
      isWithin(request, LIMITS.size, sizeOf, (limit) => (INTEGER.test(limit) ? Number(limit) : undefined)),
    message: `size must not exceed the limit that an administrator set for this namespace (${LIMITS.size}, an integer): choose a smaller size, or ask for a higher limit`,
  },
  {
    name: 'volume-size-within-limit',
    field: 'spec.storage',
    policyCel: `variables.maxVolumeSize == '' || (oldObject != null && variables.volumeSize <= variables.oldVolumeSize) || (${celMatches('variables.maxVolumeSize', QUANTITY)} && variables.volumeSize <= ${celQuantity('variables.maxVolumeSize')})`,
    isAboutLimits: true,
    isSatisfied: (request) =>
      isWithin(
        request,
        LIMITS.volumeSize,
        ({ storage }) => parseQuantity(volumeSizeOf(storage)),
        parseQuantity,
      ),
    message: `storage.size (default 10Gi) must not exceed the limit that an administrator set for this namespace (${LIMITS.volumeSize}, a quantity): choose a smaller volume size, or ask for a higher limit`,
  },
];

function sizeOf({ size = SIZE_DEFAULT }: EtcdClusterSpec): number {
  return size;
}

/**
 * Returns whether the request respects a limit. A request that does not increase the amount always passes, even if the
 * limit was lowered. A limit that cannot be parsed denies every increase.
 */
function isWithin(
  { next, before, limits }: AdmissionInput<EtcdClusterSpec>,
  name: string,
  amountOf: (spec: EtcdClusterSpec) => number | undefined,
  read: (limit: string) => number | undefined,
): boolean {
  const limit = next === undefined ? '' : limitIn(limits, next.metadata.namespace, name);
  if (limit === '' || next === undefined) {
    return true;
  }
  const amount = amountOf(next.spec) ?? Number.NaN;
  const previous = before === undefined ? undefined : amountOf(before.spec);
  return (previous !== undefined && amount <= previous) || amount <= (read(limit) ?? Number.NaN);
}

/** Returns the limit that applies to a namespace, or an empty string if no limit is set. */
function limitIn(
  limits: AdmissionInput<EtcdClusterSpec>['limits'],
  namespace: string | undefined,
  name: string,
): string {
  return limits[`${namespace}.${name}`] ?? limits[name] ?? '';
}

function hasBothAnnotations(object: RuleSubject<EtcdClusterSpec> | undefined): boolean {
  const annotations = object?.metadata.annotations;
  return annotations?.[ADOPT_ANNOTATION] !== undefined && annotations[DISCARD_ANNOTATION] !== undefined;
}

function celHasBothAnnotations(root: 'object' | 'oldObject'): string {
  return `${celHasAnnotation(root, ADOPT_ANNOTATION)} && ${celHasAnnotation(root, DISCARD_ANNOTATION)}`;
}

function celHasAnnotation(root: 'object' | 'oldObject', name: string): string {
  return `has(${root}.metadata.annotations) && '${name}' in ${root}.metadata.annotations`;
}
