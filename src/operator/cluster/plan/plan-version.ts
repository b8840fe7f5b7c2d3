import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { isStuck } from '../../../cluster/members/describe-pod-state.ts';
import {
  formatHealthGaps,
  type HealthGap,
  healthGapsOf,
} from '../../../cluster/members/find-unhealthy-members.ts';
import { membershipOf } from '../../../cluster/members/last-known-member-list.ts';
import { freshStatus, lastStatus } from '../../../cluster/members/member-health.ts';
import type { AgentStatus } from '../../../model/agent-status.ts';
import { checkVersionChange } from '../../../model/allowed-version-changes.ts';
import {
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  formatEtcdVersion,
  parseEtcdVersion,
  SUPPORTED_MINORS,
} from '../../../model/etcd-version.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import { CONVERTS_MINOR, UNREADABLE_SINCE_MINOR } from '../../../model/wal-v2-entry-scan-result.ts';
import { workloadOf } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';

/** The etcd version for the Pod template, and the reason if it differs from the spec. */
export type VersionPlan = {
  readonly version: EtcdVersion;
  readonly desiredVersion: EtcdVersion;
  /** The lowest version that any member runs or last ran. Undefined until a member has reported a version. */
  readonly running: EtcdVersion | undefined;
  /** `StepNotSupported` requires a change to the spec. The other reasons resolve on their own. */
  readonly blocked?: Problem<VersionReason>;
  /** Pods to restart with their current version before the upgrade. */
  readonly restart?: readonly ObservedPod[];
};

type VersionReason = 'StepNotSupported' | 'ScalingUnderWay' | 'MembersUnhealthy' | 'LogsTooOld' | 'BackingUp';

/** The version does not cause a Pod to be unschedulable, so another version does not help. */
const UNSCHEDULABLE = 'Unschedulable';

/**
 * Plans the template's version. A minor upgrade cannot be undone, so it waits until the cluster is fully healthy at its
 * desired size. Every other change is applied at once, including the return from an upgrade that has not completed.
 *
 * @param mayRepair whether the version is the only part of the template that can explain Pods that do not start
 */
export function planVersion(observed: ObservedCluster, mayRepair = true): VersionPlan {
  const template = workloadOf(observed)?.templateVersion;
  const running = lowestVersion(observed);
  const from = dataVersion(observed, running);
  const requested = parseEtcdVersion(observed.cluster.spec.version ?? DEFAULT_ETCD_VERSION);
  const current = usableTemplateVersion(template, from) ?? requested ?? PLACEHOLDER_VERSION;
  const desired = requested ?? current;
  const held = { version: current, desiredVersion: desired, running };

  const step = from === undefined ? { kind: 'none' as const } : checkVersionChange(from, desired);
  if (step.kind === 'blocked') {
    const backup =
      desired.minor + 1 === from?.minor
        ? ` If the cluster had a backup schedule, the name of that EtcdBackup starts with ${observed.cluster.metadata.name}-before-3-${from.minor}.`
        : '';
    return { ...held, blocked: { reason: 'StepNotSupported', message: `${step.message}${backup}` } };
  }
  if (from === undefined || desired.minor === current.minor) {
    return { ...held, version: desired };
  }

  const isUpgrade = desired.minor > current.minor;
  const blocked = isUpgrade ? whyNotUpgrade(observed, desired, mayRepair) : whyNotReturn(observed, desired);
  if (blocked !== undefined) {
    return { ...held, blocked };
  }
  return isUpgrade ? convertWalsFirst(observed, held) : { ...held, version: desired };
}

/**
 * Changes the version, or first restarts the members whose WALs the new version could not read (see
 * `findOldWalEntries`).
 */
function convertWalsFirst(observed: ObservedCluster, plan: VersionPlan): VersionPlan {
  const { version, desiredVersion: desired } = plan;
  const { old, unknown } = findOldWalEntries(observed, version, desired);
  const to = formatEtcdVersion(desired);
  const names = (pods: readonly ObservedPod[]): string => pods.map(({ name }) => name).join(', ');
  if (old.length > 0) {
    const message = `Preparing the upgrade to ${to}: restarting ${names(old)} on ${formatEtcdVersion(version)} to convert WAL entries written by etcd 3.5.`;
    return { ...plan, restart: old, blocked: { reason: 'LogsTooOld', message } };
  }
  if (unknown.length > 0) {
    const message = `Waiting to upgrade to ${to} until ${names(unknown)} ${unknown.length === 1 ? 'reports' : 'report'} that no WAL entries written by etcd 3.5 remain.`;
    return { ...plan, blocked: { reason: 'LogsTooOld', message } };
  }
  return { ...plan, version: desired };
}

/**
 * Returns the template's version, unless that version can no longer run the data. This happens when a rollout is
 * reverted just as its last member starts.
 */
function usableTemplateVersion(
  template: EtcdVersion | undefined,
  from: EtcdVersion | undefined,
): EtcdVersion | undefined {
  const isSupported =
    template === undefined || from === undefined || checkVersionChange(from, template).kind !== 'blocked';
  return isSupported ? (template ?? from) : from;
}

/** Returns the template's version if the plan changes it. */
export function versionToReplace(
  { statefulSet }: ObservedCluster,
  plan: VersionPlan,
): EtcdVersion | undefined {
  const template = statefulSet?.templateVersion;
  return template === undefined || isSameVersion(template, plan.version) ? undefined : template;
}

function isSameVersion(a: EtcdVersion, b: EtcdVersion): boolean {
  return a.minor === b.minor && a.patch === b.patch;
}

/** A placeholder that is never deployed: if the version is invalid, no objects are created (see `whyBlocked`). */
const PLACEHOLDER_VERSION: EtcdVersion = { major: 3, minor: SUPPORTED_MINORS[0], patch: 0 };

function whyNotUpgrade(
  observed: ObservedCluster,
  desired: EtcdVersion,
  mayRepair: boolean,
): VersionPlan['blocked'] {
  const size = desiredSizeOf(observed);
  const gaps = healthGapsOf(observed);
  const to = formatEtcdVersion(desired);
  if (size === 0) {
    const message = `Waiting to change the version to ${to} until the cluster has resumed from hibernation on its current version.`;
    return { reason: 'MembersUnhealthy', message };
  }
  if (mayRepair && mayVersionFixPods(gaps)) {
    return undefined;
  }
  if (size !== observed.statefulSet?.replicas || observed.pods.some(({ ordinal }) => ordinal >= size)) {
    const message = `Waiting for the cluster to scale to size ${size} before changing the version to ${to}.`;
    return { reason: 'ScalingUnderWay', message };
  }
  return gaps.length === 0
    ? undefined
    : {
        reason: 'MembersUnhealthy',
        message: `Waiting for ${formatHealthGaps(gaps)} before changing the version to ${to}. Every member must be a healthy voter first.`,
      };
}

/**
 * etcd completes an upgrade as soon as its last member has started, which the reports show a moment later. The older
 * version could not start after that.
 */
function whyNotReturn(observed: ObservedCluster, desired: EtcdVersion): VersionPlan['blocked'] {
  const { members: listed, source } = membershipOf(observed);
  const members = source === 'none' ? observed.pods : listed;
  const mayHaveUpgraded = ({ name }: { readonly name: string }): boolean =>
    observed.pods.some(
      (pod) =>
        pod.name === name &&
        (pod.version?.minor ?? 0) > desired.minor &&
        pod.etcdRuns &&
        !isStuck(observed, pod),
    );
  const message = `Every member has started on the newer version. Waiting for them to report whether a return to ${formatEtcdVersion(desired)} is still possible.`;
  return members.length > 0 && members.every(mayHaveUpgraded)
    ? { reason: 'MembersUnhealthy', message }
    : undefined;
}

/**
 * Returns whether a version change may fix the unhealthy Pods. Members without a Pod are ignored, because they are
 * waiting for the StatefulSet to create their Pods or for the leader to remove them.
 */
function mayVersionFixPods(gaps: readonly HealthGap[]): boolean {
  const pods = gaps.flatMap(({ pod }) => pod ?? []);
  return (
    pods.length > 0 &&
    pods.every(({ problem, ready }) => problem !== undefined && problem.reason !== UNSCHEDULABLE && !ready)
  );
}

/**
 * Returns the lowest version that any member runs. A member that is down may have data of the lowest previously known
 * version, so the result rises only when all listed members are running. At that point etcd raises its cluster version,
 * which cannot be undone.
 */
function lowestVersion(observed: ObservedCluster): EtcdVersion | undefined {
  const { pods, cluster } = observed;
  const reportedVersions = pods.flatMap((pod) => versionOf(pod) ?? []);
  const { members, source } = membershipOf(observed);
  const allRun =
    (source === 'voter' || source === 'agent') &&
    members.every(({ name }) => pods.some((pod) => pod.name === name && versionOf(pod) !== undefined));
  const before = parseEtcdVersion(cluster.status?.version ?? '');
  const counts = before === undefined || allRun || formationOf(observed) === 'Unformed';
  return oldest(counts ? reportedVersions : [...reportedVersions, before]);
}

/**
 * Returns the version that the agent reports for etcd. Without a report, a ready Pod counts as the version it was
 * created for.
 */
function versionOf(pod: ObservedPod): EtcdVersion | undefined {
  const etcd = lastStatus(pod)?.etcd;
  const reported = etcd?.state === 'running' ? parseEtcdVersion(etcd.version) : undefined;
  return reported ?? (pod.ready ? pod.version : undefined);
}

/**
 * Returns the version that wrote the data, from which the next upgrade starts, or undefined if there is no data yet.
 */
function dataVersion(observed: ObservedCluster, running: EtcdVersion | undefined): EtcdVersion | undefined {
  switch (formationOf(observed)) {
    case 'Unformed':
    case 'Blocked':
    case 'unknown':
      return undefined;
    case 'Forming':
      return running;
    case 'Formed': {
      const template = workloadOf(observed)?.templateVersion;
      const createdFor = [template, ...observed.pods.map(({ version }) => version)];
      return running ?? oldest(createdFor.filter((version) => version !== undefined));
    }
  }
}

function oldest(versions: readonly EtcdVersion[]): EtcdVersion | undefined {
  return versions.toSorted((a, b) => a.minor - b.minor || a.patch - b.patch)[0];
}

// Finds WAL entries that etcd 3.5 wrote. etcd 3.7 crashes on them, and a start on 3.6 converts them. A member that was
// upgraded to 3.6 while others still ran 3.5 may have received such entries after its start, so it must be restarted
// once more.

type OldWalEntries = {
  /** Pods whose agent reports such entries in the WAL. */
  readonly old: readonly ObservedPod[];
  /**
   * Pods whose agent has not reported yet. Pods that Kubernetes cannot run are excluded, because the version change is
   * meant to fix them.
   */
  readonly unknown: readonly ObservedPod[];
};

/** Returns the Pods that block the upgrade from `running` to `desired`. */
function findOldWalEntries(
  observed: ObservedCluster,
  running: EtcdVersion,
  desired: EtcdVersion,
): OldWalEntries {
  if (running.minor > CONVERTS_MINOR || desired.minor < UNREADABLE_SINCE_MINOR) {
    return { old: [], unknown: [] };
  }
  const { members, source } = membershipOf(observed);
  const listed = new Set(members.map(({ name }) => name));
  // A Pod that is not a member joins as a new member, regardless of what its volume holds.
  const logs = observed.pods
    .filter(({ name }) => source === 'none' || listed.has(name))
    .map((pod) => ({ pod, status: freshStatus(observed, pod) }));
  return {
    old: logs.filter(({ status }) => status?.log === 'old').map(({ pod }) => pod),
    unknown: logs.filter((each) => isUnknown(each.pod, each.status)).map(({ pod }) => pod),
  };
}

function isUnknown({ ready, problem }: ObservedPod, status: AgentStatus | undefined): boolean {
  return status === undefined ? ready || problem === undefined : status.log === undefined && status.hasData;
}
