/** Queries about a cluster's restores, for the cluster reconciler. */

import { parseEtcdVersion } from '../../model/etcd-version.ts';
import { isOutagePlanned, type Transaction } from '../../model/restore-progress-record.ts';
import { nameEndingWith } from '../backup/run-name.ts';
import { tlsModeIn } from '../tls-mode.ts';
import type { ObservedCluster, ObservedStatefulSet } from './observed-cluster.ts';

/** Returns the running restore if it has begun to change the cluster. */
export function restoreInEffect({ record }: ObservedCluster): Transaction | undefined {
  const active = record.kind === 'present' ? record.restores?.active : undefined;
  return active?.kind === 'New' || (active?.cutover ?? active?.fenced) !== undefined ? active : undefined;
}

type Workload = Pick<ObservedStatefulSet, 'templateVersion' | 'templateImage' | 'replicas' | 'tls'>;

/** Returns the StatefulSet, or what the running restore has recorded about one that was deleted. */
export function workloadOf(observed: ObservedCluster): Workload | undefined {
  const recorded = restoreInEffect(observed)?.workload;
  if (observed.statefulSet !== undefined || recorded === undefined) {
    return observed.statefulSet;
  }
  const { version, image, replicas, tls } = recorded;
  return { templateVersion: parseEtcdVersion(version), templateImage: image, replicas, tls: tlsModeIn(tls) };
}

/**
 * Returns whether members are stopped for a restore. While they are, only a correction of the Pod template reaches
 * them, and no volume may be deleted.
 */
export function isFrozenForRestore(observed: ObservedCluster): boolean {
  return workloadOf(observed) !== undefined && isOutagePlanned(restoreInEffect(observed));
}

/** Returns the name of the EtcdRestore for `spec.recovery`, such as `demo-recovery-g2` or `demo-recovery-g2-a2`. */
export function recoveryNameOf(cluster: string, generation: number, attempt = 1): string {
  return nameEndingWith(cluster, `-recovery-g${generation}${attempt > 1 ? `-a${attempt}` : ''}`);
}

/** Returns whether the restore with this name has finished, regardless of its result. */
export function hasFinished({ record }: ObservedCluster, name: string): boolean {
  return record.kind === 'present' && record.restores?.history.some((each) => each.name === name) === true;
}
