/** Builds the ValidatingAdmissionPolicies (Kubernetes 1.30) for the rules that a CRD schema cannot express. */

import { celIfSet } from '../../src/api/validation/cel.ts';
import { LIMITS, SIZE_DEFAULT } from '../../src/api/validation/cluster-admission-rules.ts';
import { KIND_RULES } from '../../src/api/validation/rules-by-resource-kind.ts';
import { celVolumeSize } from '../../src/api/validation/storage-rules.ts';
import { JOB_ANNOTATION } from '../../src/resources/backup/backup-job-config.ts';

/** The fields of a policy's `spec` that are generated from the validation rules. */
export type PolicySpec = {
  /** Policies run inside the API server without network calls, so only a bug in an expression can make one fail. */
  readonly failurePolicy: 'Fail';
  readonly paramKind?: { readonly apiVersion: 'v1'; readonly kind: 'ConfigMap' };
  readonly matchConstraints: { readonly resourceRules: readonly ResourceRule[] };
  readonly matchConditions: readonly { readonly name: string; readonly expression: string }[];
  readonly variables?: readonly { readonly name: string; readonly expression: string }[];
  readonly validations: readonly Validation[];
};

type ResourceRule = {
  readonly apiGroups: readonly string[];
  readonly apiVersions: readonly string[];
  readonly resources: readonly string[];
  readonly operations: readonly ('CREATE' | 'UPDATE' | 'DELETE')[];
};

type Validation = {
  readonly expression: string;
  readonly message: string;
  readonly reason: 'Invalid' | 'Forbidden';
};

/** Skips objects that are being deleted, so that a policy never blocks the removal of finalizers. */
const NOT_DELETING = {
  name: 'not-leaving',
  expression: 'oldObject == null || !has(oldObject.metadata.deletionTimestamp)',
};

/** Returns the policy for the rules that depend only on the admission request. */
export function requestPolicy(): PolicySpec {
  const validations = (['EtcdCluster', 'EtcdBackup', 'EtcdRestore'] as const).flatMap((kind) => {
    const { rules, requests } = KIND_RULES[kind];
    const beyondSchema = rules.flatMap(({ policyCel, message }) =>
      policyCel === undefined ? [] : [{ expression: `object == null || ${policyCel}`, message }],
    );
    const requestRules = requests
      .filter(({ isAboutLimits }) => !isAboutLimits)
      .map(({ policyCel, message }) => ({ expression: policyCel, message }));
    return [...beyondSchema, ...requestRules].map(({ expression, message }) => ({
      expression: `request.kind.kind != '${kind}' || ${expression}`,
      message,
      reason: 'Invalid' as const,
    }));
  });
  return {
    failurePolicy: 'Fail',
    matchConstraints: {
      resourceRules: [
        buildResourceRule(['etcdclusters'], ['CREATE', 'UPDATE', 'DELETE']),
        buildResourceRule(['etcdbackups', 'etcdrestores'], ['CREATE', 'UPDATE']),
      ],
    },
    matchConditions: [NOT_DELETING],
    validations,
  };
}

/** Returns the policy that enforces the limits in a ConfigMap. It also matches the subresource of `kubectl scale`. */
export function limitsPolicy(): PolicySpec {
  return {
    failurePolicy: 'Fail',
    paramKind: { apiVersion: 'v1', kind: 'ConfigMap' },
    matchConstraints: {
      resourceRules: [buildResourceRule(['etcdclusters', 'etcdclusters/scale'], ['CREATE', 'UPDATE'])],
    },
    matchConditions: [NOT_DELETING],
    variables: [
      // A request for the main resource has no `subResource` field (Kubernetes 1.34).
      { name: 'isScale', expression: "has(request.subResource) && request.subResource == 'scale'" },
      { name: 'maxSize', expression: celLimit(LIMITS.size) },
      { name: 'maxVolumeSize', expression: celLimit(LIMITS.volumeSize) },
      { name: 'size', expression: celClusterSize('object') },
      { name: 'oldSize', expression: celClusterSize('oldObject') },
      { name: 'volumeSize', expression: celRequestedVolumeSize('object') },
      { name: 'oldVolumeSize', expression: celRequestedVolumeSize('oldObject') },
    ],
    validations: KIND_RULES.EtcdCluster.requests
      .filter(({ isAboutLimits }) => isAboutLimits)
      .map(({ policyCel, message }) => ({ expression: policyCel, message, reason: 'Invalid' })),
  };
}

/**
 * Returns the policy that checks the permissions of users who create backups and restores. The operator acts on these
 * objects with its own permissions, so their authors must be allowed to do the same directly. A user who can write an
 * EtcdCluster, or create Pods, can already mount any Secret and read the cluster's data.
 */
export function authorsPolicy(): PolicySpec {
  const clusters = "authorizer.group('etcd.etcd.io').resource('etcdclusters').namespace(request.namespace)";
  const mayPatch = `${clusters}.name(object.spec.clusterName).check('patch').allowed()`;
  const mayReport =
    "authorizer.group('etcd.etcd.io').resource('etcdbackups').subresource('status').namespace(request.namespace).check('patch').allowed()";
  const mayCreate = (resource: string): string =>
    `authorizer.group('').resource('${resource}').namespace(request.namespace).check('create').allowed()`;
  const forbidden = (expression: string, message: string): Validation => ({
    expression,
    message,
    reason: 'Forbidden',
  });
  return {
    failurePolicy: 'Fail',
    matchConstraints: {
      resourceRules: [buildResourceRule(['etcdbackups', 'etcdrestores'], ['CREATE', 'UPDATE'])],
    },
    matchConditions: [NOT_DELETING],
    variables: [
      { name: 'isRestore', expression: "request.kind.kind == 'EtcdRestore' && oldObject == null" },
      {
        name: 'isReplace',
        expression: "has(object.spec.restoreType) && object.spec.restoreType != 'New'",
      },
      // A schedule's Job records each run as an EtcdBackup. The operator does not start a backup for such a record.
      // Only the Jobs may write a status, so that permission identifies them.
      { name: 'isRun', expression: `oldObject == null && ${celIsRun('object')} && ${mayReport}` },
      {
        name: 'isUnchanged',
        expression: `oldObject != null && object.spec == oldObject.spec && (!(${celIsRun('oldObject')}) || (${celIsRun('object')}))`,
      },
    ],
    validations: [
      forbidden(
        `!variables.isRestore || variables.isReplace || ${clusters}.check('create').allowed()`,
        'a restore of type New creates an EtcdCluster, so you need the permission to create etcdclusters in this namespace',
      ),
      forbidden(
        `!variables.isRestore || !variables.isReplace || ${mayPatch}`,
        'a restore of type Replace or Keys changes an EtcdCluster, so you need the permission to patch that EtcdCluster',
      ),
      forbidden(
        `!variables.isRestore || !has(object.spec.restoreSecrets) || !object.spec.restoreSecrets || (has(object.spec.dryRun) && object.spec.dryRun) || ${mayCreate('secrets')}`,
        'restoreSecrets creates Secrets, so you need the permission to create secrets in this namespace',
      ),
      forbidden(
        `request.kind.kind != 'EtcdBackup' || variables.isRun || variables.isUnchanged || ${mayPatch} || ${mayCreate('pods')}`,
        'a backup exports all keys of a cluster, so you need the permission to patch that EtcdCluster, or to create Pods in this namespace',
      ),
    ],
  };
}

function celIsRun(root: 'object' | 'oldObject'): string {
  return `!has(${root}.spec.schedule) && has(${root}.metadata.annotations) && '${JOB_ANNOTATION}' in ${root}.metadata.annotations`;
}

function buildResourceRule(
  resources: readonly string[],
  operations: ResourceRule['operations'],
): PolicySpec['matchConstraints']['resourceRules'][number] {
  return { apiGroups: ['etcd.etcd.io'], apiVersions: ['*'], resources, operations };
}

/** Returns CEL for the namespace's limit, or else the global limit, or else an empty string. */
function celLimit(name: string): string {
  const namespaced = `request.namespace + '.${name}'`;
  return `!has(params.data) ? '' : ${namespaced} in params.data ? params.data[${namespaced}] : '${name}' in params.data ? params.data['${name}'] : ''`;
}

/** Returns CEL for the cluster size. A Scale object omits `replicas` if the size is 0. */
function celClusterSize(root: 'object' | 'oldObject'): string {
  const [replicas, specSize] = [`${root}.spec.replicas`, `${root}.spec.size`];
  return `variables.isScale ? ${celIfSet(replicas, replicas, '0')} : ${celIfSet(specSize, specSize, String(SIZE_DEFAULT))}`;
}

/** Returns CEL for the volume size. It is 0 for a Scale object, which cannot change the volumes. */
function celRequestedVolumeSize(root: 'object' | 'oldObject'): string {
  return `variables.isScale ? 0.0 : ${celVolumeSize(`${root}.spec`)}`;
}
