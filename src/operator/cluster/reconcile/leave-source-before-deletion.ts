/** Delays the deletion of a migrating cluster until its members have left the source, which would keep their votes. */

import type { ResourceType } from '../../../adapters/kube/resource-type.ts';
import { ABANDON_SOURCE_ANNOTATION } from '../../../api/annotations.ts';
import type { MigrationStatus } from '../../../api/types/migration.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { isCommitted } from '../../../model/migration/migration-record.ts';
import { podOfPeerUrl } from '../../../model/migration/source-members.ts';
import { STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import { objectNamesOf } from '../../../resources/object-names.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import { migrateCommandOf, migrationStatusOf } from '../plan/describe-migration.ts';
import { isFrozenForMigration, migrationSizeOf } from '../plan/plan-migration.ts';
import type { Announce } from '../plan/reconcile-result.ts';
import { advanceMigration } from './advance-migration.ts';
import type { Step } from './run-reconcile-steps.ts';
import { CONTINUE, runForEach, type StepContext, unlessChanged, waitFor } from './run-reconcile-steps.ts';

const NAMESPACE: ResourceType = { apiVersion: 'v1', kind: 'Namespace', plural: 'namespaces' };
/** The namespace is not watched, and an abort can end by a timeout. */
const POLL_MS = 2_000;

export const leaveSourceBeforeDeletion: Step<StepContext & { readonly announce: Announce }> = async (
  context,
  signal,
) => {
  const { observed, announce } = context;
  const { metadata, status: written } = observed.cluster;
  // Without the formation record, this is the last status.
  const status = migrationStatusOf(observed, {});
  if (status === undefined || formationOf(observed) === 'Blocked' || hasEnded(observed, status)) {
    // The status must say so too, because the record is deleted before the finalizer is removed.
    return status === undefined || written?.migration?.state === status.state
      ? CONTINUE
      : { kind: 'wait', why: 'reporting the end of the migration', afterMs: POLL_MS };
  }
  if (metadata.annotations?.[ABANDON_SOURCE_ANNOTATION] === 'true') {
    announce(
      'SourceNotLeft',
      `The cluster is deleted, but its members may still be listed in the source. ${removalAdvice(observed)}`,
    );
    return CONTINUE;
  }
  if (await isSourceDeletedToo(context, status, signal)) {
    return CONTINUE;
  }
  const end = await runForEach([restoreSize, advanceMigration], (step) => step(context, signal));
  const message = `The deletion is pending. ${whyPending(observed, status)}`;
  return end.kind === 'failed' ? end : waitFor('Deleting', message, POLL_MS);
};

/** Nothing else is applied during a deletion, but the members must run in order to leave. */
const restoreSize: Step = async ({ observed, writer }, signal) => {
  const { namespace, name, statefulSet } = observed;
  const replicas = migrationSizeOf(observed);
  if (!isFrozenForMigration(observed) || statefulSet === undefined || statefulSet.replicas >= replicas) {
    return CONTINUE;
  }
  const { apiVersion, kind } = STATEFUL_SET;
  const object = {
    apiVersion,
    kind,
    metadata: { namespace, name, uid: statefulSet.uid },
    spec: { replicas },
  };
  // A separate field manager leaves all other fields in place.
  return unlessChanged(
    'the StatefulSet',
    await writer.apply(STATEFUL_SET, object, signal, 'quorate-migration'),
  );
};

function hasEnded({ record }: ClusterObservation, { state, reason }: MigrationStatus): boolean {
  // Without the record, no agent can be allowed to join.
  const neverJoins = record.kind !== 'present' && (state === 'Checking' || state === 'BackingUp');
  return neverJoins || state === 'Completed' || (state === 'Aborted' && reason !== 'SourceDataLost');
}

/** Returns whether all members of the source are Pods in this namespace, and the namespace is being deleted. */
async function isSourceDeletedToo(
  { observed: { namespace }, reader }: StepContext,
  { sourceMembers = [] }: MigrationStatus,
  signal: AbortSignal,
): Promise<boolean> {
  const isLocal = (url: string): boolean => podOfPeerUrl(url, namespace)?.namespace === namespace;
  if (!sourceMembers.every(({ peerURL }) => isLocal(peerURL)) || sourceMembers.length === 0) {
    return false;
  }
  const found = await reader.read(NAMESPACE, { name: namespace }, signal);
  return found.kind === 'done' && found.value.metadata.deletionTimestamp !== undefined;
}

function whyPending(observed: ClusterObservation, status: MigrationStatus): string {
  const { namespace, name, pods, record } = observed;
  const abandon = `\`kubectl --namespace ${namespace} annotate etcdcluster ${name} ${ABANDON_SOURCE_ANNOTATION}=true\``;
  if (status.state === 'Aborted') {
    return `The source has lost data, and the volumes of this cluster may hold the last copy. Copy or retain the volumes, and then run ${abandon}.`;
  }
  if (record.kind !== 'present' || pods.every(({ deleting }) => deleting)) {
    return `No agent can confirm that the members of this cluster have left the source. ${removalAdvice(observed)} Then run ${abandon}.`;
  }
  return isCommitted(status)
    ? `The members of the source need this cluster for a quorum. To hand the cluster back to them, make sure that they all run, move your clients back, and run ${migrateCommandOf(observed, '--abort')}. To delete the cluster and stop the source, run ${abandon}.`
    : `${status.message} If the members cannot leave, check that the source has all data, because these volumes may hold the only copy. Then remove them with \`etcdctl member remove\`, and run ${abandon}.`;
}

function removalAdvice({ name, namespace }: ClusterObservation): string {
  return `Run \`etcdctl member list\` on the source, and remove every member whose peer URL contains ${objectNamesOf(name).peerService}.${namespace}.`;
}
