import {
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  formatEtcdVersion,
  parseEtcdVersion,
  SUPPORTED_MINORS,
} from '../../../model/etcd-version.ts';
import type { Problem } from '../../../model/problem.ts';
import { versionStep } from '../../../model/version-step.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { formationOf } from '../members/formation.ts';
import { lastStatus } from '../members/member-health.ts';
import { membershipOf } from '../members/membership.ts';
import { type Gap, gapsOf, nameGaps } from '../members/wholeness.ts';
import { oldLogs } from './old-logs.ts';
import { wantedSize } from './plan-size.ts';

/** The version of etcd for the Pod template, and why not the one that the spec asks for. */
export type VersionPlan = {
  readonly version: EtcdVersion;
  readonly wanted: EtcdVersion;
  /** The lowest version that any member runs or ran last; undefined while no member has reported one. */
  readonly running: EtcdVersion | undefined;
  /** `StepNotSupported` has to be corrected by a human; the others pass by themselves. */
  readonly blocked?: Problem<VersionReason>;
  /** Pods to restart with the same version before the step. */
  readonly restart?: readonly ObservedPod[];
};

type VersionReason = 'StepNotSupported' | 'ScalingUnderWay' | 'MembersUnhealthy' | 'LogsTooOld';

/** Pods that find no node are not caused by the version, so another version does not help. */
const NO_ROOM = 'Unschedulable';

/**
 * Another version goes into the template once the step is allowed and the cluster is whole and has the wanted size.
 * It does not have to wait if nothing was ever formed, if no Pod is wanted, if another version is just being rolled
 * out, or if the only missing members are Pods that Kubernetes cannot run: then the version is being corrected.
 */
export function planVersion(observed: ObservedCluster): VersionPlan {
  const template = observed.statefulSet?.templateVersion;
  const running = lowestVersion(observed);
  const from = dataVersion(observed, running);
  const asked = parseEtcdVersion(observed.cluster.spec.version ?? DEFAULT_ETCD_VERSION);
  const kept = keptVersion(template, from) ?? asked ?? NO_MATTER;
  const wanted = asked ?? kept;
  const step = from === undefined ? { kind: 'none' as const } : versionStep(from, wanted);
  if (step.kind === 'blocked') {
    const blocked = { reason: 'StepNotSupported' as const, message: step.message };
    return { version: kept, wanted, running, blocked };
  }
  if (from === undefined || isSameVersion(kept, wanted)) {
    return { version: wanted, wanted, running };
  }
  const blocked = whyNotNow(observed, wanted, running !== undefined);
  return blocked === undefined
    ? cleanFirst(observed, { version: kept, wanted, running })
    : { version: kept, wanted, running, blocked };
}

/** Takes the step, or first restarts members whose logs the new version could not read (see `oldLogs`). */
function cleanFirst(observed: ObservedCluster, plan: VersionPlan): VersionPlan {
  const { version, wanted } = plan;
  const { old, unknown } = oldLogs(observed, version, wanted);
  const to = formatEtcdVersion(wanted);
  const names = (pods: readonly ObservedPod[]): string => pods.map(({ name }) => name).join(', ');
  if (old.length > 0) {
    const message = `Going to ${to} once no log has entries of etcd 3.5: ${names(old)} first restart${old.length === 1 ? 's' : ''} on ${formatEtcdVersion(version)}, which converts them.`;
    return { ...plan, restart: old, blocked: { reason: 'LogsTooOld', message } };
  }
  if (unknown.length > 0) {
    const message = `Going to ${to} once the agents of ${names(unknown)} have reported that their logs have no entries of etcd 3.5.`;
    return { ...plan, blocked: { reason: 'LogsTooOld', message } };
  }
  return { ...plan, version: wanted };
}

/**
 * The version in the template, unless the data can no longer run with it. That happens when a rollout is taken back
 * at the very moment in which its last member comes up.
 */
function keptVersion(
  template: EtcdVersion | undefined,
  from: EtcdVersion | undefined,
): EtcdVersion | undefined {
  const isPassable =
    template === undefined || from === undefined || versionStep(from, template).kind !== 'blocked';
  return isPassable ? (template ?? from) : from;
}

/** Whether some Pods were created for another version than the template's, so that members run two versions. */
export function isVersionRolling({ statefulSet, pods }: ObservedCluster): boolean {
  const template = statefulSet?.templateVersion;
  return (
    template !== undefined &&
    pods.some(
      ({ ordinal, version }) =>
        ordinal < (statefulSet?.replicas ?? 0) && version !== undefined && !isSameVersion(version, template),
    )
  );
}

export function isSameVersion(a: EtcdVersion, b: EtcdVersion): boolean {
  return a.minor === b.minor && a.patch === b.patch;
}

/** Only to have a value: with an invalid version, nothing is created (see `whyBlocked`). */
const NO_MATTER: EtcdVersion = { major: 3, minor: SUPPORTED_MINORS[0], patch: 0 };

function whyNotNow(observed: ObservedCluster, wanted: EtcdVersion, isKnown: boolean): VersionPlan['blocked'] {
  const size = wantedSize(observed);
  const replicas = observed.statefulSet?.replicas ?? 0;
  const isAsleep = size === 0 && replicas === 0;
  const gaps = gapsOf(observed);
  if (isVersionRolling(observed) || (isAsleep && isKnown) || isForVersionToCure(gaps)) {
    return undefined;
  }
  const to = formatEtcdVersion(wanted);
  if (isAsleep) {
    const message = `Going to ${to} once the members run again and have reported their version.`;
    return { reason: 'MembersUnhealthy', message };
  }
  if (size !== replicas || observed.pods.some(({ ordinal }) => ordinal >= size)) {
    const message = `Going to ${to} once the cluster has ${size} members, as spec.size wants.`;
    return { reason: 'ScalingUnderWay', message };
  }
  return gaps.length === 0
    ? undefined
    : {
        reason: 'MembersUnhealthy',
        message: `Going to ${to} once every member is a healthy voter; waiting for ${nameGaps(gaps)}.`,
      };
}

/**
 * Members without a Pod are left out, since they wait for the others: the StatefulSet for its Pods, or the leader for
 * removing them.
 */
function isForVersionToCure(gaps: readonly Gap[]): boolean {
  const pods = gaps.flatMap(({ pod }) => pod ?? []);
  return (
    pods.length > 0 &&
    pods.every(({ problem, ready }) => problem !== undefined && problem.reason !== NO_ROOM && !ready)
  );
}

/**
 * The lowest version that any member runs. A member that is down may have data of the lowest version that was known
 * before, so the result only rises once all listed members run: then etcd raises its own cluster version, which is
 * final.
 */
function lowestVersion(observed: ObservedCluster): EtcdVersion | undefined {
  const { pods, cluster } = observed;
  const spoken = pods.flatMap((pod) => versionOf(pod) ?? []);
  const { members, source } = membershipOf(observed);
  const allRun =
    (source === 'voter' || source === 'agent') &&
    members.every(({ name }) => pods.some((pod) => pod.name === name && versionOf(pod) !== undefined));
  const before = parseEtcdVersion(cluster.status?.version ?? '');
  const counts = before === undefined || allRun || formationOf(observed) === 'Unformed';
  return oldest(counts ? spoken : [...spoken, before]);
}

/**
 * The version that etcd reports through its agent; if the agent does not answer and etcd serves, the version its Pod
 * was created for.
 */
function versionOf(pod: ObservedPod): EtcdVersion | undefined {
  const etcd = lastStatus(pod)?.etcd;
  const said = etcd?.state === 'running' ? parseEtcdVersion(etcd.version) : undefined;
  return said ?? (pod.ready ? pod.version : undefined);
}

/** The version that wrote the data, from which the next step starts; undefined if this cluster has no data yet. */
function dataVersion(observed: ObservedCluster, running: EtcdVersion | undefined): EtcdVersion | undefined {
  switch (formationOf(observed)) {
    case 'Unformed':
    case 'Blocked':
    case 'unknown':
      return undefined;
    case 'Forming':
      return running;
    case 'Formed': {
      const template = observed.statefulSet?.templateVersion;
      const madeFor = [template, ...observed.pods.map(({ version }) => version)];
      return running ?? oldest(madeFor.filter((version) => version !== undefined));
    }
  }
}

function oldest(versions: readonly EtcdVersion[]): EtcdVersion | undefined {
  return versions.toSorted((a, b) => a.minor - b.minor || a.patch - b.patch)[0];
}
