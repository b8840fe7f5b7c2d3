/** What is wrong with a cluster, the cause before what follows from it. */

import { quoted } from '../../api/condition-reasons.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import { worstCondition } from '../../api/worst-condition.ts';
import { podNameOf } from '../../model/naming.ts';
import { needsHuman, warns } from '../../resources/diagnosis/attention.ts';
import { hangingMembers, unavailableOperator } from '../../resources/diagnosis/command-builders.ts';
import { findCause } from '../../resources/diagnosis/diagnosis-table.ts';
import { withRemedy } from '../../resources/diagnosis/remedies.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { Observation } from '../inspect/observation.ts';
import { contradictionsOf } from './contradictions.ts';
import { failingBackups, interruptedArchives, waitingRestores } from './job-troubles.ts';
import { isInTransition } from './normal-steps.ts';
import { stalenessOf } from './stale-status.ts';
import type { Trouble } from './trouble.ts';

/** A new Pod is briefly unschedulable while its volume is provisioned. */
const PROVISIONING_MS_MAX = 60_000;

/** All troubles; of one member if it is named. */
export function findTroubles(observation: Observation, member?: string): readonly Trouble[] {
  const claims = waitingClaims(observation);
  const ofMembers = [
    ...claims,
    // A Pod waits for its claim, and says less.
    ...stuckPods(observation).filter((each) => claims.every((claim) => claim.member !== each.member)),
    ...missingPods(observation),
    ...agentsInNeed(observation),
  ];
  if (member !== undefined) {
    const own = [...ofMembers, ...warnings(observation)].filter((trouble) => trouble.member === member);
    return own.length > 0 ? own : unready(observation, member);
  }
  const silence = silentOperator(observation);
  return distinct([
    ...lossOfData(observation),
    ...ofMembers,
    ...lossByHanging(observation),
    ...contradictionsOf(observation).filter(
      ({ member }) => member === undefined || ofMembers.every((each) => each.member !== member),
    ),
    ...silence,
    // What an old status says may be over.
    ...(silence.length > 0 ? [] : conditions(observation, ofMembers)),
    ...waitingRestores(observation),
    ...failingBackups(observation),
    ...warnings(observation),
    ...interruptedArchives(observation),
  ]);
}

function distinct(troubles: readonly Trouble[]): readonly Trouble[] {
  return troubles.filter(
    ({ reason, member, object }, index) =>
      troubles.findIndex(
        (each) => each.reason === reason && each.member === member && each.object === object,
      ) === index,
  );
}

export function trueCondition({ status }: Observation['cluster'], type: string): Condition | undefined {
  return status?.conditions?.find((each) => each.type === type && each.status === 'True');
}

/** Whatever keeps Pods from running, data that is gone does not come back by it. */
function lossOfData({ cluster }: Observation): readonly Trouble[] {
  const lost = trueCondition(cluster, 'DataLost');
  return lost === undefined ? [] : [{ reason: 'DataLost', message: lost.message }];
}

function stuckPods({ pods = [], atMs }: Observation): readonly Trouble[] {
  return pods.flatMap((pod): readonly Trouble[] => {
    const { name: member, problem } = pod;
    if (pod.isNodeLost) {
      const message = `Node ${pod.nodeName} is not responding. Bring the node back.`;
      return [{ reason: 'NodeLost', member, message }];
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
      : [{ reason: quoted(reason), member, container, message: withRemedy(message, reason, container) }];
  });
}

function waitingClaims({ claims, happenings, cluster }: Observation): readonly Trouble[] {
  return claims
    .filter(({ hasVolume, deleting }) => !hasVolume && !deleting)
    .flatMap(({ name, ordinal }): readonly Trouble[] => {
      const said = happenings.findLast(({ subject, isWarning }) => subject === name && isWarning);
      return said === undefined
        ? []
        : [
            {
              reason: quoted(said.reason),
              member: `${cluster.metadata.name}-${ordinal}`,
              message: withRemedy(`its volume is not there: ${said.message}`),
            },
          ];
    });
}

/** While it is scaled or made anew, Pods are missing for a moment; then only what Kubernetes says of it counts. */
function missingPods({ cluster, pods, replicas, happenings }: Observation): readonly Trouble[] {
  const { name } = cluster.metadata;
  const { size = 0 } = cluster.status ?? {};
  const wanted = Array.from({ length: replicas ?? size }, (_, ordinal) => podNameOf(name, ordinal));
  const missing = wanted.filter((pod) => pods?.every((each) => each.name !== pod) === true);
  const said = happenings.findLast(({ subject, reason }) => subject === name && reason === 'FailedCreate');
  if (missing.length === 0 || (said === undefined && isInTransition(cluster))) {
    return [];
  }
  const names = `${missing.join(', ')} ${missing.length === 1 ? 'has' : 'have'} no Pod`;
  return said === undefined
    ? [
        whyNobodyMakesThem(cluster) ?? {
          reason: 'NoPod',
          message: `${names}, and Kubernetes does not say why.`,
        },
      ]
    : [{ reason: quoted(said.reason), message: `${names}: ${withRemedy(said.message)}` }];
}

/** Before a cluster has a quorum to lose, the operator may lack what it makes Pods of. */
function whyNobodyMakesThem(cluster: Observation['cluster']): Trouble | undefined {
  const { phase, conditions = [] } = cluster.status ?? {};
  const isLost = trueCondition(cluster, 'QuorumLost') !== undefined;
  const failure = conditions.find((each) => each.type === 'Available' && each.status === 'False');
  return phase !== 'Failed' || isLost || failure === undefined
    ? undefined
    : { reason: quoted(failure.reason), message: failure.message };
}

/** Kubernetes gives an etcd that hangs ten minutes, since it may be busy; without a quorum nobody waits so long. */
function lossByHanging({ cluster }: Observation): readonly Trouble[] {
  const hanging = hangingMembers(cluster);
  const isLost = trueCondition(cluster, 'QuorumLost') !== undefined;
  const message = `etcd of ${hanging.join(' and ')} hangs: it runs and answers nobody, so that nothing can be written.`;
  return isLost && hanging.length > 0 ? [{ reason: 'EtcdHangs', message }] : [];
}

/** Agents that wait for a human, as the operator has last heard them. */
function agentsInNeed({ cluster }: Observation): readonly Trouble[] {
  return (cluster.status?.members ?? []).flatMap(({ name: member, reason = '', message = '' }) =>
    needsHuman(reason) ? [{ reason: quoted(reason), member, message: withRemedy(message, reason) }] : [],
  );
}

function silentOperator(observation: Observation): readonly Trouble[] {
  const { operators, atMs } = observation;
  const stale = stalenessOf(observation, atMs);
  const down = unavailableOperator(operators);
  const since = Math.min(down?.sinceMs ?? atMs, stale?.sinceMs ?? atMs);
  const sinceText = since === atMs ? '' : ` (since ${timestampOf(since)})`;
  if (down !== undefined) {
    const message = `No operator is running${sinceText}, so nothing is scaled, upgraded or backed up, and the status is stale.`;
    return [{ reason: 'OperatorSilent', message }];
  }
  if (stale === undefined) {
    return [];
  }
  const message = `No operator is reconciling this cluster${sinceText}: ${stale.sign}.`;
  return [{ reason: 'OperatorSilent', message }];
}

/** `known`: of members. That voters do not serve follows from that; a lost quorum has to be told all the same. */
function conditions({ cluster, pods = [] }: Observation, known: readonly Trouble[]): readonly Trouble[] {
  const { conditions: all = [], quorumLoss } = cluster.status ?? {};
  const worst = worstCondition(all);
  if (
    worst === undefined ||
    worst.type === 'DataLost' ||
    (worst.type === 'Progressing' && worst.status === 'True')
  ) {
    return [];
  }
  const isPassing = isInTransition(cluster) && worst.status !== 'True';
  const isTold = known.length > 0 && worst.type !== 'QuorumLost' && worst.type !== 'UpgradeBlocked';
  // It comes back with the members, unless there are some that do not. While a Pod is ready, nobody knows that yet.
  const isForGood =
    known.length === 0 &&
    !pods.some(({ ready }) => ready) &&
    (quorumLoss?.lostMembers?.length ?? 0) > 0 &&
    quorumLoss?.nextRecovery !== undefined &&
    quorumLoss.cause !== 'ScaledDown';
  const lost = isForGood ? 'QuorumLost' : 'NoQuorum';
  const reason = worst.type === 'QuorumLost' ? lost : quoted(worst.reason);
  return isPassing || isTold ? [] : [{ reason, message: worst.message }];
}

/** Where all is well, what will not stay so by itself. */
function warnings({ cluster, backups }: Observation): readonly Trouble[] {
  const { members = [], conditions: all = [] } = cluster.status ?? {};
  return [
    ...members.flatMap(({ name: member, reason = '', message = '' }) =>
      warns(reason) ? [{ reason: quoted(reason), member, message: withRemedy(message, reason) }] : [],
    ),
    ...all.flatMap(({ type, status, reason, message }) =>
      // A schedule that can be read reports its problem itself.
      (type === 'BackupReady' &&
        status === 'False' &&
        !backups.some((each) => each.isSchedule && each.status.phase === 'Failed')) ||
      type === 'PredecessorFound' ||
      reason === 'KnownBugs' ||
      reason === 'CertificateExpiring'
        ? [{ reason: quoted(reason), message }]
        : [],
    ),
  ];
}

function unready(observation: Observation, member: string): readonly Trouble[] {
  const { cluster, pods } = observation;
  const row = cluster.status?.members?.find(({ name }) => name === member);
  const pod = pods?.find(({ name }) => name === member);
  const isStarting =
    isInTransition(cluster) &&
    (pod !== undefined || missingPods(observation).length === 0) &&
    trueCondition(cluster, 'QuorumLost') === undefined &&
    !hangingMembers(cluster).includes(member);
  if (pod?.ready === true || isStarting) {
    return [];
  }
  return pod === undefined
    ? [{ reason: 'NoPod', message: `${member} has no Pod.` }]
    : [
        {
          reason: row?.reason === undefined ? 'NotReady' : quoted(row.reason),
          member,
          message: row?.message ?? 'Its agent has not been heard yet.',
        },
      ];
}
