import { asExternalReason } from '../../../../api/condition-reasons.ts';
import { describeQuorumLoss } from '../../../../api/quorum-loss-text.ts';
import type { QuorumLossStatus } from '../../../../api/types/cluster-status.ts';
import { desiredSizeOf } from '../../../../cluster/desired-spec.ts';
import { adoptionOfCluster, formationOf } from '../../../../cluster/members/cluster-formation-state.ts';
import { currentReports, findQuorumLossReport } from '../../../../cluster/members/detect-quorum-loss.ts';
import { isAnyMemberServing, servesClients } from '../../../../cluster/members/member-health.ts';
import { survivorsOf } from '../../../../cluster/members/quorum-loss-survivors.ts';
import { chooseSurvivor, NEWEST, rivalsOf } from '../../../../model/surviving-member.ts';
import { missingText } from '../../../../model/voters-without-pods.ts';
import { restoreInEffect } from '../../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../../runtime/timestamp.ts';
import { quorumLossOf, votersScaledDown } from '../quorum-loss-status.ts';
import { lastBackupMsOf } from './backup-condition.ts';
import type { Verdict } from './format-status-conditions.ts';
import { verdict } from './format-status-conditions.ts';

/**
 * Returns the QuorumLost condition: whether a formed cluster has lost quorum. A short election or a startup is not a
 * loss.
 */
export function quorumLostCondition(observed: ObservedCluster): Verdict {
  const isDeleting = observed.cluster.metadata.deletionTimestamp !== undefined;
  if (formationOf(observed) !== 'Formed' || desiredSizeOf(observed) === 0 || isDeleting) {
    return verdict(
      'False',
      'NoQuorumWanted',
      'Quorum is not required, because the cluster is hibernated, being deleted or not formed yet.',
    );
  }
  if (isAnyMemberServing(observed, servesClients)) {
    return verdict('False', 'QuorumServes', 'A quorum of the voting members is responding.');
  }
  const restore = restoreInEffect(observed);
  if (restore !== undefined) {
    // Before the cutover, a recovery has stopped the members of a cluster without quorum. After it, they are only
    // restarting.
    return restore.cutover === undefined
      ? verdict('True', 'RestoreUnderWay', `The cluster has lost quorum. ${remedyOf(observed)}`)
      : verdict('False', 'RestoreUnderWay', `The members are restarting for EtcdRestore ${restore.name}.`);
  }
  const report = findQuorumLossReport(observed);
  if (report !== undefined) {
    const { reason, message } = report.decision;
    return verdict('True', asExternalReason(reason), `${message} ${remedyOf(observed)}`);
  }
  return currentReports(observed).length === 0
    ? verdict(
        'Unknown',
        'NobodyHeard',
        'Quorum is unknown: no member is serving, and no agent is responding.',
      )
    : verdict('False', 'MembersStarting', 'The members are starting, and none is serving yet.');
}

function remedyOf(observed: ObservedCluster): string {
  const { name, namespace = 'default' } = observed.cluster.metadata;
  const loss = quorumLossOf(observed);
  const missing = votersScaledDown(observed);
  if (missing !== undefined && loss.cause === 'ScaledDown') {
    // The size of an EtcdCluster must be odd.
    const size = missing.size + 1 - (missing.size % 2);
    return `Scale the cluster back up: ${missingText({ ...missing, size })}. You can scale down again after quorum is restored.`;
  }
  if (loss.nextRecovery === undefined) {
    return `A recovery is running. To see its progress, run \`kubectl --namespace ${namespace} get etcdrestore ${loss.restore} -o yaml\`.`;
  }
  const { survivor, warning = [] } = survivorToName(observed) ?? {};
  const recovery = { ...recoveryFields(observed, loss.nextRecovery), ...(survivor && { survivor }) };
  const patch = JSON.stringify({ spec: { recovery } });
  const command = `\`kubectl --namespace ${namespace} patch etcdcluster ${name} --type=merge --patch '${patch}'\``;
  if (adoptionOfCluster(observed)?.rebuildFrom !== undefined) {
    return `If the rebuild from the data of ${survivor} has failed or was canceled, repeat it: ${command}.`;
  }
  if (loss.cause === 'DataCopied') {
    return [
      ...warning,
      `To make this copy an independent cluster, which does not affect the original, run ${command}.`,
    ].join(' ');
  }
  return [
    ...describeQuorumLoss(loss),
    'The operator does not recover automatically. If you can bring back the missing Pods and volumes, no data is lost.',
    ...warning,
    ...survivorAdvice(loss, command),
    backupAdvice(observed),
  ].join(' ');
}

/** Returns the survivor that the recovery must name, because it would not or must not select the newest log. */
function survivorToName(
  observed: ObservedCluster,
): { readonly survivor: string; readonly warning?: readonly string[] } | undefined {
  const adopted = adoptionOfCluster(observed)?.rebuildFrom;
  if (adopted !== undefined) {
    return { survivor: adopted };
  }
  const survivors = survivorsOf(observed);
  const newest = chooseSurvivor(NEWEST, survivors);
  const rivals = newest === undefined ? [] : rivalsOf(newest, survivors).map(({ name }) => name);
  return newest === undefined || rivals.length === 0
    ? undefined
    : {
        survivor: newest.name,
        warning: [
          `${rivals.join(', ')} may have writes that ${newest.name} lacks, so a recovery must name its survivor.`,
        ],
      };
}

/**
 * Returns the fields for the recovery patch. A merge patch keeps the fields of an earlier recovery unless it sets them
 * to null.
 */
function recoveryFields(
  { cluster }: ObservedCluster,
  { generation, attempt }: Required<QuorumLossStatus>['nextRecovery'],
) {
  const earlier = Object.fromEntries(Object.keys(cluster.spec.recovery ?? {}).map((field) => [field, null]));
  return { ...earlier, generation, from: 'Survivor', ...(attempt > 1 ? { attempt } : {}) };
}

function survivorAdvice(
  { canRecoverFromSurvivor, survivors = [] }: QuorumLossStatus,
  command: string,
): readonly string[] {
  if (canRecoverFromSurvivor) {
    return [
      `Otherwise, recover from a surviving member; writes that it did not receive will be lost: ${command}.`,
    ];
  }
  return survivors.length === 0
    ? []
    : [
        'Do not delete the surviving Pods: their storage is ephemeral, and their agents are too old to support a recovery. Save their data with etcdctl snapshot save.',
      ];
}

function backupAdvice(observed: ObservedCluster): string {
  const lastMs = lastBackupMsOf(observed);
  return lastMs === 0
    ? 'This cluster has no completed scheduled backup.'
    : `Alternatively, set spec.recovery.from to Backup to restore the backup of ${timestampOf(lastMs)}; all later writes will be lost.`;
}
