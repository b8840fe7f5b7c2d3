/** Decides whether an install, an upgrade or a rollback is safe, before Helm changes anything. Pure. */

import { findDuplicateConnectionKey } from '../api/connection-secret-keys.ts';
import { timeSpanMs } from '../api/parse-duration.ts';
import { versionStep } from '../model/allowed-version-changes.ts';
import { parseEtcdOptions } from '../model/etcd-options.ts';
import { isSupported, parseEtcdVersion } from '../model/etcd-version.ts';
import { quorumOf } from '../model/member.ts';
import { ordinalsOf, podNameOf } from '../model/member-names-and-urls.ts';
import type { ChartAnnotation } from '../resources/chart-annotation.ts';
import type { ObservedCluster } from '../resources/read/observed-cluster.ts';
import type { ChartConfig } from './config.ts';
import type { HealthyState } from './last-healthy-state.ts';

/** A reason not to proceed. Unless it is final, it can go away when members become ready. */
export type Refusal = { readonly message: string; readonly isFinal: boolean };

export type CurrentRelease = Pick<ObservedCluster, 'statefulSet' | 'pods' | 'claims' | 'record'> & {
  /** Undefined if there is no StatefulSet. */
  readonly annotation: Pick<ChartAnnotation, 'security' | 'templateDigest' | 'claimDigest'> | undefined;
  readonly lastHealthy: HealthyState | undefined;
};

/** The members of a larger step might not all leave within the grace period of their Pods. */
const SCALE_DOWN_MAX = 2;

export function checkChange(config: ChartConfig, current: CurrentRelease): Refusal | undefined {
  const final = [checkValues, checkVolumes, checkSecurity, checkVersion, checkSize]
    .map((check) => check(config, current))
    .find((message) => message !== undefined);
  if (final !== undefined) {
    return { message: final, isFinal: true };
  }
  const unhealthy = config.skipsHealthChecks ? undefined : checkHealth(config, current);
  return unhealthy === undefined
    ? undefined
    : {
        message: `${unhealthy} Fix those members first, or set skipHealthChecks=true to accept the risk.`,
        isFinal: false,
      };
}

function checkValues({ version, options, connectionKeys, backup }: ChartConfig): string | undefined {
  const parsed = parseEtcdVersion(version);
  if (parsed === undefined || !isSupported(parsed)) {
    return `etcd ${version} is not supported.`;
  }
  const checked = parseEtcdOptions(options, parsed);
  if ('invalid' in checked) {
    return `The etcd options from extraArgs, extraEnvVars and autoCompaction* are invalid: ${checked.invalid.join('; ')}.`;
  }
  const duplicate = findDuplicateConnectionKey(connectionKeys);
  if (duplicate !== undefined) {
    return `connectionSecret.keys gives two entries the key name "${duplicate}".`;
  }
  return backup?.maxAge !== undefined && !(timeSpanMs(backup.maxAge) > 0)
    ? 'backup.maxAge must be longer than zero.'
    : undefined;
}

function checkVolumes(
  config: ChartConfig,
  { annotation, statefulSet, claims, record }: CurrentRelease,
): string | undefined {
  const kubectl = `kubectl --namespace ${config.namespace}`;
  if (annotation !== undefined && annotation.claimDigest !== config.claimDigest) {
    return `Kubernetes does not allow the persistence values of a StatefulSet to change. To grow the volumes, expand each PVC, run \`${kubectl} delete statefulset ${config.name} --cascade=orphan\`, and upgrade again.`;
  }
  const isFormed = record.kind === 'present' && record.record.phase === 'Formed';
  return isFormed && statefulSet === undefined && claims.length === 0 && config.restore === null
    ? `The cluster ${config.name} existed before, but its PVCs are gone. Bring back the PVCs, or set restore.name to restore a backup. To start an empty cluster instead, run \`${kubectl} delete configmap ${config.name}-formation\`, and install again.`
    : undefined;
}

function checkSecurity(
  { security }: ChartConfig,
  { annotation, lastHealthy, record }: CurrentRelease,
): string | undefined {
  const before = (annotation ?? lastHealthy)?.security ?? security;
  const isAllowed = before === security || (before === 'none' && security === 'password');
  // Before the formation record exists, no member has started.
  return isAllowed || record.kind === 'absent'
    ? undefined
    : `The chart cannot change the security of an existing cluster from "${before}" to "${security}". Keep the values tls.* and auth.rbac.create, or restore a backup into a new release.`;
}

/** The oldest member counts, so that an upgrade that is stuck can be rolled back. */
function checkVersion({ version }: ChartConfig, { pods, lastHealthy }: CurrentRelease): string | undefined {
  const versions = pods.flatMap((pod) => (pod.deleting ? [] : (pod.version ?? [])));
  const [oldest = parseEtcdVersion(lastHealthy?.version ?? '')] = versions.toSorted(
    (a, b) => a.minor - b.minor || a.patch - b.patch,
  );
  const desired = parseEtcdVersion(version);
  const step = oldest && desired && versionStep(oldest, desired);
  return step?.kind === 'blocked' ? step.message.replaceAll('spec.version', 'the version') : undefined;
}

function checkSize({ size, templateDigest }: ChartConfig, current: CurrentRelease): string | undefined {
  const { statefulSet, annotation, lastHealthy } = current;
  const replicas = statefulSet?.replicas ?? 0;
  if (size === 0 || size >= (replicas || (lastHealthy?.size ?? 0))) {
    return undefined;
  }
  if (replicas === 0) {
    return `The stopped cluster has ${lastHealthy?.size} members, which must run before any can leave. Set replicaCount=${lastHealthy?.size} first.`;
  }
  if (replicas - size > SCALE_DOWN_MAX) {
    return `At most ${SCALE_DOWN_MAX} members can leave in one step. Set replicaCount=${replicas - SCALE_DOWN_MAX} first.`;
  }
  return annotation?.templateDigest === templateDigest
    ? undefined
    : 'This change would remove members and restart the others at the same time. Change replicaCount in a separate upgrade.';
}

function checkHealth(
  { name, size, templateDigest }: ChartConfig,
  { statefulSet, annotation, pods }: CurrentRelease,
): string | undefined {
  const replicas = statefulSet?.replicas ?? 0;
  const isReady = (ordinal: number): boolean =>
    pods.some((pod) => pod.ordinal === ordinal && pod.ready && !pod.deleting);
  const unready = ordinalsOf(replicas).filter((ordinal) => !isReady(ordinal));
  const list = (ordinals: readonly number[]): string =>
    ordinals.map((ordinal) => podNameOf(name, ordinal)).join(', ');
  if (size > 0 && size < replicas) {
    // A member that never started cannot be waited for, so that a scale-up that is stuck can be undone.
    const blocking = [
      ...unready.filter((ordinal) => ordinal < size),
      ...pods.flatMap(({ ordinal }) => (ordinal >= replicas ? [ordinal] : [])),
    ];
    return blocking.length === 0
      ? undefined
      : `A scale-down could lose the quorum, because these members are not ready or are still leaving: ${list(blocking)}.`;
  }
  // Kubernetes replaces the Pods from the highest ordinal down, and does not wait for unready Pods with lower ordinals.
  const highestReady = ordinalsOf(replicas).findLast(isReady) ?? 0;
  const below = unready.filter((ordinal) => ordinal < highestReady);
  const restarts = size > 0 && annotation?.templateDigest !== templateDigest;
  return restarts && below.length > 0 && replicas - below.length - 1 < quorumOf(replicas)
    ? `Restarting ${list([highestReady])} would lose the quorum, because these members are not ready: ${list(below)}.`
    : undefined;
}
