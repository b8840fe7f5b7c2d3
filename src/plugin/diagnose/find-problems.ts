/** Finds the problems of a cluster, and orders causes before their consequences. */

import { asExternalReason } from '../../api/condition-reasons.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import { worstCondition } from '../../api/worst-condition.ts';
import { lostNodeText, replaceCommandOf } from '../../cluster/members/member-nodes.ts';
import { podNameOf } from '../../model/member-names-and-urls.ts';
import { KEEPS_DATA } from '../../model/restore/deliver-restored-data.ts';
import {
  isAgentWarningReason,
  needsManualIntervention,
} from '../../resources/diagnosis/classify-agent-reasons.ts';
import { findCause, withRemedy } from '../../resources/diagnosis/look-up-problem-advice.ts';
import {
  canReplace,
  hangingMembers,
  unavailableOperator,
} from '../../resources/diagnosis/suggested-command-builders.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { ClusterProblem, Observation } from '../inspect/observed-cluster-state.ts';
import { isInTransition } from './recognize-operations-in-progress.ts';
import { contradictionsOf, stalenessOf } from './stale-status.ts';

/** A new Pod is briefly unschedulable while its volume is provisioned. */
const PROVISIONING_MS_MAX = 60_000;

/** Returns all problems of the cluster, or only the problems of `member`. */
export function findClusterProblems(observation: Observation, member?: string): readonly ClusterProblem[] {
  const claims = findUnboundPvcs(observation);
  const memberProblems = [
    ...claims,
    // If a Pod is waiting for its PVC, the PVC's Event is more specific.
    ...findStuckPods(observation).filter((each) => claims.every((claim) => claim.member !== each.member)),
    ...findMissingPods(observation),
    ...findAgentReports(observation, needsManualIntervention),
  ];
  if (observation.release !== undefined) {
    return findReleaseProblems(observation, [...memberProblems, ...findWarnings(observation)], member);
  }

  const operatorProblems = findOperatorProblems(observation);
  const blockers = operatorProblems.length > 0 ? [] : findMissingSecretsAccess(observation);
  if (member !== undefined) {
    const own = [...memberProblems, ...findWarnings(observation)].filter((each) => each.member === member);
    const found = own.length > 0 ? own : findUnreadyMember(observation, member);
    return found.length === 0 ? [] : [...blockers, ...found];
  }

  return distinct([
    ...blockers,
    ...findTrueConditions(observation, { Superseded: 'TakenOver', DataLost: 'DataLost' }),
    ...memberProblems,
    ...findHungMembers(observation),
    ...contradictionsOf(observation).filter(
      ({ member }) => member === undefined || memberProblems.every((each) => each.member !== member),
    ),
    ...operatorProblems,
    // The conditions of a stale status may no longer apply.
    ...(operatorProblems.length > 0 ? [] : conditions(observation, memberProblems)),
    ...waitingRestores(observation),
    ...failingBackups(observation),
    ...findWarnings(observation),
    ...interruptedArchives(observation),
  ]);
}

/** The Pod of a member explains more than its agent does, but an expired certificate explains both. */
function findReleaseProblems(
  { release }: Observation,
  known: readonly ClusterProblem[],
  member: string | undefined,
): readonly ClusterProblem[] {
  const problems = release?.problems ?? [];
  const expired = problems.filter(({ reason }) => reason === 'CertificateExpired');
  const others = problems.filter(
    (each) => each.member === undefined || known.every((it) => it.member !== each.member),
  );
  const all = distinct([...expired, ...known, ...others]);
  return member === undefined ? all : all.filter((each) => each.member === member);
}

/** The advice of the diagnosis table names fields of an EtcdCluster, which a release does not have. */
function adviserOf(release: Observation['release']): typeof withRemedy {
  return release === undefined ? withRemedy : (text) => text.replace(/[^.!?]$/, '$&.');
}

function distinct(problems: readonly ClusterProblem[]): readonly ClusterProblem[] {
  return problems.filter(
    ({ reason, member, object }, index) =>
      problems.findIndex(
        (each) => each.reason === reason && each.member === member && each.object === object,
      ) === index,
  );
}

export function trueCondition({ status }: Observation['cluster'], type: string): Condition | undefined {
  return status?.conditions?.find((each) => each.type === type && each.status === 'True');
}

/** A takeover and lost data come before the Pods, because fixing the Pods does not help with either. */
function findTrueConditions(
  { cluster }: Observation,
  reasons: Readonly<Record<string, ClusterProblem['reason']>>,
): readonly ClusterProblem[] {
  return Object.entries(reasons).flatMap(([type, reason]) => {
    const found = trueCondition(cluster, type);
    return found === undefined ? [] : [{ reason, message: found.message }];
  });
}

function findStuckPods({ cluster, pods = [], atMs, release }: Observation): readonly ClusterProblem[] {
  return pods.flatMap((pod): readonly ClusterProblem[] => {
    const { name: member, problem } = pod;
    if (pod.isNodeLost) {
      const replace = canReplace({ cluster, pods }) ? replaceCommandOf(cluster, member) : undefined;
      return [{ reason: 'NodeLost', member, message: lostNodeText(pod.nodeName, replace) }];
    }
    if (problem === undefined || pod.ready) {
      return [];
    }
    if (findCause(problem) === 'VolumeUnbound' && atMs - pod.createdAtMs < PROVISIONING_MS_MAX) {
      return [];
    }
    const { reason, message, container } = problem;
    const last = pod.ends.at(-1);
    return reason === 'CrashLoopBackOff' && last?.reason === 'OOMKilled'
      ? [{ reason: 'OutOfMemory', member, message: `Container ${last.container} was OOMKilled.` }]
      : [
          {
            reason: asExternalReason(reason),
            member,
            container,
            message: adviserOf(release)(message, reason, container),
          },
        ];
  });
}

function findUnboundPvcs({
  claims,
  recentEvents: events,
  cluster,
  release,
}: Observation): readonly ClusterProblem[] {
  return claims
    .filter(({ hasVolume, deleting }) => !hasVolume && !deleting)
    .flatMap(({ name, ordinal }): readonly ClusterProblem[] => {
      const event = events.findLast(({ subject, isWarning }) => subject === name && isWarning);
      return event === undefined
        ? []
        : [
            {
              reason: asExternalReason(event.reason),
              member: `${cluster.metadata.name}-${ordinal}`,
              message: adviserOf(release)(`The PVC has no volume: ${event.message}`),
            },
          ];
    });
}

/** Pods are briefly missing while a cluster is created or scaled. In those phases, only a FailedCreate Event counts. */
function findMissingPods({
  cluster,
  pods,
  replicas,
  recentEvents: events,
  release,
}: Observation): readonly ClusterProblem[] {
  const { name } = cluster.metadata;
  const { size = 0 } = cluster.status ?? {};
  const expected = Array.from({ length: replicas ?? size }, (_, ordinal) => podNameOf(name, ordinal));
  const missing = expected.filter((pod) => pods?.every((each) => each.name !== pod) === true);
  const event = events.findLast(({ subject, reason }) => subject === name && reason === 'FailedCreate');
  if (missing.length === 0 || (event === undefined && isInTransition(cluster))) {
    return [];
  }
  const names = `${missing.join(', ')} ${missing.length === 1 ? 'has' : 'have'} no Pod`;
  return event === undefined
    ? [
        findCreationFailure(cluster) ?? {
          reason: 'NoPod',
          message: `${names}, and Kubernetes reports no reason.`,
        },
      ]
    : [{ reason: asExternalReason(event.reason), message: `${names}: ${adviserOf(release)(event.message)}` }];
}

/** Returns the failure that keeps the operator from creating the Pods of a cluster that has not lost quorum. */
function findCreationFailure(cluster: Observation['cluster']): ClusterProblem | undefined {
  const { phase, conditions = [] } = cluster.status ?? {};
  const isLost = trueCondition(cluster, 'QuorumLost') !== undefined;
  const failure = conditions.find((each) => each.type === 'Available' && each.status === 'False');
  return phase !== 'Failed' || isLost || failure === undefined
    ? undefined
    : { reason: asExternalReason(failure.reason), message: failure.message };
}

/**
 * Kubernetes restarts an unresponsive etcd only after ten minutes, because it may be busy. That is too long without a
 * quorum.
 */
function findHungMembers({ cluster }: Observation): readonly ClusterProblem[] {
  const hanging = hangingMembers(cluster);
  const isLost = trueCondition(cluster, 'QuorumLost') !== undefined;
  const message = `The cluster cannot accept writes: etcd is running but not responding on ${hanging.join(' and ')}.`;
  return isLost && hanging.length > 0 ? [{ reason: 'EtcdHangs', message }] : [];
}

/** Returns the members whose agents report a matching reason, according to the cluster's status. */
function findAgentReports(
  { cluster, release }: Observation,
  isMatch: (reason: string) => boolean,
): readonly ClusterProblem[] {
  return (cluster.status?.members ?? []).flatMap(({ name: member, reason = '', message = '' }) =>
    isMatch(reason)
      ? [{ reason: asExternalReason(reason), member, message: adviserOf(release)(message, reason) }]
      : [],
  );
}

/**
 * Returns the worst condition, unless it only results from the `known` member problems. Quorum loss is always reported.
 */
function conditions(
  { cluster, pods = [] }: Observation,
  known: readonly ClusterProblem[],
): readonly ClusterProblem[] {
  const { conditions: all = [], quorumLoss } = cluster.status ?? {};
  const worst = worstCondition(all);
  if (
    worst === undefined ||
    worst.type === 'DataLost' ||
    (worst.type === 'Progressing' && worst.status === 'True')
  ) {
    return [];
  }
  const isTransient = isInTransition(cluster) && worst.status !== 'True';
  const isConsequence = known.length > 0 && worst.type !== 'QuorumLost' && worst.type !== 'UpgradeBlocked';
  // Quorum returns with the members, unless some are permanently lost. That is unknown while any Pod is still ready.
  const isPermanent =
    known.length === 0 &&
    !pods.some(({ ready }) => ready) &&
    (quorumLoss?.lostMembers?.length ?? 0) > 0 &&
    quorumLoss?.nextRecovery !== undefined &&
    quorumLoss.cause !== 'ScaledDown' &&
    quorumLoss.cause !== 'MembersUnreachable';
  const lost = isPermanent ? 'QuorumLost' : 'NoQuorum';
  const reason = worst.type === 'QuorumLost' ? lost : asExternalReason(worst.reason);
  return isTransient || isConsequence ? [] : [{ reason, message: worst.message }];
}

/** Returns issues that do not affect availability yet, but need action. */
function findWarnings(observation: Observation): readonly ClusterProblem[] {
  const { cluster, backups } = observation;
  return [
    ...findAgentReports(observation, isAgentWarningReason),
    ...(cluster.status?.conditions ?? []).flatMap(({ type, status, reason, message }) =>
      // A schedule that can be read reports its problem itself.
      (type === 'BackupReady' &&
        status === 'False' &&
        !backups.some((each) => each.isSchedule && each.status.phase === 'Failed')) ||
      type === 'PredecessorFound' ||
      reason === 'KnownBugs' ||
      reason === 'CertificateExpiring'
        ? [{ reason: asExternalReason(reason), message }]
        : [],
    ),
  ];
}

function findUnreadyMember(observation: Observation, member: string): readonly ClusterProblem[] {
  const { cluster, pods } = observation;
  const row = cluster.status?.members?.find(({ name }) => name === member);
  const pod = pods?.find(({ name }) => name === member);
  const isStarting =
    isInTransition(cluster) &&
    (pod !== undefined || findMissingPods(observation).length === 0) &&
    trueCondition(cluster, 'QuorumLost') === undefined &&
    !hangingMembers(cluster).includes(member);
  if (pod?.ready === true || isStarting) {
    return [];
  }
  return pod === undefined
    ? [{ reason: 'NoPod', message: `${member} has no Pod.` }]
    : [
        {
          reason: row?.reason === undefined ? 'NotReady' : asExternalReason(row.reason),
          member,
          message: row?.message ?? 'The agent has not reported yet.',
        },
      ];
}

/** Finds the problems that keep the operator from reconciling a cluster. */
function findOperatorProblems(observation: Observation): readonly ClusterProblem[] {
  const { operators, atMs } = observation;
  const stale = stalenessOf(observation, atMs);
  const down = unavailableOperator(operators);
  const since = Math.min(down?.sinceMs ?? atMs, stale?.sinceMs ?? atMs);
  const sinceText = since === atMs ? '' : ` (since ${timestampOf(since)})`;
  if (down !== undefined) {
    const message = `No operator is running${sinceText}, so nothing is scaled, upgraded or restored, and the status is stale.`;
    return [{ reason: 'OperatorSilent', message }];
  }
  if (stale === undefined) {
    return [];
  }
  const message = `No operator is reconciling this cluster${sinceText}: ${stale.sign}.`;
  return [{ reason: 'OperatorSilent', message }];
}

/** The operator cannot act on the remedy for any other problem until it has this access. */
function findMissingSecretsAccess({ cluster }: Observation): readonly ClusterProblem[] {
  const blocked = cluster.status?.conditions?.find(
    ({ type, reason }) => type === 'Progressing' && reason === 'SecretsForbidden',
  );
  return blocked === undefined ? [] : [{ reason: 'SecretsForbidden', message: blocked.message }];
}

/** A failed one-time backup is reported for this long. */
const FAILURE_REPORTED_MS = 3_600_000;

/** Returns failing backups. The runs of a schedule are skipped, because the schedule reports their problems. */
function failingBackups({ backups, atMs }: Observation): readonly ClusterProblem[] {
  return backups
    .filter(({ schedule }) => backups.every(({ name }) => name !== schedule))
    .toSorted((a, b) => Number(b.isSchedule) - Number(a.isSchedule))
    .flatMap(({ name, status, isSchedule, createdAtMs }) => {
      const ready = status.conditions?.find((each) => each.type === 'Ready' && each.status === 'False');
      const isObsolete =
        status.phase === 'Failed' &&
        !isSchedule &&
        (atMs - createdAtMs > FAILURE_REPORTED_MS ||
          backups.some((each) => succeededAfter(each, createdAtMs)));
      if (
        ready === undefined ||
        isObsolete ||
        ready.reason === 'Running' ||
        ready.reason === 'ClusterMissing'
      ) {
        return [];
      }
      const isRetried = status.phase === 'Running';
      const message = `EtcdBackup ${name}${isRetried ? ' failed and is being retried' : ''}: ${ready.message}`;
      return [
        { reason: problemReasonOf(ready, isSchedule, isRetried), message, object: `etcdbackup ${name}` },
      ];
    });
}

function succeededAfter({ status }: CachedBackup, ms: number): boolean {
  return Date.parse(status.completionTime ?? '') > ms;
}

function problemReasonOf(
  { reason }: Condition,
  isSchedule: boolean,
  isRetried: boolean,
): ClusterProblem['reason'] {
  if (isSchedule) {
    return reason === 'ArchiveInterrupted' ? 'ArchiveInterrupted' : 'BackupLate';
  }
  return isRetried ? 'BackupRetried' : 'BackupFailed';
}

/** An interruption that has not exceeded `maxLag` yet appears only in the `Archiving` condition. */
function interruptedArchives({ backups }: Observation): readonly ClusterProblem[] {
  return backups.flatMap(({ name, spec, status }) => {
    const archiving = status.conditions?.find(({ type }) => type === 'Archiving');
    if (archiving?.reason !== 'Interrupted' || spec.suspend === true) {
      return [];
    }
    const message = `EtcdBackup ${name}: ${archiving.message}`;
    return [{ reason: 'ArchiveInterrupted', message, object: `etcdbackup ${name}` }];
  });
}

function waitingRestores({ restores }: Observation): readonly ClusterProblem[] {
  return restores.flatMap(({ name, status }) => {
    const ready = status.conditions?.find(({ type }) => type === 'Ready');
    if (ready === undefined || (status.phase !== 'Pending' && !isStalled(ready))) {
      return [];
    }
    const message = `EtcdRestore ${name} is pending: ${ready.message}`;
    return [{ reason: 'RestoreWaits', message, object: `etcdrestore ${name}` }];
  });
}

/** A running restore is a problem if it reports an error while it waits. */
function isStalled({ reason, message }: Condition): boolean {
  return reason === 'ObjectRefused' || message.includes(KEEPS_DATA);
}
