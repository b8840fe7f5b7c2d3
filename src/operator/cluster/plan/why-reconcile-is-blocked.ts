import type { ConditionReason } from '../../../api/condition-reasons.ts';
import { CLUSTER_RULES } from '../../../api/validation/cluster-rules.ts';
import { findViolatedRule } from '../../../api/validation/rule-definition.ts';
import { migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../../model/etcd-version.ts';
import { isCommitted } from '../../../model/migration/migration-record.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';

/**
 * Returns why no changes are applied to the cluster, or undefined if the plan can be applied. Members keep running.
 *
 * @param unbuildable why no objects can be built from a spec that passes validation
 */
export function whyBlocked(
  { cluster, statefulSet, record }: ObservedCluster,
  unbuildable: Problem<ConditionReason> | undefined,
): Problem<ConditionReason> | undefined {
  if (cluster.metadata.deletionTimestamp !== undefined) {
    return { reason: 'Deleting', message: 'The cluster is being deleted.' };
  }
  const { fault } = cluster;
  if (fault !== undefined) {
    return invalid(`${fault.field} ${fault.message}`);
  }
  // A running cluster is not blocked by a validation rule that was added after its creation.
  const rules = CLUSTER_RULES.filter(
    ({ onCreateOnly }) => onCreateOnly !== true || statefulSet === undefined,
  );
  const broken = findViolatedRule(rules, cluster);
  if (broken !== undefined) {
    return invalid(`${broken.field}: ${broken.message}`);
  }
  const { version = DEFAULT_ETCD_VERSION } = cluster.spec;
  if (parseEtcdVersion(version) === undefined) {
    return invalid(
      `spec.version: "${version}" is not a valid etcd version; use a version such as ${DEFAULT_ETCD_VERSION}`,
    );
  }
  const migration = migrationOfCluster({ record });
  if (
    migration !== undefined &&
    migration.state !== 'Aborted' &&
    cluster.spec.migration === undefined &&
    !isCommitted(migration)
  ) {
    return invalid(
      'spec.migration was removed before the cutover. Put the field back, or delete this EtcdCluster, which aborts the migration',
    );
  }
  if (unbuildable !== undefined) {
    return unbuildable;
  }
  return cluster.spec.pause === true
    ? {
        reason: 'Paused',
        message:
          'Reconciliation is paused because spec.pause is true. Set it to false to apply changes again.',
      }
    : undefined;
}

function invalid(why: string): Problem<ConditionReason> {
  return {
    reason: 'SpecInvalid',
    message: `${why}. The operator applies no changes until the spec is corrected.`,
  };
}
