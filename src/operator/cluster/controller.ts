/** Reconciles one cluster: observe, plan, apply, report. */

import type { RequeueAt, WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import type { ConditionReason } from '../../api/condition-reasons.ts';
import { clusterIdOf } from '../../cluster/members/cluster-formation-state.ts';
import { quorumStartupDeadlineMs } from '../../cluster/members/detect-quorum-loss.ts';
import { outageDeadlineMs } from '../../cluster/members/find-unhealthy-members.ts';
import { readinessDoubtedUntilMs } from '../../cluster/members/member-health.ts';
import { withNodeFacts } from '../../cluster/members/member-nodes.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';
import { memberHostOf, objectNamesOf } from '../../resources/object-names.ts';
import type { ResourceSettings } from '../../resources/operator-wide-settings.ts';
import { resolveSpec } from '../../resources/resolve-spec.ts';
import { isPlain } from '../../resources/tls-mode.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { OperatorClientCertificates } from '../tls/operator-client-certificates.ts';
import type { AgentStatusPoller, FollowedPod } from './observe/agent-status-poller.ts';
import { type ClusterObservation, type ObserveDeps, observeCluster } from './observe/observe-cluster.ts';
import { findStuckObjects } from './observe/read-warning-events.ts';
import { type ClusterPlan, planCluster, type Reconciled } from './plan/cluster-plan.ts';
import { strandedMembers } from './plan/find-lost-volumes.ts';
import {
  type ApplyClusterPlanDeps,
  applyClusterPlan,
  type ClusterPlanOutcome,
} from './reconcile/apply-plan.ts';
import type { ClusterStates } from './reconcile/cluster-state.ts';
import type { SecretsAccess } from './reconcile/reconcile-certificates.ts';
import type { StepsOutcome } from './reconcile/run-reconcile-steps.ts';
import { LAST_STEP, tearDownCluster } from './reconcile/teardown.ts';
import { OFTEN_TEMPORARY } from './status/conditions/failed-phase-cause.ts';
import { authEvents, event } from './status/events/cluster-events.ts';
import {
  type ClusterReportDeps,
  recordEvents,
  reportClusterState,
} from './status/publish-status-events-metrics.ts';

/** What the reconciles of all clusters share. */
export type ClusterControllerDeps = Omit<ObserveDeps, 'states'> &
  Omit<ApplyClusterPlanDeps, 'state' | 'requeueAt' | 'announce' | 'certificates'> &
  Pick<ClusterReportDeps, 'events' | 'metrics'> & {
    readonly states: ClusterStates;
    readonly secretsAccess: SecretsAccess | undefined;
    readonly logger: Logger;
  };

/** The dependencies of one reconcile of one cluster. */
type ReconcileDeps = ClusterControllerDeps & ApplyClusterPlanDeps;

/** The cause of a reconcile that is retried with backoff. */
type Failed = Extract<WorkResult, { kind: 'failed' }>;

/** Every change triggers a reconcile immediately. The periodic resync catches changes that were missed. */
const SLOW_RESYNC_MS = 300_000;
/** Nodes are not watched, so they are polled at this interval while a member's Pod cannot be scheduled. */
const NODE_POLL_MS = 10_000;
const UPGRADE_POLL_MS = 30_000;
const RETRY_MS_MIN = 1_000;

/** Reconciles the cluster with this `key`. An error fails only the reconcile of this cluster. */
export async function reconcileCluster(
  shared: ClusterControllerDeps,
  key: string,
  signal: AbortSignal,
): Promise<WorkResult> {
  const observed = observeCluster(shared, key);
  if (observed === undefined) {
    shared.states.dispose(key);
    return { kind: 'done' };
  }

  const dueMs: number[] = [];
  const deps = createReconcileDeps(shared, observed, (atMs) => {
    if (atMs !== undefined) {
      dueMs.push(atMs);
    }
  });
  await followAgents({ ...deps.state, clusterDomain: deps.settings.clusterDomain }, observed, signal);

  const reconcile =
    observed.cluster.metadata.deletionTimestamp === undefined ? reconcileSpec : reconcileDeletion;
  const failed = await reconcile(deps, observed, signal);
  const afterMs = dueMs.length === 0 ? SLOW_RESYNC_MS : Math.max(0, Math.min(...dueMs) - wallClockMs(deps));
  // A part that fails must not delay the other parts, and their timers must not make it fail in a tight loop.
  return failed ? { ...failed, afterMs: Math.max(afterMs, RETRY_MS_MIN) } : { kind: 'again', afterMs };
}

function createReconcileDeps(
  shared: ClusterControllerDeps,
  observed: ClusterObservation,
  requeueAt: RequeueAt,
): ReconcileDeps {
  const {
    secretsAccess,
    settings: { clusterDomain },
  } = shared;
  const state = shared.states.ensure(observed.key, observed.uid);
  const { certificates: reconciler, identities } = state;
  return {
    ...shared,
    state,
    requeueAt,
    announce: (reason, message) => recordEvents(shared, observed, [event(reason, message)]),
    certificates: { reconciler, identities, clusterDomain, secretsAccess, requeueAt },
  };
}

async function reconcileSpec(
  deps: ReconcileDeps,
  observed: ClusterObservation,
  signal: AbortSignal,
): Promise<Failed | undefined> {
  const { key, namespace } = observed;
  const unbuildable = whyUnbuildable(observed, deps.settings);
  const outcome = await withLastingError(deps, key, applyClusterPlan(deps, observed, unbuildable, signal));
  if (outcome.isBlocked === true) {
    deps.upgrades.forget(key);
  } else {
    deps.upgrades.finishReconcile(observeCluster(deps, key) ?? observed, outcome.upgrade);
  }
  recordEvents(deps, observed, authEvents(outcome.auth?.changes ?? []));

  const suspects = findStuckObjects(observed);
  deps.requeueAt(suspects.nextAtMs);
  const nextLookupMs = await deps.state.warnings.lookUp(namespace, suspects.stuck, signal);

  // Observe again, because the reconcile may have changed objects.
  const latest = observeCluster(deps, key) ?? observed;
  const after = { ...latest, pods: await withNodeFacts(deps.reader, latest, latest.nodes, signal) };
  if (!hasSameSpecAndData(after, observed)) {
    // The results describe an earlier spec or other data. For example, restored data has its own users.
    deps.requeueAt(observed.nowMs);
    return undefined;
  }

  const reconciled = {
    ...planCluster(after, { ...outcome.obstacles, spec: unbuildable }),
    ...resultsOf(outcome),
  };
  const reported = await reportClusterState(deps, after, reconciled, signal);
  deps.requeueAt(nextLookupMs === undefined ? undefined : wallClockMs(deps) + nextLookupMs);
  requeueForUnwatchedChanges(deps, after, reconciled);
  return reported.kind === 'failed' ? reported : finishSteps(deps, key, outcome);
}

/** Gives a failure that persists a problem for the status, whatever its cause. */
async function withLastingError(
  { state, logger }: ReconcileDeps,
  key: string,
  steps: Promise<ClusterPlanOutcome>,
): Promise<ClusterPlanOutcome> {
  const outcome = await steps.catch((err: unknown): ClusterPlanOutcome => {
    logger.warn({ cluster: key, err }, 'a reconcile step threw an error');
    return { step: 'reconcile', end: { kind: 'failed', why: errorText(err) } };
  });
  const { end } = outcome;
  // A problem that is reported immediately must not shorten the time that the next one gets.
  if (end.kind !== 'failed' || (end.problem !== undefined && !OFTEN_TEMPORARY.has(end.problem.reason))) {
    state.error.clear();
    return outcome;
  }
  const problem = state.error.record(end.why);
  return problem === undefined ? outcome : { ...outcome, isLasting: true, end: { problem, ...end } };
}

/** Requeues for the times at which the plan or the status can change although no watched object does. */
function requeueForUnwatchedChanges(
  { requeueAt, upgrades }: ReconcileDeps,
  observed: ClusterObservation,
  { size, rollout }: ClusterPlan,
): void {
  for (const pod of observed.pods) {
    requeueAt(readinessDoubtedUntilMs(observed, pod));
  }
  requeueAt(quorumStartupDeadlineMs(observed));
  // A lasting outage can change the TLS mode.
  const outageMs = outageDeadlineMs(observed) ?? 0;
  requeueAt(outageMs > observed.nowMs ? outageMs : undefined);
  requeueAt(size.againAtMs);
  requeueAt('againAtMs' in rollout ? rollout.againAtMs : undefined);
  requeueAt(strandedMembers(observed).length > 0 ? observed.nowMs + NODE_POLL_MS : undefined);
  requeueAt(upgrades.isTimed(observed.key) ? observed.nowMs + UPGRADE_POLL_MS : undefined);
}

async function reconcileDeletion(
  deps: ReconcileDeps,
  observed: ClusterObservation,
  signal: AbortSignal,
): Promise<Failed | undefined> {
  deps.upgrades.forget(observed.key);
  const ended = await withLastingError(deps, observed.key, tearDownCluster({ ...deps, observed }, signal));
  // After the last step, the name may belong to a new cluster. A status update by name would be written to the new
  // cluster, even if the update has the old UID (Kubernetes 1.34).
  if (ended.end.kind !== 'continue' && ended.step !== LAST_STEP) {
    const pending = ended.end.kind === 'wait' ? ended.end.awaited : ended.end.problem;
    const reconciled = { ...planCluster(observed), ...(pending && { blocked: pending, problem: pending }) };
    // The step that waits or has failed decides when the next reconcile runs.
    await reportClusterState({ ...deps, requeueAt: () => {} }, observed, reconciled, signal);
  }
  return finishSteps(deps, observed.key, ended);
}

/** Returns the problem that prevents building the cluster's objects from the spec, if there is one. */
function whyUnbuildable(
  { name, namespace, uid, cluster: { spec } }: ClusterObservation,
  settings: ResourceSettings,
): Problem<ConditionReason> | undefined {
  const resolved = resolveSpec({ name, namespace, uid, spec }, settings, 'plain');
  return 'reason' in resolved ? resolved : undefined;
}

function hasSameSpecAndData(one: ClusterObservation, other: ClusterObservation): boolean {
  return (
    one.uid === other.uid &&
    one.cluster.metadata.generation === other.cluster.metadata.generation &&
    clusterIdOf(one) === clusterIdOf(other)
  );
}

function resultsOf({ tls, auth, upgrade, end, isLasting = false }: ClusterPlanOutcome): Partial<Reconciled> {
  const ofAuth = auth?.result?.kind === 'blocked' ? auth.result.problem : undefined;
  const problem =
    (end.kind === 'failed' ? end.problem : undefined) ??
    (ofAuth?.reason === 'SecretsForbidden' ? ofAuth : undefined);
  const awaited = end.kind === 'wait' ? end.awaited : undefined;
  return {
    certificates: tls?.result,
    auth: auth?.result,
    ...(problem === undefined ? {} : { problem }),
    isLasting,
    awaited,
    ...(upgrade !== undefined && 'queued' in upgrade ? { upgradeQueued: upgrade.queued } : {}),
  };
}

/** Requeues for the step that waits, or returns the failure of the step that failed. */
function finishSteps(deps: ReconcileDeps, cluster: string, { step, end }: StepsOutcome): Failed | undefined {
  if (end.kind === 'wait') {
    deps.logger.info({ cluster, step }, end.why);
    deps.requeueAt(wallClockMs(deps) + end.afterMs);
  }
  return end.kind === 'failed' ? { kind: 'failed', why: `${step}: ${end.why}` } : undefined;
}

function wallClockMs({ clock }: ReconcileDeps): number {
  return Date.parse(clock.timestamp());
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
  observed: Pick<ClusterObservation, 'namespace' | 'name' | 'pods' | 'cluster'>,
  signal: AbortSignal,
): Promise<void> {
  const { namespace, name, pods, cluster } = observed;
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
    await identities.ensure(namespace, name, signal);
  }
  agents.follow(followed);
}
