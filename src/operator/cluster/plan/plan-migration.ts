/** Derives the input of the migration's state machine from a cluster's objects and its agents' reports. */

import { isDeepStrictEqual } from 'node:util';
import { describeMissingAuth, missingAuthSettings } from '../../../api/existing-auth.ts';
import { desiredSizeOf, isEphemeral } from '../../../cluster/desired-spec.ts';
import { formationOf, migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import { confirmedMembersOf } from '../../../cluster/members/confirmed-member-list.ts';
import { podReport, whyPodsAreMissing } from '../../../cluster/members/describe-pod-state.ts';
import { freshStatus, freshStatuses, isHealthyVoter } from '../../../cluster/members/member-health.ts';
import type { Reason } from '../../../model/agent-decision-reasons.ts';
import type { AgentStatus } from '../../../model/agent-status.ts';
import { QUOTA_BYTES_DEFAULT } from '../../../model/disk-space-budget.ts';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../../model/etcd-version.ts';
import { FAULT_TOLERANT_VOTERS_MIN, votersOf } from '../../../model/member.ts';
import { ordinalsOf, podNameOf } from '../../../model/member-names-and-urls.ts';
import type { MigrationTarget } from '../../../model/migration/check-source.ts';
import { checkSource } from '../../../model/migration/check-source.ts';
import type {
  MigrationFacts,
  MigrationStep,
  MigrationWait,
  NewMember,
} from '../../../model/migration/migration-facts.ts';
import type { MigrationRecord } from '../../../model/migration/migration-record.ts';
import { nextMigrationStep } from '../../../model/migration/migration-state-machine.ts';
import { notJoined } from '../../../model/migration/migration-waits.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { tlsGoalOf } from '../../../resources/tls-mode.ts';
import { isSameMode } from './plan-tls.ts';

/** Returns whether the Pods must be prepared for a migration, including one whose record is about to be created. */
export function isMigrating(observed: ObservedCluster): boolean {
  const { spec, status } = observed.cluster;
  return observed.record.kind === 'present'
    ? migrationOfCluster(observed) !== undefined
    : spec.migration !== undefined && status?.migration?.state !== 'Completed';
}

/**
 * Returns whether the size and the version must stay as they were when the source was checked. A record that was
 * created again returns to the checks although members have joined.
 */
export function isFrozenForMigration(observed: ObservedCluster): boolean {
  const migration = migrationOfCluster(observed);
  const mayHaveJoined = formationOf(observed) === 'Formed' && migration?.isUntouched !== true;
  return migration !== undefined && (migration.state !== 'Checking' || mayHaveJoined);
}

/** Returns the number of members of a frozen migration. Neither the spec nor the StatefulSet can change it. */
export function migrationSizeOf(observed: ObservedCluster): number {
  return migrationOfCluster(observed)?.size ?? Math.max(FAULT_TOLERANT_VOTERS_MIN, desiredSizeOf(observed));
}

/** Returns the next step, or undefined if there is no migration or its volumes wait for a decision about old data. */
export function planMigration(
  observed: ObservedCluster,
  backup: MigrationWait | undefined,
): MigrationStep | undefined {
  const input = inputOf(observed, backup);
  return input && nextMigrationStep(...input);
}

function inputOf(
  observed: ObservedCluster,
  backup: MigrationWait | undefined,
): readonly [MigrationRecord, MigrationFacts] | undefined {
  const { record, cluster, nowMs, statefulSet } = observed;
  const migration = migrationOfCluster(observed);
  if (migration === undefined || record.kind !== 'present' || record.record.phase === 'Blocked') {
    return undefined;
  }

  const {
    action = 'Join',
    endpoints = migration.endpoints,
    releasedMembers = [],
  } = cluster.spec.migration ?? {};
  const size = isFrozenForMigration(observed) ? migrationSizeOf(observed) : desiredSizeOf(observed);
  const pods = ordinalsOf(size).map((ordinal) => observed.pods.find((pod) => pod.ordinal === ordinal));

  const facts: MigrationFacts = {
    nowMs,
    endpoints,
    backup,
    formation: record.record,
    request: action,
    released: releasedMembers,
    isDeleting: cluster.metadata.deletionTimestamp !== undefined,
    members: pods.map((pod, ordinal) => newMemberOf(observed, pod, ordinal)),
    listed: confirmedMembersOf(observed),
    revision: Math.max(0, ...freshStatuses(observed).map(({ etcd }) => Number(etcd.revision ?? 0))),
    minor: statefulSet?.templateVersion?.minor ?? 0,
    source: checkFromAllPods(observed, pods, endpoints),
  };
  return [migration, facts];
}

/**
 * Returns the Pods that still run etcd after the source has lost data. Its leader would replace their data with a raft
 * snapshot. The agent of a Pod with ephemeral storage stops etcd itself.
 */
export function podsToStopForLostData(observed: ObservedCluster): readonly ObservedPod[] {
  return migrationOfCluster(observed)?.lost === undefined || isEphemeral(observed)
    ? []
    : observed.pods.filter((pod) => {
        const { etcd, canStopEtcd } = freshStatus(observed, pod) ?? {};
        return (
          !pod.deleting && !canStopEtcd && ['starting', 'running', 'unresponsive'].includes(etcd?.state ?? '')
        );
      });
}

/**
 * Returns why the Pod must not be replaced during the migration, as a clause. Running members are replaced only during
 * the pause, and a voter only if the source does not need its vote.
 */
export function whyMigrationKeepsPod(observed: ObservedCluster, pod: ObservedPod): string | undefined {
  const input = inputOf(observed, undefined);
  const isSettled = input?.[0].state === 'Paused' && !observed.pods.some(({ deleting }) => deleting);
  if (!isSettled || input[0].lost !== undefined || notJoined(...input) !== undefined) {
    return 'waiting for the migration to pause or to complete';
  }
  const voters = votersOf(input[1].listed ?? []);
  const silent = voters.find(({ responds }) => responds !== true);
  return silent !== undefined && voters.some(({ ordinal }) => ordinal === pod.ordinal)
    ? `waiting for ${silent.name} to respond`
    : undefined;
}

function newMemberOf(observed: ObservedCluster, pod: ObservedPod | undefined, ordinal: number): NewMember {
  const name = podNameOf(observed.cluster.metadata.name, ordinal);
  const status = freshStatus(observed, pod);
  const hasData = status?.hasData === true && status.isRemoved !== true;
  return {
    name,
    state: pod === undefined || status === undefined ? 'unreported' : stateOf(observed, pod, status),
    hasData,
    mayHaveVoted: hasData && !status.etcd.isLearner,
    isAgentOutdated: status !== undefined && status.areMembersConfirmed === undefined,
    report: reportOf(observed, pod),
  };
}

function stateOf(
  observed: ObservedCluster,
  pod: ObservedPod,
  { decision, hasData }: AgentStatus,
): NewMember['state'] {
  switch (decision.reason as Reason) {
    case 'MigrationAborted':
      return 'out';
    case 'SourceDataLost':
      return 'source-lost';
    case 'CutoverAwaited':
      return pod.deleting ? 'joining' : 'ready-learner';
    default:
      return isHealthyVoter(observed, pod) ? 'voter' : hasData ? 'joining' : 'empty';
  }
}

function reportOf(observed: ObservedCluster, pod: ObservedPod | undefined): string {
  return (
    (pod === undefined ? whyPodsAreMissing(observed)?.message : podReport(observed, pod)) ??
    'Its Pod is starting.'
  );
}

/** Requires the same result from every Pod, because each node has its own route to the source. */
function checkFromAllPods(
  observed: ObservedCluster,
  pods: readonly (ObservedPod | undefined)[],
  endpoints: readonly string[],
): MigrationFacts['source'] {
  if (pods.length < FAULT_TOLERANT_VOTERS_MIN) {
    return {
      reason: 'SourceUnfit',
      message: `A migration needs at least ${FAULT_TOLERANT_VOTERS_MIN} new members. Increase spec.size.`,
    };
  }

  const results = pods.map((pod, ordinal): MigrationFacts['source'] => {
    const status = pod !== undefined && isCurrent(observed, pod) ? freshStatus(observed, pod) : undefined;
    if (
      pod === undefined ||
      status?.source === undefined ||
      !isDeepStrictEqual(status.source.endpoints, endpoints)
    ) {
      const name = podNameOf(observed.cluster.metadata.name, ordinal);
      return {
        reason: 'SourceUnchecked',
        message: `Waiting for ${name} to check the source. ${reportOf(observed, pod)}`,
      };
    }

    const { report } = status.source;
    const failed = checkSource(report, targetOf(observed, pod, status)).find(({ isPassed }) => !isPassed);
    return failed === undefined && report.kind === 'surveyed'
      ? { passed: report }
      : { reason: 'SourceUnfit', message: `${failed?.message} Nothing was changed.` };
  });

  const waits = results.filter((result) => 'reason' in result);
  return (
    waits.find(({ reason }) => reason === 'SourceUnfit') ??
    waits[0] ??
    results[0] ?? { reason: 'SourceUnchecked', message: '' }
  );
}

/** Returns whether the Pod was created for the current spec, whose changes can be newer than the Pod template. */
function isCurrent({ statefulSet, cluster }: ObservedCluster, pod: ObservedPod): boolean {
  const minor = parseEtcdVersion(cluster.spec.version ?? DEFAULT_ETCD_VERSION)?.minor;
  const matchesSpec = pod.version?.minor === minor && isSameMode(pod.tls, tlsGoalOf(cluster.spec.security));
  return !pod.deleting && pod.revision === statefulSet?.updateRevision && matchesSpec;
}

function targetOf(
  { cluster }: ObservedCluster,
  { version, tls }: ObservedPod,
  { etcd }: AgentStatus,
): MigrationTarget {
  const missing = missingAuthSettings(cluster.spec.security);
  const withoutTls = cluster.spec.migration?.peerAutoTLS === true ? 'auto-tls' : 'plain';
  return {
    minor: version?.minor ?? 0,
    hasClientTls: tls.client === 'tls',
    peers: tls.peer === 'tls' ? 'tls' : withoutTls,
    quotaBytes: etcd.quotaBytes ?? QUOTA_BYTES_DEFAULT,
    missingAuth: missing && describeMissingAuth(cluster.metadata, missing),
  };
}
