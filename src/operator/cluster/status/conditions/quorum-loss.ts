import { quoted } from '../../../../api/condition-reasons.ts';
import { lossSentences } from '../../../../api/quorum-loss-text.ts';
import type { QuorumLossStatus } from '../../../../api/types/cluster-status.ts';
import { missingText } from '../../../../model/missing-voters.ts';
import { restoreInEffect } from '../../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../../runtime/timestamp.ts';
import { formationOf } from '../../members/formation.ts';
import { anybodyServes, servesClients } from '../../members/member-health.ts';
import { currentReports, quorumComplaint } from '../../members/quorum-state.ts';
import { wantedSize } from '../../plan/plan-size.ts';
import { quorumLossOf, votersScaledDown } from '../quorum-loss-status.ts';
import type { Finding } from './conditions.ts';

/** The condition QuorumLost: whether a cluster that had a quorum has none. A short election or a start is no loss. */
export function quorumLost(observed: ObservedCluster): Finding {
  const isGoing = observed.cluster.metadata.deletionTimestamp !== undefined;
  if (formationOf(observed) !== 'Formed' || wantedSize(observed) === 0 || isGoing) {
    return answer('False', 'NoQuorumWanted', 'No quorum is needed now.');
  }
  if (anybodyServes(observed, servesClients)) {
    return answer('False', 'QuorumServes', 'A quorum of the voters answers.');
  }
  const restore = restoreInEffect(observed);
  if (restore !== undefined) {
    // A recovery has stopped the members of a cluster that had no quorum. After a cutover, they are only restarting.
    return restore.cutover === undefined
      ? answer('True', 'RestoreUnderWay', `There is no quorum. ${remedyOf(observed)}`)
      : answer('False', 'RestoreUnderWay', `The members are restarting for EtcdRestore ${restore.name}.`);
  }
  const complaint = quorumComplaint(observed);
  if (complaint !== undefined) {
    const { reason, message } = complaint.decision;
    return answer('True', quoted(reason), `${message} ${remedyOf(observed)}`);
  }
  return currentReports(observed).length === 0
    ? answer('Unknown', 'NobodyHeard', 'No member serves, and no agent answers.')
    : answer('False', 'MembersStarting', 'The members are starting; none of them serves yet.');
}

function remedyOf(observed: ObservedCluster): string {
  const { name, namespace = 'default' } = observed.cluster.metadata;
  const loss = quorumLossOf(observed);
  const missing = votersScaledDown(observed);
  if (missing !== undefined && loss.cause === 'ScaledDown') {
    // An EtcdCluster has an odd size.
    const size = missing.size + 1 - (missing.size % 2);
    return `Scale back: ${missingText({ ...missing, size })}, and then it can shrink again.`;
  }
  if (loss.nextRecovery === undefined) {
    return `A recovery is running. To see its progress, run \`kubectl --namespace ${namespace} get etcdrestore ${loss.restore} -o yaml\`.`;
  }
  const patch = JSON.stringify({ spec: { recovery: recoveryFields(observed, loss.nextRecovery) } });
  const command = `\`kubectl --namespace ${namespace} patch etcdcluster ${name} --type=merge --patch '${patch}'\``;
  if (loss.cause === 'DataCopied') {
    return `To make this copy an independent cluster, which does not affect the original, run ${command}.`;
  }
  return [
    ...lossSentences(loss),
    'The operator does not recover automatically. If you can bring back the missing Pods and volumes, no data is lost.',
    ...survivorAdvice(loss, command),
    backupAdvice(observed),
  ].join(' ');
}

/** A merge patch keeps the fields of an earlier recovery, unless it sets them to null. */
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
        'Do not delete the surviving Pods: their storage is ephemeral, and their agents are too old for a recovery. Save their data with etcdctl snapshot save.',
      ];
}

function backupAdvice({ schedules = [] }: ObservedCluster): string {
  const lastMs = Math.max(0, ...schedules.map(({ lastSuccessMs = 0 }) => lastSuccessMs));
  return lastMs === 0
    ? 'No schedule has backed it up.'
    : `Or restore the backup of ${timestampOf(lastMs)}, which loses all later writes, with from: Backup.`;
}

function answer(status: Finding['status'], reason: Finding['reason'], message: string): Finding {
  return { type: 'QuorumLost', status, reason, message };
}
