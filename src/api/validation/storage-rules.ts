/** Rules about where members keep their data. */
import { isDeepStrictEqual } from 'node:util';
import {
  LOG_AHEAD_BYTES,
  LOG_BYTES_MIN,
  quotaFitting,
  USABLE_SHARE,
  VOLUME_BYTES_MIN,
} from '../../model/space-budget.ts';
import { celDouble, celNumberOf, numberOf } from '../quantity.ts';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { Quantity } from '../types/kubernetes.ts';
import type { StorageSpec } from '../types/storage-spec.ts';
import { given, ifGiven, unchanged } from './cel.ts';
import type { Rule, Transition } from './rule.ts';

/** Size of a volume where nobody says otherwise. */
export const VOLUME_SIZE_DEFAULT = '10Gi';

/** What of a claim is fixed once the volume exists. */
const FIXED_CLAIM_FIELDS = ['accessModes', 'selector', 'volumeMode', 'volumeAttributesClassName'] as const;

const TEMPLATE_SIZE = 'storage.volumeClaimTemplate.spec.resources.requests';

/** The size asked for of each member's volume. */
export function volumeSizeOf(storage: StorageSpec | undefined): Quantity {
  const requested = storage?.volumeClaimTemplate?.spec.resources?.requests?.['storage'];
  return storage?.size ?? requested ?? VOLUME_SIZE_DEFAULT;
}

/** The StorageClass asked for; undefined for the default one. */
export function storageClassOf(storage: StorageSpec | undefined): string | undefined {
  return storage?.storageClassName ?? storage?.volumeClaimTemplate?.spec.storageClassName;
}

/** `volumeSizeOf` in CEL, in bytes; `root` is the path of a spec. */
export function celVolumeSize(root: string): string {
  const [size, requests] = [`${root}.storage.size`, `${root}.${TEMPLATE_SIZE}`];
  const requested = `${given(requests)} && 'storage' in ${requests}`;
  const otherwise = `(${requested} ? ${celNumberOf(`${requests}['storage']`)} : ${celDouble(bytesOf(VOLUME_SIZE_DEFAULT))})`;
  return ifGiven(size, celNumberOf(size), otherwise);
}

/** `storageClassOf` in CEL, as a list of none or one. */
function celStorageClass(root: 'self' | 'oldSelf'): string {
  const [own, template] = [
    `${root}.storage.storageClassName`,
    `${root}.storage.volumeClaimTemplate.spec.storageClassName`,
  ];
  return ifGiven(own, `[${own}]`, ifGiven(template, `[${template}]`, '[]'));
}

/** Whether the volume holds the quota, in CEL; one that is left out follows from the volume. */
function celQuotaFits(): string {
  const quota = 'self.etcd.quotaBackendBytes';
  const usable = `${celVolumeSize('self')} * ${celDouble(USABLE_SHARE)} - ${celDouble(LOG_BYTES_MIN)}`;
  return ifGiven(quota, `${usable} >= 2.0 * ${celNumberOf(quota)}`, 'true');
}

/** Whether these resources limit what a container may write to its node, in CEL. */
function limitsNodeStorage(path: string): string {
  return `${given(`${path}.limits`)} && 'ephemeral-storage' in ${path}.limits`;
}

function quotaFits({ storage, etcd }: EtcdClusterSpec): boolean {
  const quota = etcd?.quotaBackendBytes;
  return quota === undefined || quotaFitting(bytesOf(volumeSizeOf(storage))) >= Math.floor(bytesOf(quota));
}

const QUOTA_TOO_LARGE =
  'etcd.quotaBackendBytes is too large for storage.size (10Gi when absent), which has to hold the database twice and its log: leave the quota out to have what fits, or make storage.size 2.3 times the quota and 436Mi more, such as 5Gi for 2Gi and 19Gi for 8Gi';

export const STORAGE_RULES: readonly Rule<EtcdClusterSpec>[] = [
  {
    name: 'volume-holds-etcd',
    field: 'spec',
    ofNew: true,
    cel: `${celVolumeSize('self')} >= ${celDouble(VOLUME_BYTES_MIN)}`,
    isKept: ({ spec }) => bytesOf(volumeSizeOf(spec.storage)) >= VOLUME_BYTES_MIN,
    message:
      'storage.size must be at least 512Mi: the log of an etcd takes 192 MB whatever it stores, and the same again where a member joins anew',
  },
  {
    name: 'quota-fits-volume',
    field: 'spec',
    ofNew: true,
    cel: celQuotaFits(),
    isKept: ({ spec }) => quotaFits(spec),
    message: QUOTA_TOO_LARGE,
  },
  {
    name: 'ephemeral-storage-holds-volume',
    field: 'spec',
    ofNew: true,
    cel: `!(${given('self.storage.medium')} && self.storage.medium == 'Ephemeral' && ${limitsNodeStorage('self.resources')}) || ${celNumberOf("self.resources.limits['ephemeral-storage']")} >= ${celVolumeSize('self')} + ${celDouble(LOG_AHEAD_BYTES)}`,
    isKept: ({ spec: { storage, resources } }) => {
      const limit = resources?.limits?.['ephemeral-storage'];
      return (
        storage?.medium !== 'Ephemeral' ||
        limit === undefined ||
        bytesOf(limit) >= bytesOf(volumeSizeOf(storage)) + LOG_AHEAD_BYTES
      );
    },
    message:
      'resources.limits.ephemeral-storage counts the data of storage.medium Ephemeral, too, and Kubernetes evicts the Pod beyond it: make it storage.size and 4Gi, or remove it',
  },
  {
    name: 'ephemeral-storage-of-both',
    field: 'spec',
    cel: `!(${given('self.storage.medium')} && self.storage.medium == 'Ephemeral' && ${limitsNodeStorage('self.agent.resources')}) || (${limitsNodeStorage('self.resources')})`,
    isKept: ({ spec: { storage, resources, agent } }) =>
      storage?.medium !== 'Ephemeral' ||
      agent?.resources?.limits?.['ephemeral-storage'] === undefined ||
      resources?.limits?.['ephemeral-storage'] !== undefined,
    message:
      'agent.resources.limits.ephemeral-storage alone would be the limit of the whole Pod, the data of storage.medium Ephemeral included: set resources.limits.ephemeral-storage, too, or remove it',
  },
  {
    name: 'ephemeral-has-no-claims',
    field: 'spec.storage',
    cel: "!has(self.medium) || self.medium != 'Ephemeral' || !(has(self.storageClassName) || has(self.volumeClaimTemplate) || has(self.retentionPolicy))",
    isKept: ({ spec: { storage } }) =>
      storage?.medium !== 'Ephemeral' ||
      (storage.storageClassName === undefined &&
        storage.volumeClaimTemplate === undefined &&
        storage.retentionPolicy === undefined),
    message:
      'storage.medium Ephemeral has no claims: remove storageClassName, volumeClaimTemplate and retentionPolicy, or use Persistent',
  },
  {
    name: 'ephemeral-never-hibernates',
    field: 'spec',
    cel: "!(has(self.size) && self.size == 0 && has(self.storage) && has(self.storage.medium) && self.storage.medium == 'Ephemeral')",
    isKept: ({ spec: { size, storage } }) => size !== 0 || storage?.medium !== 'Ephemeral',
    message:
      'size 0 would lose all data with storage.medium Ephemeral, which lives as long as the Pods: keep at least 1 member, or delete the cluster',
  },
];

export const STORAGE_TRANSITIONS: readonly Transition<EtcdClusterSpec>[] = [
  {
    name: 'quota-stays-fitting',
    field: 'spec',
    // The API server bounds what a rule may cost, and each number that is read out of a text costs a third of that.
    cel: `${unchanged('etcd.quotaBackendBytes')} || ${celQuotaFits()}`,
    isKept: (next, before) =>
      isDeepStrictEqual(next.spec.etcd?.quotaBackendBytes, before.spec.etcd?.quotaBackendBytes) ||
      quotaFits(next.spec),
    message: QUOTA_TOO_LARGE,
  },
  {
    name: 'volumes-only-grow',
    field: 'spec',
    ofFormed: true,
    cel: `${celVolumeSize('self')} >= ${celVolumeSize('oldSelf')}`,
    isKept: (next, before) =>
      bytesOf(volumeSizeOf(next.spec.storage)) >= bytesOf(volumeSizeOf(before.spec.storage)),
    message:
      'storage.size can only grow, since volumes cannot shrink (10Gi is assumed when absent): keep the size, or restore a backup into a new cluster with smaller volumes',
  },
  {
    name: 'medium-stays',
    field: 'spec',
    ofFormed: true,
    cel: `${ifGiven('self.storage.medium', 'self.storage.medium', "'Persistent'")} == ${ifGiven('oldSelf.storage.medium', 'oldSelf.storage.medium', "'Persistent'")}`,
    isKept: (next, before) =>
      (next.spec.storage?.medium ?? 'Persistent') === (before.spec.storage?.medium ?? 'Persistent'),
    message:
      'storage.medium cannot change on a living cluster: restore a backup into a new cluster that has the other medium',
  },
  {
    name: 'storage-class-stays',
    field: 'spec',
    ofFormed: true,
    cel: `${celStorageClass('self')} == ${celStorageClass('oldSelf')}`,
    isKept: (next, before) => storageClassOf(next.spec.storage) === storageClassOf(before.spec.storage),
    message:
      'storage.storageClassName cannot change once the cluster is formed, since volumes keep their class: restore a backup into a new cluster that names the other class',
  },
  {
    name: 'claim-template-stays',
    field: 'spec',
    ofFormed: true,
    cel: FIXED_CLAIM_FIELDS.map((name) => unchanged(`storage.volumeClaimTemplate.spec.${name}`)).join(' && '),
    isKept: (next, before) =>
      FIXED_CLAIM_FIELDS.every((name) =>
        isDeepStrictEqual(
          next.spec.storage?.volumeClaimTemplate?.spec[name],
          before.spec.storage?.volumeClaimTemplate?.spec[name],
        ),
      ),
    message:
      'storage.volumeClaimTemplate.spec cannot change but for its size: restore a backup into a new cluster whose volumes are as you want them',
  },
];

/** The schema admits nothing that is no quantity; such a value, met all the same, keeps no rule. */
function bytesOf(quantity: Quantity): number {
  return numberOf(quantity) ?? Number.NaN;
}
