/** Compares the objects of a cluster that has had a long life with those of a new cluster with the same spec. */

import { isDeepStrictEqual } from 'node:util';
import { parseQuantity } from '../../src/api/quantity.ts';
import type { AnyModel } from '../support/any-object.ts';
import { isDeleting } from './monitor.ts';
import { Finding, type Snapshot } from './target.ts';

export const COMPARED_KINDS = [
  'StatefulSet',
  'Service',
  'PodDisruptionBudget',
  'NetworkPolicy',
  'CronJob',
  'Role',
  'RoleBinding',
  'ServiceAccount',
];

/** What Kubernetes allocates, what is immutable, and what identifies one cluster or its CA. */
const IGNORED =
  /^(clusterIPs?|nodePort|volumeClaimTemplates|etcd\.etcd\.io\/(applied-by|configuration|tried-at|volumes-to-delete))$/;
const IGNORED_VARIABLE = /^QUORATE_(CLUSTER_UID|TLS_.*_TRUST)$/;

/** @throws Finding */
export function compareObjects(used: readonly AnyModel[], fresh: readonly AnyModel[]): void {
  compareSpecs(normalize(used), normalize(fresh));
}

/** @throws Finding */
export function compareSpecs(used: AnyModel, fresh: AnyModel): void {
  const difference = findDifference(used, fresh, '');
  if (difference !== undefined) {
    throw new Finding('equalsNewCluster', difference);
  }
}

/** Checks that every Pod has the current template, and every volume the settings of the spec. @throws Finding */
export function compareMembers({ cluster, statefulSet, members, claims }: Snapshot): void {
  const { size, storageClassName, updateStrategy } = cluster.spec.storage;
  for (const { name, labels } of members.map(({ pod }) => pod.metadata)) {
    if (labels['controller-revision-hash'] !== statefulSet.status.updateRevision) {
      throw new Finding('equalsNewCluster', `${name} has an earlier template`);
    }

    const { spec } =
      claims.find((claim) => claim.metadata.name === `data-${name}` && !isDeleting(claim)) ?? {};
    const spareBytes =
      (parseQuantity(spec?.resources.requests.storage ?? size) ?? 0) - (parseQuantity(size) ?? 0);
    const isOther = spareBytes > 0 || spec?.storageClassName !== storageClassName;
    if (spareBytes < 0 || (isOther && updateStrategy === 'Replace')) {
      throw new Finding('equalsNewCluster', `the PVC of ${name} has ${JSON.stringify(spec)}`);
    }
  }
}

function normalize(objects: readonly AnyModel[]): AnyModel {
  const own = objects.filter(({ metadata }) => metadata.ownerReferences?.[0]?.kind === 'EtcdCluster');
  return Object.fromEntries(
    own.map(({ metadata: { name, namespace, labels, annotations = {} }, status: _, ...content }) => {
      const text = JSON.stringify({ labels, annotations, ...content }, (key, value) =>
        IGNORED.test(key) || IGNORED_VARIABLE.test(value?.name) ? undefined : value,
      );
      return [`${content.kind}/${name}`, JSON.parse(text.replaceAll(namespace, 'NAMESPACE'))];
    }),
  );
}

function findDifference(used: AnyModel, fresh: AnyModel, path: string): string | undefined {
  if (isDeepStrictEqual(used, fresh)) {
    return undefined;
  }
  if (typeof used !== 'object' || typeof fresh !== 'object' || used === null || fresh === null) {
    return `${path} is ${JSON.stringify(used)}, but a new cluster has ${JSON.stringify(fresh)}`;
  }
  return Object.keys({ ...used, ...fresh })
    .map((key) => findDifference(used[key], fresh[key], `${path}${path && '.'}${key}`))
    .find((difference) => difference !== undefined);
}
