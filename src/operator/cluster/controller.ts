/** Reconciles one cluster: observe, plan, apply, report. */

import type { WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import type { ConditionReason } from '../../api/condition-reasons.ts';
import { quorumStartupDeadlineMs } from '../../cluster/members/detect-quorum-loss.ts';
import { readinessDoubtedUntilMs } from '../../cluster/members/member-health.ts';
import { withNodeFacts } from '../../cluster/members/member-nodes.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';
import { memberHostOf, objectNamesOf } from '../../resources/object-names.ts';
import type { ResourceSettings } from '../../resources/operator-wide-settings.ts';
import { resolveSpec } from '../../resources/resolve-spec.ts';
import { isPlain } from '../../resources/tls-mode.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { LastingErrors } from '../objects/lasting-errors.ts';
import type { OperatorClientCertificates } from '../tls/operator-client-certificates.ts';
import type { AgentStatusPoller, FollowedPod } from './observe/agent-status-poller.ts';
import { splitKey } from './observe/kubernetes-object-caches.ts';
import { type ClusterObservation, type ObserveDeps, observeCluster } from './observe/observe-cluster.ts';
import { findStuckObjects, type Warnings } from './observe/read-warning-events.ts';
import { type Announce, type ClusterPlan, planCluster, type Reconciled } from './plan/cluster-plan.ts';
import { strandedMembers } from './plan/find-lost-volumes.ts';
import {
  type ApplyClusterPlanDeps,
  applyClusterPlan,
  type ClusterPlanOutcome,
} from './reconcile/apply-plan.ts';
import { renewCertificates } from './reconcile/reconcile-certificates.ts';
import { CONTINUE, type StepsOutcome } from './reconcile/run-reconcile-steps.ts';
import { LAST_STEP, tearDownCluster } from './reconcile/teardown.ts';
import { authEvents, event } from './status/events/cluster-events.ts';
import {
  type ClusterReportDeps,
  recordEvents,
  reportClusterState,
} from './status/publish-status-events-metrics.ts';

export type ReconcileDeps = ObserveDeps &
  Omit<ApplyClusterPlanDeps, 'announce'> & {
    readonly agents: AgentStatusPoller;
    readonly clusterUids: ClusterUidTracker;
    readonly errors: LastingErrors;
    readonly warnings: Warnings;
    readonly report: ClusterReportDeps;
    readonly logger: Logger;
  };

/** Every change triggers a reconcile immediately. The periodic resync catches changes that were missed. */
const SLOW_RESYNC_MS = 300_000;
/** Nodes are not watched, so they are polled at this interval while a member's Pod cannot be scheduled. */
const NODE_POLL_MS = 10_000;
const UPGRADE_POLL_MS = 30_000;

/** Reconciles the cluster with this `key`. An error fails only the reconcile of this cluster. */
export async function reconcileCluster(
  deps: ReconcileDeps,
  key: string,
  signal: AbortSignal,
): Promise<WorkResult> {
  const observed = observeCluster(deps, key);
  if (observed === undefined) {
    forget(deps, key);
    deps.clusterUids.forget(key);
    return { kind: 'done' };
  }
  if (deps.clusterUids.wasRecreated(key, observed.uid)) {
    forget(deps, key);
  }
  const { clusterDomain } = deps.settings;
  await followAgents(
    { agents: deps.agents, identities: deps.certificates.identities, clusterDomain },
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
  const outcome = await withLastingError(
    deps,
    key,
    plan.blocked === undefined
      ? applyClusterPlan({ ...deps, announce }, observed, plan, signal)
      : renewCertificatesOnly(deps, observed, plan, signal),
  );
  if (plan.blocked === undefined) {
    deps.upgrades.finishReconcile(observeCluster(deps, key) ?? observed, outcome.upgrade);
  } else {
    deps.upgrades.forget(key);
  }
  recordEvents(deps.report, observed, authEvents(outcome.auth?.changes ?? []));

  const suspects = findStuckObjects(observed);
  const lookup = await deps.warnings.lookUp(key, namespace, suspects.stuck, signal);
  // Observe again, because the reconcile may have changed objects.
  const latest = observeCluster(deps, key) ?? observed;
  const after = { ...latest, pods: await withNodeFacts(deps.reader, latest, latest.nodes, signal) };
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

  const delayMs = nextReconcileDelay(
    deps.clock,
    [reported.againAfterMs, lookup.againAfterMs, ...pollIntervalsOf(deps, after)],
    [suspects.nextAtMs, ...deadlinesOf(after, reconciled, outcome)],
  );
  return workResultOf(deps, key, outcome, delayMs);
}

/** Gives a failure that persists a problem for the status, whatever its cause. */
async function withLastingError(
  { errors, logger }: ReconcileDeps,
  key: string,
  steps: Promise<ClusterPlanOutcome>,
): Promise<ClusterPlanOutcome> {
  const outcome = await steps.catch((err: unknown): ClusterPlanOutcome => {
    logger.warn({ cluster: key, err }, 'a reconcile step threw an error');
    return { step: 'reconcile', end: { kind: 'failed', why: errorText(err) } };
  });
  const { end } = outcome;
  if (end.kind !== 'failed') {
    errors.forget(key);
    return outcome;
  }
  const problem = errors.record(key, end.why);
  return problem === undefined ? outcome : { ...outcome, end: { problem, ...end } };
}

type Timers = readonly (number | undefined)[];

function nextReconcileDelay(clock: Clock, delaysMs: Timers, deadlinesMs: Timers): number {
  const nowMs = Date.parse(clock.timestamp());
  const dueMs = [...delaysMs, ...deadlinesMs.map((atMs) => atMs && Math.max(0, atMs - nowMs))].filter(
    (ms) => ms !== undefined,
  );
  return dueMs.length === 0 ? SLOW_RESYNC_MS : Math.min(...dueMs);
}

function pollIntervalsOf({ upgrades }: ReconcileDeps, observed: ClusterObservation): Timers {
  return [
    strandedMembers(observed).length > 0 ? NODE_POLL_MS : undefined,
    upgrades.isTimed(observed.key) ? UPGRADE_POLL_MS : undefined,
  ];
}

/** Returns the times at which the plan or the status changes although no object does. */
function deadlinesOf(
  observed: ClusterObservation,
  { size, rollout }: Reconciled,
  outcome: ClusterPlanOutcome,
): Timers {
  return [
    ...observed.pods.map((pod) => readinessDoubtedUntilMs(observed, pod)),
    quorumStartupDeadlineMs(observed),
    size.againAtMs,
    'againAtMs' in rollout ? rollout.againAtMs : undefined,
    outcome.tls?.againAtMs,
    outcome.auth?.againAtMs,
    outcome.connectionsAgainAtMs,
  ];
}

/** Runs instead of a blocked plan: changes nothing, except that certificates are still renewed. */
async function renewCertificatesOnly(
  { certificates }: ReconcileDeps,
  observed: ClusterObservation,
  { version: { version } }: ClusterPlan,
  signal: AbortSignal,
): Promise<ClusterPlanOutcome> {
  const tls = await renewCertificates(certificates, observed, version, signal);
  return { tls, step: '', end: CONTINUE };
}

async function reconcileDeletion(
  deps: ReconcileDeps,
  observed: ClusterObservation,
  signal: AbortSignal,
): Promise<WorkResult> {
  const announce = announcerOf(deps, observed);
  deps.upgrades.forget(observed.key);
  const ended = await withLastingError(
    deps,
    observed.key,
    tearDownCluster({ ...deps, observed, announce }, signal),
  );
  // After the last step, the name may belong to a new cluster. A status update by name would be written to the new
  // cluster, even if the update has the old UID (Kubernetes 1.34).
  if (ended.end.kind !== 'continue' && ended.step !== LAST_STEP) {
    const pending = ended.end.kind === 'wait' ? ended.end.awaited : ended.end.problem;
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

function resultsOf({ tls, auth, upgrade, end }: ClusterPlanOutcome): Partial<Reconciled> {
  const ofAuth = auth?.result?.kind === 'blocked' ? auth.result.problem : undefined;
  const problem =
    (end.kind === 'failed' ? end.problem : undefined) ??
    (ofAuth?.reason === 'SecretsForbidden' ? ofAuth : undefined);
  const awaited = end.kind === 'wait' ? end.awaited : undefined;
  return {
    ...(tls === undefined ? {} : { tls: tls.result }),
    auth: auth?.result,
    ...(problem === undefined ? {} : { problem }),
    awaited,
    ...(upgrade !== undefined && 'queued' in upgrade ? { upgradeQueued: upgrade.queued } : {}),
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
  deps.errors.forget(key);
  deps.uncachedWrites.forget(key);
  deps.upgrades.forget(key);
  deps.certificates.identities.forget(key);
  deps.certificates.reconciler.forget(key);
  deps.auth.reconciler.forget(key);
  deps.connections.forget(key);
  deps.warnings.forget(key);
  deps.report.metrics.forgetCluster(namespace, name);
}

/** Returns the function with which reconcile steps record Events about this cluster. */
function announcerOf({ report }: ReconcileDeps, observed: ClusterObservation): Announce {
  return (reason, message) => recordEvents(report, observed, [event(reason, message)]);
}

type FollowAgentsDeps = {
  readonly agents: Pick<AgentStatusPoller, 'follow'>;
  /** Loads the operator's client certificate for agents that are polled over TLS. */
  readonly identities: Pick<OperatorClientCertificates, 'ensure'>;
  readonly clusterDomain: string;
};

/** Polls the agents of the cluster's current Pods, and stops polling all others. */
export async function followAgents(
  { agents, identities, clusterDomain }: FollowAgentsDeps,
  observed: Pick<ClusterObservation, 'key' | 'namespace' | 'name' | 'pods' | 'cluster'>,
  signal: AbortSignal,
): Promise<void> {
  const { key, namespace, name, pods, cluster } = observed;
  const names = objectNamesOf(name);
  // While a new cluster domain is rolled out, each member keeps its old DNS name until its Pod is replaced.
  const nameOf = (pod: string): string => {
    const peerURL = cluster.status?.members?.find((member) => member.name === pod)?.peerURL ?? '';
    const known = URL.parse(peerURL)?.hostname;
    return known?.startsWith(memberHostOf(names, pod, namespace, '')) === true
      ? known
      : memberHostOf(names, pod, namespace, clusterDomain);
  };
  const followed = pods.flatMap(({ name: pod, uid, podIP: address, tls }): readonly FollowedPod[] => {
    const secure = isPlain(tls) ? {} : { secureName: nameOf(pod) };
    return address === undefined ? [] : [{ uid, address, ...secure }];
  });
  if (followed.some(({ secureName }) => secureName !== undefined)) {
    await identities.ensure(key, namespace, name, signal);
  }
  agents.follow(key, followed);
}

/**
 * Tracks the last UID of each cluster name. A cluster can be deleted and re-created under the same name between two
 * reconciles.
 */
export class ClusterUidTracker {
  readonly #uids = new Map<string, string>();

  /** Returns whether the cluster with this `key` had a different UID at the previous call. */
  wasRecreated(key: string, uid: string): boolean {
    const last = this.#uids.get(key);
    this.#uids.set(key, uid);
    return last !== undefined && last !== uid;
  }

  /** Removes the entry of a deleted cluster. */
  forget(key: string): void {
    this.#uids.delete(key);
  }
}
