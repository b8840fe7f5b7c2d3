/** Derives all conditions of a cluster from the observation, the plan and the results of the reconcile. */

import type { ClusterConditionType } from '../../../../api/types/cluster-status.ts';
import type { EtcdClusterSpec } from '../../../../api/types/etcd-cluster.ts';
import { desiredSizeOf } from '../../../../cluster/desired-spec.ts';
import { firstReport, whyPodsAreMissing } from '../../../../cluster/members/describe-pod-state.ts';
import { healthGapsOf } from '../../../../cluster/members/find-unhealthy-members.ts';
import { mayVote, membershipOf } from '../../../../cluster/members/last-known-member-list.ts';
import {
  freshStatus,
  isMember,
  lastStatus,
  leaderIdOf,
  servesClients,
} from '../../../../cluster/members/member-health.ts';
import { findConcentration, replaceCommandOf } from '../../../../cluster/members/member-nodes.ts';
import { formatEtcdVersion } from '../../../../model/etcd-version.ts';
import { patchCommand } from '../../../../resources/diagnosis/patch-command.ts';
import { COMPACTION_PATCH } from '../../../../resources/diagnosis/suggested-spec-patches.ts';
import type { ObservedCluster, ObservedPod } from '../../../../resources/read/observed-cluster.ts';
import type { Reconciled } from '../../plan/cluster-plan.ts';
import { isMigrating } from '../../plan/plan-migration.ts';
import { describeSurvey } from '../../plan/plan-preexisting-data-handling.ts';
import { versionToReplace } from '../../plan/plan-version.ts';
import { withMigration } from '../migration-status.ts';
import { authCondition } from './auth-condition.ts';
import { backupVerdict, predecessorVerdict, supersededVerdict } from './backup-condition.ts';
import { degradedCondition } from './degraded.ts';
import { failureOf, lossOfData } from './failed-phase-cause.ts';
import { type Finding, type Verdict, verdict } from './format-status-conditions.ts';
import { featuresOf, knownBugsOf } from './known-bugs.ts';
import { progressingCondition } from './progressing.ts';
import { quorumLostCondition } from './quorum-loss.ts';
import { describeTlsSwitch, tlsCondition } from './tls-condition.ts';

/** Returns one finding for each condition, in any state of the cluster and its spec. */
export function evaluateAllConditions(observed: ObservedCluster, plan: Reconciled): readonly Finding[] {
  const { matchesSpec: _, ...auth } = authCondition(observed, plan.auth);
  // A condition without a verdict is omitted.
  const verdicts: readonly (readonly [ClusterConditionType, Verdict | undefined])[] = [
    ['Available', available(observed, plan)],
    ['Ready', ready(observed, plan)],
    ['Progressing', progressingCondition(observed, plan)],
    ['Degraded', degradedCondition(observed)],
    ['QuorumLost', quorumLostCondition(observed)],
    ['DataLost', dataLost(observed)],
    ['UpgradeBlocked', upgradeBlocked(observed, plan)],
    ['TLSReady', tlsCondition(observed, plan)],
    ['AuthReady', auth],
    ['BackupReady', backupVerdict(observed)],
    ['PredecessorFound', predecessorVerdict(observed)],
    ['Superseded', supersededVerdict(observed)],
    ['CompactionNeeded', compactionVerdict(observed)],
    ['QuorumConcentrated', concentrationVerdict(observed)],
  ];
  const findings = verdicts.flatMap(([type, each]) => (each === undefined ? [] : { type, ...each }));
  return withMigration(observed, plan, findings);
}

/** Returns the Pods whose members are serving clients. */
export function servingPods(observed: ObservedCluster): readonly ObservedPod[] {
  return observed.pods.filter((pod) => servesClients(observed, pod));
}

function available(observed: ObservedCluster, plan: Reconciled): Verdict {
  const serving = servingPods(observed);
  if (serving.length > 0) {
    const verb = serving.length === 1 ? 'is' : 'are';
    return verdict(
      'True',
      'QuorumServes',
      `The cluster has quorum, and ${serving.map(({ name }) => name).join(', ')} ${verb} serving clients.`,
    );
  }

  const failure = failureOf(observed, plan);
  if (failure !== undefined) {
    return verdict('False', failure.reason, failure.message);
  }
  if (desiredSizeOf(observed) === 0) {
    return (
      stoppedByTakeover(observed) ??
      verdict(
        'False',
        'Hibernating',
        'The cluster is hibernated (spec.size is 0). No members are running, and all data is retained.',
      )
    );
  }

  const report =
    whyPodsAreMissing(observed)?.message ??
    describeSurvey(observed) ??
    firstReport(observed, observed.pods) ??
    'No agent has responded yet.';
  return verdict('False', 'NoMemberServes', report);
}

function stoppedByTakeover(observed: ObservedCluster): Verdict | undefined {
  const superseded = supersededVerdict(observed);
  return superseded && { ...superseded, status: 'False' };
}

/** Without a StatefulSet, a problem keeps the cluster from being ready even if it is not a failure yet. */
function obstacleOf(observed: ObservedCluster, plan: Reconciled): Reconciled['problem'] {
  return failureOf(observed, plan) ?? (observed.statefulSet === undefined ? plan.problem : undefined);
}

function ready(observed: ObservedCluster, plan: Reconciled): Verdict {
  const obstacle = obstacleOf(observed, plan);
  if (obstacle !== undefined) {
    return verdict('False', obstacle.reason, obstacle.message);
  }

  const size = desiredSizeOf(observed);
  const serving = servingPods(observed).length;
  if (size === 0) {
    const { length } = observed.pods;
    return length === 0
      ? (stoppedByTakeover(observed) ??
          verdict('True', 'AsWanted', 'The cluster is hibernated, as requested.'))
      : verdict(
          'False',
          'NotAsWanted',
          `Waiting for ${length === 1 ? '1 Pod' : `${length} Pods`} to terminate.`,
        );
  }

  const change = changeInProgress(observed, plan);
  if (change !== undefined) {
    return verdict('False', plan.blocked?.reason ?? 'RollingOut', change);
  }

  const { members, source } = membershipOf(observed);
  const isListed = source === 'none' || (members.length === size && members.every(mayVote));
  const listed = source === 'none' ? 'the member list is not known' : `the member list has ${members.length}`;
  if (serving !== size || observed.pods.length !== size || !isListed) {
    return verdict('False', 'NotAsWanted', `${serving} of ${size} desired members are serving; ${listed}.`);
  }

  const rejected = whyWritesAreRejected(observed);
  if (rejected !== undefined) {
    return verdict('False', 'WritesRefused', rejected);
  }
  const auth = authCondition(observed, plan.auth);
  if (!auth.matchesSpec) {
    return verdict('False', auth.reason, auth.message);
  }

  const summary =
    source === 'none'
      ? `All ${size} members are serving; ${listed}.`
      : `All ${size} voting members are serving.`;
  return verdict('True', 'AsWanted', summary);
}

/**
 * Returns why the Pods differ from the spec, even if every member is serving. A version or volumes that cannot be reached
 * do not count, because other conditions report them.
 */
function changeInProgress(observed: ObservedCluster, plan: Reconciled): string | undefined {
  const { version, rollout, volumes, blocked, problem, isHeldBack } = plan;
  const template = versionToReplace(observed, version);
  if (template !== undefined) {
    return `Changing the etcd version from ${formatEtcdVersion(template)} to ${formatEtcdVersion(version.version)}.`;
  }
  if (rollout.kind === 'unseen') {
    return 'Waiting for Kubernetes to process the latest change to the StatefulSet.';
  }
  if ('message' in rollout) {
    return rollout.message;
  }

  const heldBack = isHeldBack ? (blocked ?? problem ?? version.blocked)?.message : undefined;
  const isReplacing =
    volumes.kind !== 'none' && volumes.kind !== 'unsafe' && problem?.reason !== 'VolumeReplacementUnsafe';
  return (
    heldBack ??
    (observed.pods.length > 0 ? describeTlsSwitch(observed, plan) : undefined) ??
    (isHeldBack ? 'Waiting to apply the latest change to the spec.' : undefined) ??
    (isReplacing ? 'Replacing the volumes of the members, one at a time.' : undefined)
  );
}

function dataLost(observed: ObservedCluster): Verdict {
  const loss = lossOfData(observed);
  return loss === undefined
    ? verdict('False', 'NoLossSeen', 'No data loss that affects quorum has been detected.')
    : verdict('True', loss.reason, loss.message);
}

function upgradeBlocked(observed: ObservedCluster, { version }: Reconciled): Verdict {
  if (version.blocked?.reason === 'StepNotSupported') {
    return verdict('True', version.blocked.reason, version.blocked.message);
  }
  const bugs = knownBugsOf(version.version, featuresOf(observed));
  return bugs === undefined
    ? verdict(
        'False',
        'StepSupported',
        `The desired etcd version is ${formatEtcdVersion(version.desiredVersion)}.`,
      )
    : verdict('False', 'KnownBugs', bugs);
}

/** The alarms that make every member reject writes, as they appear in etcd's status (3.5–3.7). */
const WRITE_BLOCKING_ALARM = /alarm:(NOSPACE|CORRUPT)/;

/**
 * Returns why etcd rejects writes although its members are serving, and what the leader's agent is doing about it.
 * Returns undefined if there is no such alarm.
 */
function whyWritesAreRejected(observed: ObservedCluster): string | undefined {
  const errors = observed.pods.flatMap((pod) => freshStatus(observed, pod)?.etcd.errors ?? []);
  const alarm = errors
    .map((error) => WRITE_BLOCKING_ALARM.exec(error)?.[1])
    .find((name) => name !== undefined);
  if (alarm === undefined) {
    return undefined;
  }
  const leader = observed.pods.filter((pod) => isMember(observed, pod, leaderIdOf(observed)));
  return `etcd is rejecting writes because the ${alarm} alarm is active. ${firstReport(observed, leader) ?? ''}`.trimEnd();
}

/** Returns the CompactionNeeded verdict, which exists only while it is true. */
function compactionVerdict(observed: ObservedCluster): Verdict | undefined {
  const { metadata, spec } = observed.cluster;
  // The last report counts, so that the condition does not flap while an agent restarts.
  const isUncompacted = observed.pods.some((pod) => lastStatus(pod)?.isUncompacted === true);
  if (!isUncompacted || compactsAutomatically(spec)) {
    return undefined;
  }
  const command = patchCommand(`kubectl -n ${metadata.namespace}`, metadata.name, COMPACTION_PATCH);
  const message = `Nothing compacts the key history, and the database already uses more than a quarter of its quota. etcd rejects writes when the quota is full. To keep only one hour of history, run: ${command}`;
  return verdict('True', 'HistoryGrowing', message);
}

/** For etcd, a retention of zero disables compaction. */
function compactsAutomatically({ etcd }: EtcdClusterSpec): boolean {
  return /[1-9]/.test(etcd?.autoCompactionRetention ?? '');
}

/** Returns the QuorumConcentrated verdict, which exists only while it is true. */
function concentrationVerdict(observed: ObservedCluster): Verdict | undefined {
  const { cluster, pods, nodes = [] } = observed;
  const found = pods.length === desiredSizeOf(observed) ? findConcentration(pods, nodes) : undefined;
  if (found === undefined) {
    return undefined;
  }

  const command = replaceCommandOf(cluster, found.member.name);
  const remedy =
    healthGapsOf(observed).length === 0 && !isMigrating(observed)
      ? `To move ${found.member.name}, which then gets its data from the other members, run \`${command}\`.`
      : 'Move a member after the cluster has become fully healthy.';
  return verdict('True', 'SharedFailureDomain', `${found.message} ${remedy}`);
}
