/** Reconciles one cluster: observe, plan, apply, report. */

import type { WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import type { ConditionReason } from '../../api/condition-reasons.ts';
import { quorumStartupDeadlineMs } from '../../cluster/members/detect-quorum-loss.ts';
import { readinessDoubtedUntilMs } from '../../cluster/members/member-health.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';
import type { ResourceSettings } from '../../resources/operator-wide-settings.ts';
import { resolveSpec } from '../../resources/resolve-spec.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { AgentWatch } from './observe/agent-status-poller.ts';
import type { ClusterUidTracker } from './observe/cluster-uid-tracker.ts';
import { findStuckObjects } from './observe/find-stuck-kubernetes-objects.ts';
import { splitKey } from './observe/kubernetes-object-caches.ts';
import { type ClusterObservation, type ObserveDeps, observeCluster } from './observe/observe-cluster.ts';
import type { Warnings } from './observe/read-warning-events.ts';
import { followAgents } from './observe/select-agents-to-poll.ts';
import { type ClusterPlan, planCluster } from './plan/cluster-plan.ts';
import { strandedMembers } from './plan/find-unschedulable-members.ts';
import type { Announce, Reconciled } from './plan/reconcile-result.ts';
import {
  type ApplyClusterPlanDeps,
  applyClusterPlan,
  type ClusterPlanOutcome,
} from './reconcile/apply-plan.ts';
import { renewCertificates } from './reconcile/reconcile-certificates.ts';
import type { StepsOutcome } from './reconcile/run-reconcile-steps.ts';
import { CONTINUE } from './reconcile/run-reconcile-steps.ts';
import { LAST_STEP, tearDownCluster } from './reconcile/teardown.ts';
import { authEvents } from './status/events/auth-events.ts';
import { event } from './status/events/cluster-events.ts';
import {
  type ClusterReportDeps,
  recordEvents,
  reportClusterState,
} from './status/publish-status-events-metrics.ts';

export type ReconcileDeps = ObserveDeps &
  Omit<ApplyClusterPlanDeps, 'announce'> & {
    readonly agents: AgentWatch;
    readonly incarnations: ClusterUidTracker;
    readonly warnings: Warnings;
    readonly report: ClusterReportDeps;
    readonly logger: Logger;
  };

/** Every change triggers a reconcile immediately. The periodic resync catches changes that were missed. */
const SLOW_RESYNC_MS = 300_000;
/** Nodes are not watched, so they are polled at this interval while a member's Pod cannot be scheduled. */
const NODE_POLL_MS = 10_000;

/** Reconciles the cluster with this `key`. An error fails only the reconcile of this cluster. */
export async function reconcileCluster(
  deps: ReconcileDeps,
  key: string,
  signal: AbortSignal,
): Promise<WorkResult> {
  const observed = observeCluster(deps, key);
  if (observed === undefined) {
    forget(deps, key);
    deps.incarnations.forget(key);
    return { kind: 'done' };
  }
  if (deps.incarnations.wasRecreated(key, observed.uid)) {
    forget(deps, key);
  }
  const { clusterDomain } = deps.settings;
  await followAgents(
    { agents: deps.agents, identities: deps.encryption.identities, clusterDomain },
    observed,
    signal,
  );
  return observed.cluster.metadata.deletionTimestamp === undefined
    ? reconcileSpec(deps, observed, signal)
    : reconcileDeletion(deps, observed, signal);
}

async function reconcileSpec(
  deps: ReconcileDeps,
  observed: ClusterObservation,
  signal: AbortSignal,
): Promise<WorkResult> {
  const { key, namespace } = observed;
  const unbuildable = whyUnbuildable(observed, deps.settings);
  const plan = planCluster(observed, unbuildable);
  const announce = announcerOf(deps, observed);
  const outcome: ClusterPlanOutcome =
    plan.blocked === undefined
      ? await applyClusterPlan({ ...deps, announce }, observed, plan, signal)
      : await renewCertificatesOnly(deps, observed, plan, signal);
  recordEvents(deps.report, observed, authEvents(outcome.auth?.changes ?? []));
  const suspects = findStuckObjects(observed);
  const lookup = await deps.warnings.lookUp(key, namespace, suspects.stuck, signal);
  // Observe again, because the reconcile may have changed objects.
  const after = observeCluster(deps, key) ?? observed;
  if (!isSameGeneration(after, observed)) {
    // The spec changed, or the cluster was replaced, while the previous spec was being applied. The status must not
    // claim that the new spec was applied.
    return { kind: 'again', afterMs: 0 };
  }
  const reconciled = { ...planCluster(after, unbuildable), ...resultsOf(outcome) };
  const reported = await reportClusterState(deps.report, after, reconciled, signal);
  if (reported.kind === 'failed') {
    return reported;
  }
  const untilMs = (atMs: number | undefined): number | undefined =>
    atMs === undefined ? undefined : Math.max(0, atMs - Date.parse(deps.clock.timestamp()));
  const dueMs = [
    reported.againAfterMs,
    lookup.againAfterMs,
    untilMs(suspects.nextAtMs),
    strandedMembers(after).length > 0 ? NODE_POLL_MS : undefined,
    ...after.pods.map((pod) => untilMs(readinessDoubtedUntilMs(after, pod))),
    untilMs(quorumStartupDeadlineMs(after)),
    untilMs(reconciled.size.againAtMs),
    untilMs('againAtMs' in reconciled.rollout ? reconciled.rollout.againAtMs : undefined),
    untilMs(outcome.tls?.againAtMs),
    untilMs(outcome.auth?.againAtMs),
    untilMs(outcome.connectionsAgainAtMs),
  ].filter((ms) => ms !== undefined);
  return workResultOf(deps, key, outcome, dueMs.length === 0 ? SLOW_RESYNC_MS : Math.min(...dueMs));
}

/** Runs instead of a blocked plan: changes nothing, except that certificates are still renewed. */
async function renewCertificatesOnly(
  { encryption }: ReconcileDeps,
  observed: ClusterObservation,
  { version: { version } }: ClusterPlan,
  signal: AbortSignal,
): Promise<ClusterPlanOutcome> {
  const tls = await renewCertificates(encryption, observed, version, signal);
  return { ...(tls === undefined ? {} : { tls }), step: '', end: CONTINUE };
}

async function reconcileDeletion(
  deps: ReconcileDeps,
  observed: ClusterObservation,
  signal: AbortSignal,
): Promise<WorkResult> {
  const announce = announcerOf(deps, observed);
  const ended = await tearDownCluster({ ...deps, observed, announce }, signal);
  // After the last step, the name may belong to a new cluster. A status update by name would be written to the new
  // cluster, even if the update has the old UID (Kubernetes 1.34).
  if (ended.end.kind !== 'continue' && ended.step !== LAST_STEP) {
    const pending = ended.end.kind === 'wait' ? ended.end.awaited : undefined;
    const reconciled = { ...planCluster(observed), ...(pending && { blocked: pending, problem: pending }) };
    await reportClusterState(deps.report, observed, reconciled, signal);
  }
  return workResultOf(deps, observed.key, ended, SLOW_RESYNC_MS);
}

/** Returns the problem that prevents building the cluster's objects from the spec, if there is one. */
function whyUnbuildable(
  { name, namespace, uid, cluster: { spec } }: ClusterObservation,
  settings: ResourceSettings,
): Problem<ConditionReason> | undefined {
  const resolved = resolveSpec({ name, namespace, uid, spec }, settings, 'plain');
  return 'reason' in resolved ? resolved : undefined;
}

function isSameGeneration(one: ClusterObservation, other: ClusterObservation): boolean {
  return one.uid === other.uid && one.cluster.metadata.generation === other.cluster.metadata.generation;
}

function resultsOf({ tls, auth, end }: ClusterPlanOutcome): Partial<Reconciled> {
  const ofAuth = auth?.result?.kind === 'blocked' ? auth.result.problem : undefined;
  const problem =
    (end.kind === 'failed' ? end.problem : undefined) ??
    (ofAuth?.reason === 'SecretsForbidden' ? ofAuth : undefined);
  const awaited = end.kind === 'wait' ? end.awaited : undefined;
  return {
    ...(tls === undefined ? {} : { tls: tls.result }),
    ...(auth?.result === undefined ? {} : { auth: auth.result }),
    ...(problem === undefined ? {} : { problem }),
    ...(awaited === undefined ? {} : { awaited }),
  };
}

function workResultOf(
  { logger }: ReconcileDeps,
  cluster: string,
  { step, end }: StepsOutcome,
  againAfterMs: number,
): WorkResult {
  switch (end.kind) {
    case 'failed':
      return { kind: 'failed', why: `${step}: ${end.why}` };
    case 'wait':
      logger.info({ cluster, step }, end.why);
      return { kind: 'again', afterMs: Math.min(end.afterMs, againAfterMs) };
    case 'continue':
      return { kind: 'again', afterMs: againAfterMs };
  }
}

function forget(deps: ReconcileDeps, key: string): void {
  const [namespace = '', name] = splitKey(key);
  deps.agents.follow(key, []);
  deps.applied.forget(key);
  deps.own.forget(key);
  deps.encryption.identities.forget(key);
  deps.encryption.certificates.forget(key);
  deps.auth.reconciler.forget(key);
  deps.connections.forget(key);
  deps.warnings.forget(key);
  deps.report.metrics.forgetCluster(namespace, name);
}

/** Returns the function with which reconcile steps record Events about this cluster. */
function announcerOf({ report }: ReconcileDeps, observed: ClusterObservation): Announce {
  return (reason, message) => recordEvents(report, observed, [event(reason, message)]);
}
