import { asExternalReason } from '../../../../api/condition-reasons.ts';
import { describeQuorumLoss } from '../../../../api/quorum-loss-text.ts';
import type { LostMember, QuorumLossStatus } from '../../../../api/types/cluster-status.ts';
import { desiredSizeOf, isEphemeral } from '../../../../cluster/desired-spec.ts';
import {
  adoptionOfCluster,
  formationOf,
  generationOf,
} from '../../../../cluster/members/cluster-formation-state.ts';
import { firstReport, isStuck } from '../../../../cluster/members/describe-pod-state.ts';
import {
  currentReports,
  describeLostData,
  findQuorumLossReport,
  isMajorityDataGone,
  QUORUM_CAN_RETURN,
  survivorsOf,
  unknownDataAdvice,
} from '../../../../cluster/members/detect-quorum-loss.ts';
import { mayVote, membershipOf } from '../../../../cluster/members/last-known-member-list.ts';
import {
  freshStatus,
  isAnyMemberServing,
  servesClients,
  whyUnhealthy,
} from '../../../../cluster/members/member-health.ts';
import {
  chooseSurvivor,
  NEWEST,
  rivalsOf,
  type Survivor,
  survivorSummary,
} from '../../../../model/surviving-member.ts';
import { type MissingVoters, missingText, missingVoters } from '../../../../model/voters-without-pods.ts';
import { hasFinished, recoveryNameOf, restoreInEffect } from '../../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../../runtime/timestamp.ts';
import { lastBackupMsOf } from './backup-condition.ts';
import { type Verdict, verdict } from './format-status-conditions.ts';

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
    // The fact remains while the agent tries another start.
    const { reason, message } =
      report.damage === undefined
        ? report.decision
        : { reason: 'DataDamaged', message: 'Too few members can start on their data to form a quorum.' };
    return verdict('True', asExternalReason(reason), `${message} ${remedyOf(observed)}`);
  }
  if (currentReports(observed).length === 0) {
    return verdict(
      'Unknown',
      'NobodyHeard',
      'Quorum is unknown: no member is serving, and no agent is responding.',
    );
  }

  const stuck = firstReport(
    observed,
    observed.pods.filter((pod) => isStuck(observed, pod)),
  );
  return stuck === undefined
    ? verdict('False', 'MembersStarting', 'The members are starting, and none is serving yet.')
    : verdict('Unknown', 'MembersStarting', `No member is serving yet. ${stuck}`);
}

function remedyOf(observed: ObservedCluster): string {
  const { namespace = 'default' } = observed.cluster.metadata;
  const loss = quorumLossOf(observed);
  const missing = votersScaledDown(observed);
  if (missing !== undefined && loss.cause === 'ScaledDown') {
    return `A scale-down is incomplete: ${missingText(missing)}. The operator does this automatically, and then continues the scale-down.`;
  }
  if (loss.nextRecovery === undefined) {
    return `A recovery is running. To see its progress, run \`kubectl --namespace ${namespace} get etcdrestore ${loss.restore} -o yaml\`.`;
  }

  const { survivor, warning = [] } = survivorToName(observed) ?? {};
  const recovery = { ...recoveryFields(observed, loss.nextRecovery), ...(survivor && { survivor }) };
  const command = recoveryCommand(observed, recovery);

  if (adoptionOfCluster(observed)?.rebuildFrom !== undefined) {
    return `If the rebuild from the data of ${survivor} has failed or was canceled, repeat it: ${command}.`;
  }
  if (loss.cause === 'DataCopied') {
    return [
      ...warning,
      `To make this copy an independent cluster, which does not affect the original, run ${command}.`,
    ].join(' ');
  }
  if (loss.cause === 'MembersUnreachable') {
    return [
      ...describeQuorumLoss(loss),
      'The operator does not recover automatically.',
      QUORUM_CAN_RETURN,
      ...warning,
    ].join(' ');
  }
  return [
    ...describeQuorumLoss(loss),
    'The operator does not recover automatically. If you can bring back the missing Pods and volumes, no data is lost.',
    ...warning,
    ...survivorAdvice(loss, command),
    ...(loss.survivors?.length === 0
      ? [...unknownDataAdvice(observed), restoreAdvice(observed, recovery)]
      : [backupAdvice(observed)]),
  ].join(' ');
}

function recoveryCommand({ cluster }: ObservedCluster, recovery: object): string {
  const { name, namespace = 'default' } = cluster.metadata;
  const patch = JSON.stringify({ spec: { recovery } });
  return `\`kubectl --namespace ${namespace} patch etcdcluster ${name} --type=merge --patch '${patch}'\``;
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

/** Returns the command for a cluster without a survivor. Only the plugin looks for one-time backups. */
function restoreAdvice(observed: ObservedCluster, recovery: object): string {
  const { name, namespace = 'default' } = observed.cluster.metadata;
  const lastMs = lastBackupMsOf(observed);
  return lastMs === 0
    ? `${backupAdvice(observed)} If it has a one-time backup, restore that backup; all later writes will be lost: \`kubectl etcd --namespace ${namespace} recover ${name} --from-backup\`.`
    : `Otherwise, restore the backup of ${timestampOf(lastMs)}; all later writes will be lost: ${recoveryCommand(observed, { ...recovery, from: 'Backup' })}.`;
}

function backupAdvice(observed: ObservedCluster): string {
  const lastMs = lastBackupMsOf(observed);
  return lastMs === 0
    ? 'This cluster has no completed scheduled backup.'
    : `Alternatively, set spec.recovery.from to Backup to restore the backup of ${timestampOf(lastMs)}; all later writes will be lost.`;
}

// `status.quorumLoss`: which members are lost, which survive, and how to request a recovery.

/** Describes a cluster that is known to have lost quorum. */
export function quorumLossOf(observed: ObservedCluster): QuorumLossStatus {
  const survivors = survivorsOf(observed);
  const lostMembers = membershipOf(observed)
    .members.filter((member) => mayVote(member) && !survivors.some(({ name }) => name === member.name))
    .map(({ name }) => lostMember(observed, name));
  const canStop = (name: string): boolean =>
    observed.pods.some((pod) => {
      const status = pod.name === name ? freshStatus(observed, pod) : undefined;
      return status !== undefined && (status.canStopEtcd === true || status.etcd.state === 'at-gate');
    });
  return {
    cause: causeOf(observed, survivors),
    lostMembers,
    survivors: survivors.map(survivorSummary),
    canRecoverFromSurvivor:
      survivors.length > 0 && (!isEphemeral(observed) || survivors.every(({ name }) => canStop(name))),
    ...recoveryOf(observed),
  };
}

/** Returns the voters that a scale-down left without Pods, if scaling up would restore quorum. */
function votersScaledDown(observed: ObservedCluster): MissingVoters | undefined {
  const ordinals = observed.pods.filter(({ deleting }) => !deleting).map(({ ordinal }) => ordinal);
  const missing = missingVoters(membershipOf(observed).members.filter(mayVote), ordinals);
  return missing !== undefined && missing.size > desiredSizeOf(observed) ? missing : undefined;
}

function causeOf(observed: ObservedCluster, survivors: readonly Survivor[]): QuorumLossStatus['cause'] {
  if (survivors.some(({ isCopy }) => isCopy)) {
    return 'DataCopied';
  }
  if (votersScaledDown(observed) !== undefined) {
    return 'ScaledDown';
  }
  if (survivors.some(({ rolledBackFrom }) => rolledBackFrom !== undefined)) {
    return 'VolumesRolledBack';
  }
  return isMajorityDataGone(observed) ? 'VolumesLost' : 'MembersUnreachable';
}

function lostMember(observed: ObservedCluster, name: string): LostMember {
  const pod = observed.pods.find((each) => each.name === name);
  if (pod === undefined) {
    return { name, message: 'Pod does not exist' };
  }
  const message = describeLostData(observed, name) ?? whyUnhealthy(observed, pod);
  const node = pod.nodeName === undefined ? {} : { node: pod.nodeName };
  return { name, message, ...node };
}

function recoveryOf(observed: ObservedCluster): Pick<QuorumLossStatus, 'restore' | 'nextRecovery'> {
  const running = restoreInEffect(observed);
  if (running !== undefined) {
    return { restore: running.name };
  }
  const { metadata, spec } = observed.cluster;
  const generation = (generationOf(observed) ?? 1) + 1;
  const nameOf = (attempt: number): string => recoveryNameOf(metadata.name, generation, attempt);
  const declared = spec.recovery?.generation === generation ? (spec.recovery.attempt ?? 1) : undefined;
  if (declared !== undefined && !hasFinished(observed, nameOf(declared))) {
    return { restore: nameOf(declared) };
  }
  let attempt = declared ?? 1;
  while (hasFinished(observed, nameOf(attempt))) {
    attempt += 1;
  }
  return { nextRecovery: { generation, attempt } };
}
