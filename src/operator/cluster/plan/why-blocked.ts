import type { ConditionReason } from '../../../api/condition-reasons.ts';
import { CLUSTER_RULES } from '../../../api/validation/cluster-rules.ts';
import { brokenRule } from '../../../api/validation/rule.ts';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../../model/etcd-version.ts';
import type { Problem } from '../../../model/problem.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';

/**
 * Why nothing of the cluster is changed, while its members run on; undefined if the plan is to be carried out.
 * @param unbuildable why no objects can be built from a spec that keeps all rules
 */
export function whyBlocked(
  { cluster, statefulSet }: ObservedCluster,
  unbuildable: Problem<ConditionReason> | undefined,
): Problem<ConditionReason> | undefined {
  if (cluster.metadata.deletionTimestamp !== undefined) {
    return { reason: 'Deleting', message: 'The cluster is being deleted.' };
  }
  const { fault } = cluster;
  if (fault !== undefined) {
    return invalid(`${fault.field} ${fault.message}; correct the spec`);
  }
  // What runs is not let go for a rule that came later.
  const rules = CLUSTER_RULES.filter(({ ofNew }) => ofNew !== true || statefulSet === undefined);
  const broken = brokenRule(rules, cluster);
  if (broken !== undefined) {
    return invalid(`${broken.field}: ${broken.message}`);
  }
  const { version = DEFAULT_ETCD_VERSION } = cluster.spec;
  if (parseEtcdVersion(version) === undefined) {
    return invalid(
      `spec.version: "${version}" is no version of etcd; name one such as ${DEFAULT_ETCD_VERSION}`,
    );
  }
  if (unbuildable !== undefined) {
    return unbuildable;
  }
  return cluster.spec.pause === true
    ? { reason: 'Paused', message: 'spec.pause is true: nothing is changed until it is false.' }
    : undefined;
}

function invalid(why: string): Problem<ConditionReason> {
  return { reason: 'SpecInvalid', message: `${why}. Until then nothing is changed.` };
}
