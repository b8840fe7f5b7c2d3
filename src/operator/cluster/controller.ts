/** Reconciles one cluster: observe, plan, carry out, report. */

import type { WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import type { ConditionReason } from '../../api/condition-reasons.ts';
import type { Problem } from '../../model/problem.ts';
import { resolveSpec } from '../../resources/resolve-spec.ts';
import type { ResourceSettings } from '../../resources/resource-settings.ts';
import type { Logger } from '../../runtime/logger.ts';
import { readinessDoubtedUntilMs } from './members/member-health.ts';
import { startOverAtMs } from './members/quorum-state.ts';
import type { AgentWatch } from './observe/agent-watch.ts';
import { splitKey } from './observe/cluster-views.ts';
import { followAgents } from './observe/follow-agents.ts';
import type { Incarnations } from './observe/incarnations.ts';
import { type ClusterObservation, type ObserveDeps, observeCluster } from './observe/observe-cluster.ts';
import { suspectsOf } from './observe/suspects.ts';
import type { Warnings } from './observe/warnings.ts';
import { type ClusterPlan, planCluster } from './plan/cluster-plan.ts';
import type { Reconciled } from './plan/reconcile-result.ts';
import { strandedMembers } from './plan/stranded-members.ts';
import { type CarriedOut, type CarryOutDeps, carryOut } from './reconcile/carry-out.ts';
import { renewCertificates } from './reconcile/keep-certificates.ts';
import { CONTINUE } from './reconcile/step.ts';
import { LAST_STEP, takeDown } from './reconcile/take-down.ts';
import { announcerOf, type ClusterReportDeps, report, reportAuthChanges } from './status/report-cluster.ts';

export type ReconcileDeps = ObserveDeps &
  Omit<CarryOutDeps, 'announce'> & {
    readonly agents: AgentWatch;
    readonly incarnations: Incarnations;
    readonly warnings: Warnings;
    readonly report: ClusterReportDeps;
    readonly logger: Logger;
  };

/** Changes bring a reconcile at once; this is for changes that were missed. */
const SLOW_RESYNC_MS = 300_000;
/** Nodes are not watched, so while a member has none, they are looked at again. */
const NODES_AGAIN_MS = 10_000;

/** Reconciles the cluster of `key`. An error only fails this cluster's reconcile. */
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
  if (deps.incarnations.isAnother(key, observed.uid)) {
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
    : reconcileEnd(deps, observed, signal);
}

async function reconcileSpec(
  deps: ReconcileDeps,
  observed: ClusterObservation,
  signal: AbortSignal,
): Promise<WorkResult> {
  const { key, namespace } = observed;
  const unbuildable = whyUnbuildable(observed, deps.settings);
  const plan = planCluster(observed, unbuildable);
  const announce = announcerOf(deps.report, observed);
  const carried: CarriedOut =
    plan.blocked === undefined
      ? await carryOut({ ...deps, announce }, observed, plan, signal)
      : await standStill(deps, observed, plan, signal);
  reportAuthChanges(deps.report, observed, carried.auth?.changes ?? []);
  const suspects = suspectsOf(observed);
  const look = await deps.warnings.lookUp(key, namespace, suspects.stuck, signal);
  // Observed again, since the reconcile has just changed things.
  const after = observeCluster(deps, key) ?? observed;
  if (!isOneSpec(after, observed)) {
    // The spec has changed, or the cluster was replaced, while the old one was carried out. Status must not claim
    // that the new one was.
    return { kind: 'again', afterMs: 0 };
  }
  const reconciled = { ...planCluster(after, unbuildable), ...resultsOf(carried) };
  const reported = await report(deps.report, after, reconciled, signal);
  if (reported.kind === 'failed') {
    return reported;
  }
  const untilMs = (atMs: number | undefined): number | undefined =>
    atMs === undefined ? undefined : Math.max(0, atMs - Date.parse(deps.clock.timestamp()));
  const dueMs = [
    reported.againAfterMs,
    look.againAfterMs,
    untilMs(suspects.nextAtMs),
    strandedMembers(after).length > 0 ? NODES_AGAIN_MS : undefined,
    ...after.pods.map((pod) => untilMs(readinessDoubtedUntilMs(after, pod))),
    untilMs(startOverAtMs(after)),
    untilMs(reconciled.size.againAtMs),
    untilMs('againAtMs' in reconciled.rollout ? reconciled.rollout.againAtMs : undefined),
    untilMs(carried.tls?.againAtMs),
    untilMs(carried.auth?.againAtMs),
  ].filter((ms) => ms !== undefined);
  return workResultOf(deps, key, carried, dueMs.length === 0 ? SLOW_RESYNC_MS : Math.min(...dueMs));
}

/** Nothing is changed, but time goes on. */
async function standStill(
  { encryption }: ReconcileDeps,
  observed: ClusterObservation,
  { version: { version } }: ClusterPlan,
  signal: AbortSignal,
): Promise<CarriedOut> {
  const tls = await renewCertificates(encryption, observed, version, signal);
  return { ...(tls === undefined ? {} : { tls }), step: '', end: CONTINUE };
}

async function reconcileEnd(
  deps: ReconcileDeps,
  observed: ClusterObservation,
  signal: AbortSignal,
): Promise<WorkResult> {
  const { reader, writer, records } = deps;
  const announce = announcerOf(deps.report, observed);
  const context = { observed, reader, writer, records, announce };
  const ended = await takeDown(context, signal);
  // After the last step the name may belong to a new cluster, and a status that is written by name would be written
  // to that one, even with the UID of the old one (Kubernetes 1.34).
  if (ended.end.kind !== 'continue' && ended.step !== LAST_STEP) {
    await report(deps.report, observed, planCluster(observed), signal);
  }
  return workResultOf(deps, observed.key, ended, SLOW_RESYNC_MS);
}

/** Why no object can be built from this spec. */
function whyUnbuildable(
  { name, namespace, uid, cluster: { spec } }: ClusterObservation,
  settings: ResourceSettings,
): Problem<ConditionReason> | undefined {
  const resolved = resolveSpec({ name, namespace, uid, spec }, settings, 'plain');
  return 'reason' in resolved ? resolved : undefined;
}

function isOneSpec(one: ClusterObservation, other: ClusterObservation): boolean {
  return one.uid === other.uid && one.cluster.metadata.generation === other.cluster.metadata.generation;
}

function resultsOf({ tls, auth, end }: CarriedOut): Partial<Reconciled> {
  const problem = end.kind === 'failed' ? end.problem : undefined;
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
  { step, end }: Pick<CarriedOut, 'step' | 'end'>,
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
  deps.auth.keeper.forget(key);
  deps.warnings.forget(key);
  deps.report.metrics.forgetCluster(namespace, name);
}
