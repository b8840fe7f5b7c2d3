/** Decides whether an install, an upgrade or a rollback is safe, before Helm changes anything. Pure. */

import { findDuplicateConnectionKey } from '../api/connection-secret-keys.ts';
import { parseDurationMs } from '../api/parse-duration.ts';
import { formationOf } from '../cluster/members/cluster-formation-state.ts';
import { mayVote, membershipOf } from '../cluster/members/last-known-member-list.ts';
import { agentReportsServing, freshStatus, wouldNodeLossShow } from '../cluster/members/member-health.ts';
import { planReturn, planScaleDown } from '../cluster/scale-down.ts';
import { checkVersionChange } from '../model/allowed-version-changes.ts';
import { parseEtcdOptions } from '../model/etcd-options.ts';
import { isSupported, parseEtcdVersion } from '../model/etcd-version.ts';
import { quorumOf } from '../model/member.ts';
import { ordinalsOf, podNameOf } from '../model/member-names-and-urls.ts';
import { isOutagePlanned } from '../model/restore-progress-record.ts';
import { type MissingVoters, missingVoters } from '../model/voters-without-pods.ts';
import { type ChartSecurity, portsOf } from '../resources/chart-annotation.ts';
import { tlsAnnotationOf } from '../resources/tls-mode.ts';
import { type ChartConfig, hasTls, INHERITED_FIELDS, tlsModeOf } from './config.ts';
import type { ReleaseFacts } from './observe-release.ts';
import { joinedSizeOf, oldestVersionRun, servedSecurityOf } from './recorded-state.ts';
import { checkRestoreName } from './restore-requests.ts';

export type ChangeObjection =
  | { readonly kind: 'refuse'; readonly message: string }
  /** The objection can go away when members become ready. If it stays, the change is refused. */
  | { readonly kind: 'wait'; readonly message: string }
  /** The change risks a short outage but no data, so a rollback proceeds if the objection stays. */
  | { readonly kind: 'risk'; readonly message: string }
  /** The StatefulSet must have this size first. Helm itself can apply only the final size. */
  | { readonly kind: 'scale'; readonly message: string; readonly replicas: number };

export const TO_SKIP_CHECKS = 'To accept the risk, set skipHealthChecks=true.';

export function checkChange(
  config: ChartConfig,
  release: ReleaseFacts,
  isRollback = false,
): ChangeObjection | undefined {
  // Helm rolls back to the current revision after a refused upgrade, and Argo CD applies it at every sync.
  if (release.annotation?.setupJob === config.setupJob && release.statefulSet?.replicas === config.size) {
    return undefined;
  }
  const deleting = awaitDeletedVolumes(release);
  if (deleting !== undefined) {
    return { kind: 'wait', message: deleting };
  }
  const message =
    checkDisablingTls(config, release, isRollback) ??
    checkCompatibility(config, release) ??
    (isRollback ? undefined : (checkClaims(config, release) ?? checkIssuer(config, release))) ??
    checkVolumes(config, release) ??
    checkStoppedSize(config, release) ??
    (isUnformed(release) ? undefined : checkClientPort(config, release));
  return message === undefined
    ? (awaitDeparture(config, release) ??
        checkScaleDown(config, release) ??
        checkSecurityOrder(config, release) ??
        checkDisabling(config, release) ??
        checkRestart(config, release))
    : { kind: 'refuse', message };
}

/** Returns why these values cannot work with the existing data. The setup Job repeats this, because hooks can be skipped. */
export function checkCompatibility(config: ChartConfig, release: ReleaseFacts): string | undefined {
  return (
    checkValues(config) ??
    checkSecurity(config, release) ??
    (isUnformed(release) ? undefined : checkStoredSettings(config, release)) ??
    checkVersion(config, release) ??
    checkRestoreName(config.restore, release.annotation?.restore ?? null, release.restores)
  );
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
  return backup?.maxAge !== undefined && !(parseDurationMs(backup.maxAge) > 0)
    ? 'backup.maxAge must be longer than zero.'
    : undefined;
}

function currentSecurityOf({ security }: ChartConfig, release: ReleaseFacts): ChartSecurity {
  const known = (release.recorded ?? release.annotation)?.security ?? security;
  return isUnformed(release) ? security : servedSecurityOf(release, known);
}

function changesTls(config: ChartConfig, release: ReleaseFacts): boolean {
  return hasTls(config) !== hasTls({ security: currentSecurityOf(config, release) });
}

/** Members with and without TLS cannot connect to each other, and neither can members with different CAs. */
function checkSecurity(config: ChartConfig, release: ReleaseFacts): string | undefined {
  const { security, size, isEphemeral } = config;
  const before = currentSecurityOf(config, release);
  if (changesTls(config, release) && !isEphemeral) {
    return size === 1
      ? undefined
      : `TLS can be ${hasTls(config) ? 'enabled' : 'disabled'} only while the cluster has one member. First upgrade with these values and replicaCount=1, and then scale back in another upgrade.`;
  }
  return before === security || !(hasTls(config) || hasTls({ security: before }))
    ? undefined
    : `The chart cannot change the security of this cluster from "${before}" to "${security}". Keep the values tls.*, or restore a backup into a new release.`;
}

/**
 * An upgrade without TLS has probably lost its values, so only a rollback disables TLS, or the upgrade that completes a
 * held one. A release with a password would start with the certificates of cert-manager, whose Secrets it reuses.
 */
function checkDisablingTls(
  config: ChartConfig,
  release: ReleaseFacts,
  isRollback: boolean,
): string | undefined {
  const reusesSecrets =
    config.security === 'password' && currentSecurityOf(config, release) === 'tls-cert-manager';
  const isRequested = isRollback || release.heldSecurity === config.security;
  return changesTls(config, release) && !hasTls(config) && (!isRequested || reusesSecrets)
    ? 'The cluster uses TLS, and these values would disable it. Set tls.enabled=true and the other values tls.* as before, or restore a backup into a new release.'
    : undefined;
}

function checkIssuer({ issuer, skipsHealthChecks }: ChartConfig, release: ReleaseFacts): string | undefined {
  const before = release.annotation?.issuer ?? issuer;
  return before === issuer || skipsHealthChecks || !release.pods.some(({ ready }) => ready)
    ? undefined
    : `tls.issuerRef changes from ${before} to ${issuer}. If the new issuer has another CA, all members restart at once, and then reject the current certificates of the clients. ${TO_SKIP_CHECKS}`;
}

/**
 * A new member cannot join members that have other certificates than its own, and Kubernetes replaces those members only
 * after the new ones are ready.
 */
function checkSecurityOrder(config: ChartConfig, release: ReleaseFacts): ChangeObjection | undefined {
  const { size, security } = config;
  const { pods, annotation, statefulSet } = release;
  const joined = isUnformed(release) ? 0 : (joinedSizeOf(release) ?? 0);
  if (changesTls(config, release) && joined > 1) {
    return { kind: 'wait', message: 'TLS can change only after all members but one have left the cluster.' };
  }

  const mode = tlsAnnotationOf(tlsModeOf(security));
  // The setup Job replaces a Pod that cannot start while no member serves.
  const counted = pods.filter(({ problem }) => problem === undefined || pods.some(({ ready }) => ready));
  const isMixed = counted.some(({ ordinal, tls }) => ordinal < joined && tlsAnnotationOf(tls) !== mode);
  const message = `Members cannot join while authentication or TLS changes. First upgrade with these values and replicaCount=${joined}, and then scale up in another upgrade.`;
  const isUnderWay = annotation?.security === security || (statefulSet?.replicas ?? 0) >= size;
  return size > joined && isMixed ? { kind: isUnderWay ? 'wait' : 'refuse', message } : undefined;
}

/** Returns whether no member has started yet. */
export function isUnformed({ record, pods, restores }: ReleaseFacts): boolean {
  const isEmpty =
    record.kind === 'absent' || (record.kind === 'present' && record.record.phase === 'Unformed');
  // A restore that replaces data resets the record, and can still return to that data.
  return isEmpty && restores.active?.from === undefined && !pods.some(({ ready }) => ready);
}

function checkVersion({ version }: ChartConfig, release: ReleaseFacts): string | undefined {
  const oldest = oldestVersionRun(release);
  const desired = parseEtcdVersion(version);
  const step = oldest && desired && checkVersionChange(oldest, desired);
  return step?.kind === 'blocked' ? step.message.replaceAll('spec.version', 'the version') : undefined;
}

function checkStoppedSize(
  { size, isEphemeral }: ChartConfig,
  { statefulSet, recorded }: ReleaseFacts,
): string | undefined {
  return size > 0 && !isEphemeral && !statefulSet?.replicas && recorded !== undefined && size < recorded.size
    ? `The stopped cluster has ${recorded.size} members, which must run before any can leave. Set replicaCount=${recorded.size} first.`
    : undefined;
}

/**
 * Returns the departing voters without which the others have no quorum. The hook supervises their departure, because
 * nothing could bring them back after Helm has applied the size.
 */
function votersNeededAt(
  { size, skipsHealthChecks }: ChartConfig,
  release: ReleaseFacts,
): MissingVoters | undefined {
  const isRunning = size > 0 && (release.statefulSet?.replicas ?? 0) > 0;
  return isRunning && !skipsHealthChecks
    ? missingVoters(membershipOf(release).members.filter(mayVote), ordinalsOf(size))
    : undefined;
}

function awaitDeparture(config: ChartConfig, release: ReleaseFacts): ChangeObjection | undefined {
  const needed = votersNeededAt(config, release);
  const current = release.statefulSet?.replicas ?? 0;
  if (needed === undefined) {
    return undefined;
  }

  const returning = planReturn(release, Math.max(current, config.size));
  if (returning?.blocked !== undefined) {
    return { kind: 'scale', replicas: returning.replicas, message: returning.blocked.message };
  }
  return current === config.size
    ? { kind: 'risk', message: `Waiting for ${needed.names.join(', ')} to leave. ${TO_SKIP_CHECKS}` }
    : undefined;
}

function checkScaleDown(config: ChartConfig, release: ReleaseFacts): ChangeObjection | undefined {
  const { size, skipsHealthChecks } = config;
  const current = release.statefulSet?.replicas ?? 0;
  // Pods that never became voters can go at any time, so a scale-up that is stuck can always be reverted.
  if (size === 0 || size >= current || isUnformed(release) || (joinedSizeOf(release) ?? current) <= size) {
    return undefined;
  }
  const { active } = release.restores;
  if (isOutagePlanned(active) && !skipsHealthChecks) {
    const message = `The restore ${active?.name} can still return to the earlier data, which needs its members. Scale down after the restore has ended. ${TO_SKIP_CHECKS}`;
    return { kind: 'wait', message };
  }
  const { replicas, blocked } = planScaleDown(release, current, size);
  if (blocked !== undefined && replicas === current) {
    const isInSteps = blocked.reason === 'ScalingInSteps';
    return skipsHealthChecks && !isInSteps
      ? undefined
      : { kind: 'wait', message: isInSteps ? blocked.message : `${blocked.message} ${TO_SKIP_CHECKS}` };
  }
  // Kubernetes would restart a remaining member while the others leave.
  return blocked !== undefined ||
    votersNeededAt(config, release) !== undefined ||
    changesTemplate(config, release)
    ? { kind: 'scale', replicas, message: blocked?.message ?? `Scaling down to ${size} first.` }
    : undefined;
}

/** Restored data has the password of its backup, and only an agent with a certificate can replace that password. */
function checkDisabling(
  { security, skipsHealthChecks }: ChartConfig,
  { annotation, restores: { active } }: ReleaseFacts,
): ChangeObjection | undefined {
  const message = `Authentication cannot be disabled until the restore ${active?.name} has ended. ${TO_SKIP_CHECKS}`;
  const isDisabling = security === 'none' && annotation?.security === 'password';
  return isDisabling && active?.cutover !== undefined && !skipsHealthChecks
    ? { kind: 'risk', message }
    : undefined;
}

function checkRestart(config: ChartConfig, release: ReleaseFacts): ChangeObjection | undefined {
  const { name, size, skipsHealthChecks } = config;
  const { statefulSet, pods } = release;
  const replicas = Math.min(size, statefulSet?.replicas ?? 0);
  if (replicas === 0 || skipsHealthChecks || !changesTemplate(config, release)) {
    return undefined;
  }

  // Kubernetes replaces the Pods from the highest ordinal down, and does not wait for unready Pods with lower ordinals.
  const ready = pods.filter((pod) => pod.ready && !pod.deleting);
  const first = ordinalsOf(replicas).findLast((ordinal) => ready.some((pod) => pod.ordinal === ordinal));
  if (first === undefined) {
    return undefined;
  }
  if ((joinedSizeOf(release) ?? 0) > replicas) {
    return { kind: 'risk', message: `Members are still leaving the cluster. ${TO_SKIP_CHECKS}` };
  }

  // Readiness lags, most of all on a lost node. It decides alone only if the agents cannot tell more.
  const reporting = ready.filter((pod) => freshStatus(release, pod) !== undefined);
  const confirmed = reporting.filter((pod) => agentReportsServing(release, pod));
  const serving = ready.filter((pod) =>
    reporting.includes(pod)
      ? confirmed.length === 0 || confirmed.includes(pod)
      : reporting.length === 0 || pod.hasNoAgent || wouldNodeLossShow(release, pod),
  );
  const below = ordinalsOf(first).filter((ordinal) => !serving.some((pod) => pod.ordinal === ordinal));
  const names = below.map((ordinal) => podNameOf(name, ordinal)).join(', ');
  const message = `Restarting ${podNameOf(name, first)} would lose the quorum, because these members do not serve, or their agents do not respond: ${names}. Fix those members first. ${TO_SKIP_CHECKS}`;
  return below.length > 0 && replicas - below.length - 1 < quorumOf(replicas)
    ? { kind: 'risk', message }
    : undefined;
}

function changesTemplate({ templateDigest }: ChartConfig, { annotation }: ReleaseFacts): boolean {
  return annotation?.templateDigest !== templateDigest;
}

/** Returns why the existing data cannot be used with this kind of volume or this peer port. */
function checkStoredSettings(config: ChartConfig, release: ReleaseFacts): string | undefined {
  const before = release.recorded ?? release.annotation ?? config;
  const { isEphemeral = false } = before;
  if (isEphemeral !== (config.isEphemeral ?? false)) {
    return `The chart cannot move the data between PVCs and emptyDir volumes. Set persistence.enabled=${!isEphemeral}, or restore a backup into a new release.`;
  }
  const { peer } = portsOf(before);
  return peer === portsOf(config).peer
    ? undefined
    : `The peer port cannot change, because the member list contains it. Set containerPorts.peer=${peer}, or restore a backup into a new release.`;
}

/** An agent calls all members on its own client port. The members publish their client URLs at each start. */
function checkClientPort(config: ChartConfig, { annotation, pods }: ReleaseFacts): string | undefined {
  const { client } = portsOf(annotation ?? config);
  const remedy = config.isEphemeral
    ? 'uninstall the release, which deletes the data'
    : 'upgrade with replicaCount=0';
  return client === portsOf(config).client || config.size === 0 || pods.length === 0
    ? undefined
    : `The client port cannot change while members run, because the agents could not reach the other members. Set containerPorts.client=${client}, and change service.ports.client instead. Or first ${remedy}, and wait until the Pods are gone.`;
}

/** The hook replaces the StatefulSet if only its inherited fields cannot be kept, or if an earlier revision returns. */
function checkClaims(config: ChartConfig, { annotation }: ReleaseFacts): string | undefined {
  const { name, namespace } = config;
  const [before, after] = [annotation ?? config, config].map(
    ({ claimDigest, valuesClaimDigest }) => valuesClaimDigest ?? claimDigest,
  );
  return before === after || before === INHERITED_FIELDS
    ? undefined
    : `Kubernetes does not allow the persistence values of a StatefulSet to change. To grow the volumes, expand each PVC, run \`kubectl --namespace ${namespace} delete statefulset ${name} --cascade=orphan\`, and upgrade again.`;
}

function checkVolumes(config: ChartConfig, release: ReleaseFacts): string | undefined {
  const { name, namespace, restore } = config;
  const { restores } = release;
  const kubectl = `kubectl --namespace ${namespace}`;
  const willRestore = restore !== null && !restores.history.some(({ name: used }) => used === restore.name);
  if (formationOf(release) !== 'Formed' || volumesLeftBy(release)?.length !== 0 || willRestore) {
    return undefined;
  }
  const remedy = restore === null ? 'set restore.name' : `replace the used restore.name ${restore.name}`;
  return `The cluster ${name} existed before, but its PVCs are gone. Bring back the PVCs, or ${remedy} to restore a backup. To start an empty cluster instead, run \`${kubectl} delete configmap ${name}-formation\`, and install again without restore.name. If Helm still lists the failed release, uninstall it first.`;
}

/** Returns a sentence while Kubernetes deletes all volumes of an uninstalled release, which new Pods cannot use. */
function awaitDeletedVolumes(release: ReleaseFacts): string | undefined {
  const left = volumesLeftBy(release) ?? [];
  return left.length > 0 && left.every(({ deleting }) => deleting)
    ? `Kubernetes is still deleting ${left.map(({ name }) => name).join(', ')} of the uninstalled release.`
    : undefined;
}

/** Returns whether an uninstall has deleted all data, as the values of that release requested. */
export function wasDeletedOnRequest(release: ReleaseFacts): boolean {
  const { isEphemeral = false, deletesClaims = false } = release.recorded ?? {};
  return (isEphemeral || deletesClaims) && volumesLeftBy(release)?.length === 0;
}

/** Returns a sentence if this change deletes the data of an ephemeral release. Larger clusters copy it to the new Pods. */
export function describeDataLoss(
  { isEphemeral, size, templateDigest }: ChartConfig,
  { annotation, pods }: ReleaseFacts,
): string | undefined {
  const replacesAll = size === 1 && annotation?.templateDigest !== templateDigest;
  return isEphemeral && replacesAll && pods.length > 0
    ? 'This change deletes the last Pod that has the data. All data will be lost, because persistence.enabled is false.'
    : undefined;
}

/** Returns the objects that hold the data of an uninstalled release, or undefined if the release has a StatefulSet. */
function volumesLeftBy({
  statefulSet,
  recorded,
  pods,
  claims,
}: ReleaseFacts): readonly { readonly name: string; readonly deleting: boolean }[] | undefined {
  const volumes = recorded?.isEphemeral ? pods : claims;
  return statefulSet === undefined ? volumes : undefined;
}
