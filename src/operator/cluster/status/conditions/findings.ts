/** All conditions of a cluster, derived from what was observed, planned and done. */

import { formatEtcdVersion } from '../../../../model/etcd-version.ts';
import type { ObservedCluster, ObservedPod } from '../../../../resources/read/observed-cluster.ts';
import { servesClients } from '../../members/member-health.ts';
import { mayVote, membershipOf } from '../../members/membership.ts';
import { whyPodsAreMissing } from '../../members/missing-pods.ts';
import { firstReport } from '../../members/pod-report.ts';
import { wantedSize } from '../../plan/plan-size.ts';
import { isSameVersion } from '../../plan/plan-version.ts';
import type { Reconciled } from '../../plan/reconcile-result.ts';
import { authVerdict } from './auth-condition.ts';
import { backupVerdict, predecessorVerdict } from './backup-condition.ts';
import type { Finding } from './conditions.ts';
import { degraded } from './degraded.ts';
import { failureOf, lossOfData } from './failure.ts';
import { featuresOf, knownBugsOf } from './known-bugs.ts';
import { progressing } from './progressing.ts';
import { quorumLost } from './quorum-loss.ts';
import { refusedWrites } from './refused-writes.ts';
import { tlsVerdict } from './tls-condition.ts';

/** One finding for each condition, whatever state the cluster and its spec are in. */
export function findingsOf(observed: ObservedCluster, plan: Reconciled): readonly Finding[] {
  const auth = authVerdict(observed, plan.auth);
  const backup = backupVerdict(observed);
  const predecessor = predecessorVerdict(observed);
  return [
    available(observed, plan),
    ready(observed, plan),
    progressing(observed, plan),
    degraded(observed),
    quorumLost(observed),
    dataLost(observed),
    upgradeBlocked(observed, plan),
    { type: 'TLSReady', ...tlsVerdict(observed, plan) },
    { type: 'AuthReady', status: auth.status, reason: auth.reason, message: auth.message },
    ...(backup === undefined ? [] : [{ type: 'BackupReady' as const, ...backup }]),
    ...(predecessor === undefined ? [] : [{ type: 'PredecessorFound' as const, ...predecessor }]),
  ];
}

/** The Pods whose members serve clients. */
export function servingPods(observed: ObservedCluster): readonly ObservedPod[] {
  return observed.pods.filter((pod) => servesClients(observed, pod));
}

function available(observed: ObservedCluster, plan: Reconciled): Finding {
  const serving = servingPods(observed);
  if (serving.length > 0) {
    const verb = serving.length === 1 ? 'serves' : 'serve';
    return found(
      'Available',
      'True',
      'QuorumServes',
      `${serving.map(({ name }) => name).join(', ')} ${verb} with a quorum.`,
    );
  }
  const failure = failureOf(observed, plan);
  if (failure !== undefined) {
    return found('Available', 'False', failure.reason, failure.message);
  }
  if (wantedSize(observed) === 0) {
    return found('Available', 'False', 'Hibernating', 'The size is 0: no member runs, and all data is kept.');
  }
  const report =
    whyPodsAreMissing(observed)?.message ??
    firstReport(observed, observed.pods) ??
    'No agent has answered yet.';
  return found('Available', 'False', 'NoMemberServes', report);
}

function ready(observed: ObservedCluster, plan: Reconciled): Finding {
  const failure = failureOf(observed, plan);
  if (failure !== undefined) {
    return found('Ready', 'False', failure.reason, failure.message);
  }
  const size = wantedSize(observed);
  const serving = servingPods(observed).length;
  if (size === 0) {
    const { length } = observed.pods;
    return length === 0
      ? found('Ready', 'True', 'AsWanted', 'Hibernating, as wanted.')
      : found('Ready', 'False', 'NotAsWanted', `${length} Pods are still stopping.`);
  }
  const change = changeUnderWay(observed, plan);
  if (change !== undefined) {
    return found('Ready', 'False', 'RollingOut', change);
  }
  const { members, source } = membershipOf(observed);
  const isListed = source === 'nobody' || (members.length === size && members.every(mayVote));
  const listed =
    source === 'nobody' ? 'the member list is not known' : `${members.length} are in the member list`;
  if (serving !== size || observed.pods.length !== size || !isListed) {
    return found('Ready', 'False', 'NotAsWanted', `${serving} of ${size} wanted members serve; ${listed}.`);
  }
  const refused = refusedWrites(observed);
  if (refused !== undefined) {
    return found('Ready', 'False', 'WritesRefused', refused);
  }
  const auth = authVerdict(observed, plan.auth);
  if (!auth.isAsWanted) {
    return found('Ready', 'False', auth.reason, auth.message);
  }
  const whole =
    source === 'nobody'
      ? `All ${size} members serve; ${listed}.`
      : `All ${size} members are voters and serve.`;
  return found('Ready', 'True', 'AsWanted', whole);
}

/** What still differs from the spec although every member serves. A version that is blocked does not count. */
function changeUnderWay(observed: ObservedCluster, { version, rollout }: Reconciled): string | undefined {
  const template = observed.statefulSet?.templateVersion;
  if (template !== undefined && !isSameVersion(template, version.version)) {
    return `Going from ${formatEtcdVersion(template)} to ${formatEtcdVersion(version.version)}.`;
  }
  if (rollout.kind === 'unseen') {
    return 'Kubernetes has not processed the last change of the StatefulSet yet.';
  }
  return 'message' in rollout ? rollout.message : undefined;
}

function dataLost(observed: ObservedCluster): Finding {
  const loss = lossOfData(observed);
  return loss === undefined
    ? found('DataLost', 'False', 'NoLossSeen', 'No quorum is known to have lost its data.')
    : found('DataLost', 'True', loss.reason, loss.message);
}

function upgradeBlocked(observed: ObservedCluster, { version }: Reconciled): Finding {
  if (version.blocked?.reason === 'StepNotSupported') {
    return found('UpgradeBlocked', 'True', version.blocked.reason, version.blocked.message);
  }
  const bugs = knownBugsOf(version.version, featuresOf(observed));
  return bugs === undefined
    ? found(
        'UpgradeBlocked',
        'False',
        'StepSupported',
        `Version ${formatEtcdVersion(version.wanted)} is wanted.`,
      )
    : found('UpgradeBlocked', 'False', 'KnownBugs', bugs);
}

function found(
  type: Finding['type'],
  status: Finding['status'],
  reason: Finding['reason'],
  message: string,
): Finding {
  return { type, status, reason, message };
}
