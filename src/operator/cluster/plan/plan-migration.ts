/** Derives the input of the migration's state machine from a cluster's objects and its agents' reports. */

import { isDeepStrictEqual } from 'node:util';
import { describeMissingAuth, missingAuthSettings } from '../../../api/existing-auth.ts';
import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import { podReport } from '../../../cluster/members/describe-pod-state.ts';
import { whyPodsAreMissing } from '../../../cluster/members/explain-missing-pods.ts';
import { serviceOf } from '../../../cluster/members/find-unhealthy-members.ts';
import type { ListedMember } from '../../../cluster/members/last-known-member-list.ts';
import { membershipOf } from '../../../cluster/members/last-known-member-list.ts';
import { freshStatus, isHealthyVoter, isMember, leaderIdOf } from '../../../cluster/members/member-health.ts';
import type { Reason } from '../../../model/agent-decision-reasons.ts';
import type { AgentStatus } from '../../../model/agent-status.ts';
import { QUOTA_BYTES_DEFAULT } from '../../../model/disk-space-budget.ts';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../../model/etcd-version.ts';
import { ordinalsOf, podNameOf } from '../../../model/member-names-and-urls.ts';
import type { MigrationTarget } from '../../../model/migration/check-source.ts';
import { checkSource } from '../../../model/migration/check-source.ts';
import type { SourceMember } from '../../../model/migration/migration-record.ts';
import type {
  MigrationFacts,
  MigrationStep,
  MigrationWait,
  NewMember,
} from '../../../model/migration/migration-state-machine.ts';
import { nextMigrationStep } from '../../../model/migration/migration-state-machine.ts';
import { withoutSourceMark } from '../../../model/migration/source-members.ts';
import { objectNamesOf } from '../../../resources/object-names.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { tlsGoalOf } from './plan-tls.ts';
import { FAULT_TOLERANT_VOTERS_MIN } from './replace-pods-while-degraded.ts';

/** Returns whether the Pods must be prepared for a migration, including one whose record is about to be created. */
export function isMigrating(observed: ObservedCluster): boolean {
  const { spec, status } = observed.cluster;
  return observed.record.kind === 'present'
    ? migrationOfCluster(observed) !== undefined
    : spec.migration !== undefined && status?.migration?.state !== 'Completed';
}

/** Returns whether the size, the version and the TLS mode must stay as they were when the source was checked. */
export function isFrozenForMigration(observed: ObservedCluster): boolean {
  return (migrationOfCluster(observed)?.state ?? 'Checking') !== 'Checking';
}

/** Returns the next step, or undefined if there is no migration or its volumes wait for a decision about old data. */
export function planMigration(
  observed: ObservedCluster,
  backup: MigrationWait | undefined,
): MigrationStep | undefined {
  const { record, cluster, nowMs, statefulSet } = observed;
  const migration = migrationOfCluster(observed);
  if (migration === undefined || record.kind !== 'present' || record.record.phase === 'Blocked') {
    return undefined;
  }
  const { action = 'Join', endpoints = migration.endpoints } = cluster.spec.migration ?? {};
  const size = isFrozenForMigration(observed)
    ? (statefulSet?.replicas ?? desiredSizeOf(observed))
    : desiredSizeOf(observed);
  const pods = ordinalsOf(size).map((ordinal) => observed.pods.find((pod) => pod.ordinal === ordinal));
  return nextMigrationStep(migration, {
    ...{ nowMs, endpoints, backup, formation: record.record },
    request: cluster.metadata.deletionTimestamp === undefined ? action : 'Abort',
    members: pods.map((pod, ordinal) => newMemberOf(observed, pod, ordinal)),
    listedSource: listedSourceOf(observed),
    minor: statefulSet?.templateVersion?.minor ?? 0,
    source: checkFromAllPods(observed, pods, endpoints),
  });
}

function newMemberOf(observed: ObservedCluster, pod: ObservedPod | undefined, ordinal: number): NewMember {
  const name = podNameOf(observed.cluster.metadata.name, ordinal);
  const status = pod && freshStatus(observed, pod);
  return {
    name,
    state: pod === undefined || status === undefined ? 'unreported' : stateOf(observed, pod, status),
    isLeader: pod !== undefined && isMember(observed, pod, leaderIdOf(observed)),
    mayHaveVoted: status?.hasData === true && !status.etcd.isLearner,
    report: reportOf(observed, pod),
  };
}

function stateOf(
  observed: ObservedCluster,
  pod: ObservedPod,
  { decision, hasData }: AgentStatus,
): NewMember['state'] {
  if (decision.reason === ('MigrationAborted' satisfies Reason)) {
    return 'out';
  }
  if (decision.reason === ('CutoverAwaited' satisfies Reason) && !pod.deleting) {
    return 'ready-learner';
  }
  return isHealthyVoter(observed, pod) ? 'voter' : hasData ? 'joining' : 'empty';
}

function reportOf(observed: ObservedCluster, pod: ObservedPod | undefined): string {
  return (
    (pod === undefined ? whyPodsAreMissing(observed)?.message : podReport(observed, pod)) ??
    'Its Pod is starting.'
  );
}

/** Returns the source members in the list of a serving voter. */
export function listedSourceOf(observed: ObservedCluster): readonly SourceMember[] | undefined {
  const { members, source } = membershipOf(observed);
  const { name: cluster, namespace } = observed.cluster.metadata;
  const ownHosts = `.${objectNamesOf(cluster).peerService}.${namespace}.svc.`;
  const isOwn = ({ ordinal, peerURL }: ListedMember): boolean =>
    ordinal !== undefined && (serviceOf(peerURL) === undefined || peerURL.includes(ownHosts));
  return source === 'voter'
    ? members
        .filter((member) => !isOwn(member))
        .map(({ name, peerURL, clientURL }) => ({
          name: withoutSourceMark(name),
          peerUrl: peerURL,
          clientUrl: clientURL,
        }))
    : undefined;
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
  const goal = tlsGoalOf(cluster.spec.security);
  const minor = parseEtcdVersion(cluster.spec.version ?? DEFAULT_ETCD_VERSION)?.minor;
  const matchesSpec =
    pod.version?.minor === minor && pod.tls.client === goal.client && pod.tls.peer === goal.peer;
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
