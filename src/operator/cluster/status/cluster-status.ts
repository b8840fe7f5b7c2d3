/**
 * Computes the complete status of a cluster in every reconcile, as a pure function of the observation and the results.
 */

import type { EtcdClusterStatus } from '../../../api/types/cluster-status.ts';
import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { clusterIdOf, generationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { firstReport } from '../../../cluster/members/describe-pod-state.ts';
import { freshStatus } from '../../../cluster/members/member-health.ts';
import { leaderOf, memberStatuses } from '../../../cluster/members/member-statuses.ts';
import { formatEtcdVersion } from '../../../model/etcd-version.ts';
import { serviceHostOf } from '../../../model/member-names-and-urls.ts';
import { isAgentWarningReason } from '../../../resources/diagnosis/classify-agent-reasons.ts';
import { shortened } from '../../../resources/diagnosis/sentences.ts';
import { objectNamesOf } from '../../../resources/object-names.ts';
import { restoreInEffect } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';
import { migrationStatusOf } from '../plan/describe-migration.ts';
import type { Reconciled } from '../plan/reconcile-result.ts';
import { clusterPhase } from './cluster-phase.ts';
import { lastBackupMsOf } from './conditions/backup-condition.ts';
import { servingPods } from './conditions/evaluate-all-conditions.ts';
import { failureOf } from './conditions/failed-phase-cause.ts';
import { conditionsOf, type Finding, worstMessage } from './conditions/format-status-conditions.ts';
import { quorumLossOf } from './quorum-loss-status.ts';

/** Operator settings, and values that are derived from the cluster's name. */
export type StatusSettings = {
  readonly clusterDomain: string;
  readonly selector: string;
  readonly clientPort: number;
};

/** Returns the status without `lastUpdateTime` (see `statusChange`). */
export function clusterStatus(
  observed: ObservedCluster,
  plan: Reconciled,
  findings: readonly Finding[],
  settings: StatusSettings,
): EtcdClusterStatus {
  const { generation: observedGeneration } = observed.cluster.metadata;
  const { id: leaderID, name: leader } = leaderOf(observed);
  const clusterID = clusterIdOf(observed);
  const generation = generationOf(observed);
  const { running, version } = plan.version;
  const message = messageOf(observed, plan, findings);
  const migration = migrationStatusOf(observed, plan);
  const lastBackupMs = lastBackupMsOf(observed);
  return {
    phase: clusterPhase(observed, plan, findings),
    size: desiredSizeOf(observed),
    currentReplicas: observed.pods.length,
    readyReplicas: servingPods(observed).length,
    ...(leader === undefined ? {} : { leader }),
    ...(leaderID === undefined ? {} : { leaderID }),
    ...(clusterID === undefined ? {} : { clusterID }),
    clientEndpoints: clientEndpoints(observed, settings),
    members: memberStatuses(observed),
    conditions: conditionsOf(observed, findings),
    ...(findings.some(({ type, status }) => type === 'QuorumLost' && status !== 'False')
      ? { quorumLoss: quorumLossOf(observed) }
      : {}),
    ...(migration === undefined ? {} : { migration }),
    ...(observed.takeover === undefined ? {} : { takeover: observed.takeover }),
    ...(message === '' ? {} : { message }),
    ...(running === undefined ? {} : { version: `v${formatEtcdVersion(running)}` }),
    targetVersion: `v${formatEtcdVersion(version)}`,
    ...(generation === undefined ? {} : { generation }),
    selector: settings.selector,
    ...(lastBackupMs === 0 ? {} : { lastBackupTime: timestampOf(lastBackupMs) }),
    ...(observedGeneration === undefined ? {} : { observedGeneration }),
  };
}

/**
 * Returns `status.message`. In the phase `Failed`, the message is the cause of the failure, regardless of other
 * problems.
 */
function messageOf(observed: ObservedCluster, plan: Reconciled, findings: readonly Finding[]): string {
  const cause = failureOf(observed, plan) ?? plan.problem;
  if (cause !== undefined) {
    return shortened(cause.message);
  }
  // Members that restart for a restore report a missing quorum, which is expected.
  const restore = restoreInEffect(observed);
  return restore === undefined
    ? worstMessage(findings) || shortened(earlyWarning(observed) ?? standingWarning(findings) ?? '')
    : `EtcdRestore ${restore.name} is in state ${restore.state}. See its status for details.`;
}

/** Returns an agent's warning about a problem that does not affect the cluster yet. */
function earlyWarning(observed: ObservedCluster): string | undefined {
  const warning = observed.pods.filter((pod) =>
    isAgentWarningReason(freshStatus(observed, pod)?.decision.reason ?? ''),
  );
  return firstReport(observed, warning);
}

function standingWarning(findings: readonly Finding[]): string | undefined {
  return findings.find(({ reason }) => reason === 'PasswordsUnencrypted')?.message;
}

/** Returns the client endpoints. There are none until the StatefulSet exists. */
function clientEndpoints(
  { cluster, statefulSet }: ObservedCluster,
  { clusterDomain, clientPort }: StatusSettings,
): readonly string[] {
  const { name, namespace = 'default' } = cluster.metadata;
  const host = serviceHostOf(objectNamesOf(name).clientService, namespace, clusterDomain);
  return statefulSet === undefined
    ? []
    : [`${statefulSet.tls.client === 'tls' ? 'https' : 'http'}://${host}:${clientPort}`];
}
