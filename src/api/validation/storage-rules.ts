/** Validation rules for member storage. */
import { isDeepStrictEqual } from 'node:util';
import {
  LOG_AHEAD_BYTES,
  LOG_BYTES_MIN,
  quotaFitting,
  USABLE_SHARE,
  VOLUME_BYTES_MIN,
} from '../../model/disk-space-budget.ts';
import { celDouble, celQuantity, parseQuantity } from '../quantity.ts';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { Quantity } from '../types/kubernetes.ts';
import type { StorageSpec } from '../types/storage-spec.ts';
import { celHas, celIfSet, celUnchanged } from './cel.ts';
import type { Rule, Transition } from './rule-definition.ts';

/** The volume size if the spec does not set one. */
export const VOLUME_SIZE_DEFAULT = '10Gi';

/** The PVC fields that are immutable once the volume exists. */
const FIXED_CLAIM_FIELDS = ['accessModes', 'selector', 'volumeMode', 'volumeAttributesClassName'] as const;

const TEMPLATE_SIZE = 'storage.volumeClaimTemplate.spec.resources.requests';

/** Returns the desired size of each member's volume. */
export function volumeSizeOf(storage: StorageSpec | undefined): Quantity {
  const requested = storage?.volumeClaimTemplate?.spec.resources?.requests?.['storage'];
  return storage?.size ?? requested ?? VOLUME_SIZE_DEFAULT;
}

/** Returns the desired StorageClass, or undefined for the default class. */
export function storageClassOf(storage: StorageSpec | undefined): string | undefined {
  return storage?.storageClassName ?? storage?.volumeClaimTemplate?.spec.storageClassName;
}

/** Returns CEL for `volumeSizeOf`, in bytes. `root` is the path of a spec. */
export function celVolumeSize(root: string): string {
  const [size, requests] = [`${root}.storage.size`, `${root}.${TEMPLATE_SIZE}`];
  const requested = `${celHas(requests)} && 'storage' in ${requests}`;
  const otherwise = `(${requested} ? ${celQuantity(`${requests}['storage']`)} : ${celDouble(bytesOf(VOLUME_SIZE_DEFAULT))})`;
  return celIfSet(size, celQuantity(size), otherwise);
}

/** Returns CEL for `storageClassOf`, as a list with zero or one item. */
function celStorageClass(root: 'self' | 'oldSelf'): string {
  const [own, template] = [
    `${root}.storage.storageClassName`,
    `${root}.storage.volumeClaimTemplate.spec.storageClassName`,
  ];
  return celIfSet(own, `[${own}]`, celIfSet(template, `[${template}]`, '[]'));
}

/** Returns CEL that tests whether the quota fits the volume. An omitted quota is derived from the volume size. */
function celQuotaFits(): string {
  const quota = 'self.etcd.quotaBackendBytes';
  const usable = `${celVolumeSize('self')} * ${celDouble(USABLE_SHARE)} - ${celDouble(LOG_BYTES_MIN)}`;
  return celIfSet(quota, `${usable} >= 2.0 * ${celQuantity(quota)}`, 'true');
}

/** Returns CEL that tests whether the resources at `path` have an ephemeral-storage limit. */
function celHasEphemeralLimit(path: string): string {
  return `${celHas(`${path}.limits`)} && 'ephemeral-storage' in ${path}.limits`;
}

function quotaFits({ storage, etcd }: EtcdClusterSpec): boolean {
  const quota = etcd?.quotaBackendBytes;
  return quota === undefined || quotaFitting(bytesOf(volumeSizeOf(storage))) >= Math.floor(bytesOf(quota));
}

const QUOTA_TOO_LARGE =
  'etcd.quotaBackendBytes is too large for storage.size (default 10Gi), because the volume must hold two copies of the database and the WAL: omit the quota to use a value that fits, or set storage.size to 2.3 times the quota plus 436Mi, such as 5Gi for a 2Gi quota or 19Gi for an 8Gi quota';

export const STORAGE_RULES: readonly Rule<EtcdClusterSpec>[] = [
  {
    name: 'volume-holds-etcd',
    field: 'spec',
    onCreateOnly: true,
    cel: `${celVolumeSize('self')} >= ${celDouble(VOLUME_BYTES_MIN)}`,
    isSatisfied: ({ spec }) => bytesOf(volumeSizeOf(spec.storage)) >= VOLUME_BYTES_MIN,
    message:
      'storage.size must be at least 512Mi, because the WAL takes 192 MB regardless of the amount of data, and another 192 MB when a member rejoins as a new member: increase storage.size',
  },
  {
    name: 'quota-fits-volume',
    field: 'spec',
    onCreateOnly: true,
    cel: celQuotaFits(),
    isSatisfied: ({ spec }) => quotaFits(spec),
    message: QUOTA_TOO_LARGE,
  },
  {
    name: 'ephemeral-storage-holds-volume',
    field: 'spec',
    onCreateOnly: true,
    cel: `!(${celHas('self.storage.medium')} && self.storage.medium == 'Ephemeral' && ${celHasEphemeralLimit('self.resources')}) || ${celQuantity("self.resources.limits['ephemeral-storage']")} >= ${celVolumeSize('self')} + ${celDouble(LOG_AHEAD_BYTES)}`,
    isSatisfied: ({ spec: { storage, resources } }) => {
      const limit = resources?.limits?.['ephemeral-storage'];
      return (
        storage?.medium !== 'Ephemeral' ||
        limit === undefined ||
        bytesOf(limit) >= bytesOf(volumeSizeOf(storage)) + LOG_AHEAD_BYTES
      );
    },
    message:
      'resources.limits.ephemeral-storage is too low, because with storage.medium Ephemeral the etcd data counts toward this limit, and Kubernetes evicts a Pod that exceeds the limit: set it to at least storage.size plus 4Gi, or remove it',
  },
  {
    name: 'ephemeral-storage-of-both',
    field: 'spec',
    cel: `!(${celHas('self.storage.medium')} && self.storage.medium == 'Ephemeral' && ${celHasEphemeralLimit('self.agent.resources')}) || (${celHasEphemeralLimit('self.resources')})`,
    isSatisfied: ({ spec: { storage, resources, agent } }) =>
      storage?.medium !== 'Ephemeral' ||
      agent?.resources?.limits?.['ephemeral-storage'] === undefined ||
      resources?.limits?.['ephemeral-storage'] !== undefined,
    message:
      'agent.resources.limits.ephemeral-storage must not be the only ephemeral-storage limit, because Kubernetes would apply it to the entire Pod, which holds the etcd data when storage.medium is Ephemeral: also set resources.limits.ephemeral-storage, or remove the agent limit',
  },
  {
    name: 'ephemeral-has-no-claims',
    field: 'spec.storage',
    cel: "!has(self.medium) || self.medium != 'Ephemeral' || !(has(self.storageClassName) || has(self.volumeClaimTemplate) || has(self.retentionPolicy))",
    isSatisfied: ({ spec: { storage } }) =>
      storage?.medium !== 'Ephemeral' ||
      (storage.storageClassName === undefined &&
        storage.volumeClaimTemplate === undefined &&
        storage.retentionPolicy === undefined),
    message:
      'storage.medium Ephemeral does not use PersistentVolumeClaims: remove storageClassName, volumeClaimTemplate and retentionPolicy, or set medium to Persistent',
  },
  {
    name: 'ephemeral-never-hibernates',
    field: 'spec',
    cel: "!(has(self.size) && self.size == 0 && has(self.storage) && has(self.storage.medium) && self.storage.medium == 'Ephemeral')",
    isSatisfied: ({ spec: { size, storage } }) => size !== 0 || storage?.medium !== 'Ephemeral',
    message:
      'size 0 would lose all data, because storage.medium Ephemeral deletes the data with the Pods: keep at least 1 member, or delete the cluster',
  },
  {
    name: 'ephemeral-never-stops',
    field: 'spec',
    cel: "!(has(self.onSuperseded) && self.onSuperseded == 'Stop' && has(self.storage) && has(self.storage.medium) && self.storage.medium == 'Ephemeral')",
    isSatisfied: ({ spec }) => spec.onSuperseded !== 'Stop' || spec.storage?.medium !== 'Ephemeral',
    message:
      'onSuperseded Stop would lose all data, because storage.medium Ephemeral deletes the data with the Pods: set onSuperseded to Report',
  },
];

function celReplaces(root: 'self' | 'oldSelf'): string {
  return `(${celHas(`${root}.storage.updateStrategy`)} && ${root}.storage.updateStrategy == 'Replace')`;
}

const SAME_CLASS = `${celStorageClass('self')} == ${celStorageClass('oldSelf')}`;

/** The manifest from before a change of the class has no `updateStrategy`, and must be accepted again. */
const MAY_REPLACE_OR_REVERT = `${celReplaces('self')} || (${celReplaces('oldSelf')} && !(${SAME_CLASS}))`;

function mayReplaceOrRevert(next: EtcdClusterSpec, before: EtcdClusterSpec): boolean {
  return replacesVolumes(next) || (replacesVolumes(before) && !isSameClass(next, before));
}

function isSameClass(next: EtcdClusterSpec, before: EtcdClusterSpec): boolean {
  return storageClassOf(next.storage) === storageClassOf(before.storage);
}

/** Returns whether the user allows the operator to replace volumes that do not match the spec. */
export function replacesVolumes({ storage }: EtcdClusterSpec): boolean {
  return storage?.updateStrategy === 'Replace';
}

export const STORAGE_TRANSITIONS: readonly Transition<EtcdClusterSpec>[] = [
  {
    name: 'quota-stays-fitting',
    field: 'spec',
    // The API server limits the cost of a rule, and each number that is parsed from a string uses a third of that
    // budget.
    cel: `${celUnchanged('etcd.quotaBackendBytes')} || ${celQuotaFits()}`,
    isSatisfied: (next, before) =>
      isDeepStrictEqual(next.spec.etcd?.quotaBackendBytes, before.spec.etcd?.quotaBackendBytes) ||
      quotaFits(next.spec),
    message: QUOTA_TOO_LARGE,
  },
  {
    name: 'volumes-only-grow',
    field: 'spec',
    afterFormationOnly: true,
    cel: `${MAY_REPLACE_OR_REVERT} || ${celVolumeSize('self')} >= ${celVolumeSize('oldSelf')}`,
    isSatisfied: (next, before) =>
      mayReplaceOrRevert(next.spec, before.spec) ||
      bytesOf(volumeSizeOf(next.spec.storage)) >= bytesOf(volumeSizeOf(before.spec.storage)),
    message:
      'storage.size (default 10Gi) cannot be decreased, because volumes cannot shrink: keep the current size, or set storage.updateStrategy to Replace to replace the volumes one at a time',
  },
  {
    name: 'medium-stays',
    field: 'spec',
    afterFormationOnly: true,
    cel: `${celIfSet('self.storage.medium', 'self.storage.medium', "'Persistent'")} == ${celIfSet('oldSelf.storage.medium', 'oldSelf.storage.medium', "'Persistent'")}`,
    isSatisfied: (next, before) =>
      (next.spec.storage?.medium ?? 'Persistent') === (before.spec.storage?.medium ?? 'Persistent'),
    message:
      'storage.medium cannot be changed after the cluster has formed: restore a backup into a new cluster that uses the other medium',
  },
  {
    name: 'storage-class-stays',
    field: 'spec',
    afterFormationOnly: true,
    cel: `${celReplaces('self')} || ${celReplaces('oldSelf')} || ${SAME_CLASS}`,
    isSatisfied: (next, before) =>
      replacesVolumes(next.spec) || replacesVolumes(before.spec) || isSameClass(next.spec, before.spec),
    message:
      'storage.storageClassName cannot be changed after the cluster has formed, because existing volumes keep their class: set storage.updateStrategy to Replace to replace the volumes one at a time',
  },
  {
    name: 'claim-template-stays',
    field: 'spec',
    afterFormationOnly: true,
    cel: FIXED_CLAIM_FIELDS.map((name) => celUnchanged(`storage.volumeClaimTemplate.spec.${name}`)).join(
      ' && ',
    ),
    isSatisfied: (next, before) =>
      FIXED_CLAIM_FIELDS.every((name) =>
        isDeepStrictEqual(
          next.spec.storage?.volumeClaimTemplate?.spec[name],
          before.spec.storage?.volumeClaimTemplate?.spec[name],
        ),
      ),
    message:
      'storage.volumeClaimTemplate.spec cannot be changed after the cluster has formed, except for the size: restore a backup into a new cluster with the desired volume settings',
  },
];

/**
 * Converts a quantity to bytes. An invalid quantity, which the schema normally rejects, becomes NaN and fails every
 * rule.
 */
function bytesOf(quantity: Quantity): number {
  return parseQuantity(quantity) ?? Number.NaN;
}
