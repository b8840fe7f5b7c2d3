/** Applies the plan for a cluster: first its certificates, then its objects, then etcd's users and the connection Secrets. */

import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import type { ResourceSettings } from '../../../resources/operator-wide-settings.ts';
import { memberLabelsOf } from '../../../resources/pod-template.ts';
import { workloadOf } from '../../../resources/read/active-restore.ts';
import { resolveSpec } from '../../../resources/resolve-spec.ts';
import type { ResolvedSpec } from '../../../resources/resolved-spec.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import { type ClusterPlan, type Obstacles, planCluster } from '../plan/cluster-plan.ts';
import { withSpec } from '../plan/configuration.ts';
import { isMigrating } from '../plan/plan-migration.ts';
import { bytesWhileGrowing } from '../plan/plan-storage-changes.ts';
import {
  applyClientObjects,
  applyDefragSchedule,
  applyMemberObjects,
  applyStatefulSet,
  checkTemplate,
  removeSurplus,
} from './apply-objects.ts';
import { checkNewVolume } from './check-new-volume.ts';
import { backUpBeforeUpgrade, checkSigningKey, obstacleOf } from './find-obstacles.ts';
import { ensureClusterFinalizer, ensureRecord } from './initialize-cluster.ts';
import {
  type ClusterTlsOutcome,
  type ReconcileCertificatesDeps,
  reconcileClusterCertificates,
  resolveTls,
} from './reconcile-certificates.ts';
import {
  type ClusterAuthOutcome,
  reconcileClusterAuth,
  reconcileConnections,
} from './reconcile-client-access.ts';
import { advanceMigration, migrationOwnerUidOf, reconcileMigrationOwner } from './reconcile-migration.ts';
import {
  createMemberPvcs,
  deleteScaledVolumes,
  growVolumes,
  protectPvcsFromPruning,
} from './reconcile-pvcs.ts';
import {
  correctStorage,
  replaceClaimTemplate,
  replaceLostVolume,
  replaceVolumes,
} from './replace-volumes.ts';
import { awaitRestore, beginRecovery, freezeForRestore } from './restore-steps.ts';
import { rollOut } from './rollout.ts';
import type { NamedStep, ReconcileContext, StepsOutcome } from './run-reconcile-steps.ts';
import { blockedBy, CONTINUE, runSteps } from './run-reconcile-steps.ts';
import { spreadCommonMetadata } from './spread-common-metadata.ts';
import { applyOldDataDecision, confirmNewVolumes, recordAppliedIndexes } from './update-formation-record.ts';
import type { UpgradeDecision, UpgradeTurns } from './upgrade-turns.ts';

export type ApplyClusterPlanDeps = Omit<ReconcileContext, 'observed' | 'plan' | 'resolved' | 'upgrade'> & {
  readonly upgrades: UpgradeTurns;
  readonly settings: ResourceSettings;
  readonly certificates: ReconcileCertificatesDeps;
};

export type ClusterPlanOutcome = StepsOutcome & {
  readonly isBlocked?: boolean;
  /** Whether reconciles have failed for longer than a temporary error lasts. */
  readonly isLasting?: boolean;
  readonly obstacles?: Obstacles;
  /** Undefined if the reconcile stopped before this step. */
  readonly tls?: ClusterTlsOutcome | undefined;
  readonly auth?: ClusterAuthOutcome;
  readonly upgrade?: UpgradeDecision | undefined;
};

type Steps = readonly NamedStep<ReconcileContext>[];

/** Every other step needs these: the objects must find their owner, and the agents a formation record. */
const FOUNDATION: Steps = [
  ['claim', ensureClusterFinalizer],
  ['formation-record', ensureRecord],
  ['restore', awaitRestore],
];

/**
 * Each list is a chain in which a step needs the steps before it. The chains are independent, so a step that waits or
 * fails stops only its own chain. The planner decides the order of the changes; the first chain that has stopped only
 * decides what the status shows.
 */
const CHAINS: readonly Steps[] = [
  [['recovery', beginRecovery]],
  [
    ['old-data', applyOldDataDecision],
    ['storage', correctStorage],
    ['claim-template', replaceClaimTemplate],
    ['claims', createMemberPvcs],
    ['objects', applyMemberObjects],
    ['stateful-set', applyStatefulSet],
    ['surplus', removeSurplus],
    ['roll-out', rollOut], // prose-check: allow
    ['restore', freezeForRestore],
    ['migration-owner', reconcileMigrationOwner],
    ['migration', advanceMigration],
    ['scaled-volumes', deleteScaledVolumes],
    ['lost-nodes', replaceLostVolume],
    ['replace-volumes', replaceVolumes],
    ['new-volumes', confirmNewVolumes],
  ],
  [['client-objects', applyClientObjects]],
  [['claims-kept', protectPvcsFromPruning]],
  [['volumes', growVolumes]],
  [['defrag', applyDefragSchedule]],
  [['applied-indexes', recordAppliedIndexes]],
  [['common-metadata', spreadCommonMetadata]],
  [['volume-check', checkNewVolume]],
];

/** Plans and applies the next configuration. Each step does what is possible now, and the next reconcile does the rest. */
export async function applyClusterPlan(
  deps: ApplyClusterPlanDeps,
  observed: ClusterObservation,
  unbuildable: Obstacles['spec'],
  signal: AbortSignal,
): Promise<ClusterPlanOutcome> {
  const draft = planCluster(observed, { spec: unbuildable });
  const goal = draft.blocked === undefined ? observed : withSpec(observed, draft.configuration.spec);
  const tls = await reconcileClusterCertificates(deps.certificates, goal, draft, signal);

  const { plan, results, ...changes } =
    draft.blocked === undefined
      ? await applyChanges(deps, observed, draft, tls, signal)
      : { plan: draft, results: [], isBlocked: true };

  // Clients keep their access regardless of the changes, because etcd may be serving anyway.
  const isReachable = resolveTls(plan.tls.mode, tls) !== undefined;
  const auth = isReachable ? await reconcileClusterAuth(deps, goal, plan, signal) : undefined;
  const end =
    auth === undefined ? CONTINUE : await reconcileConnections(deps, goal, plan, { tls, auth }, signal);

  const stopped = findStopped([...results, { step: 'connection-secrets', end }]);
  return { ...changes, tls, ...(auth && { auth }), ...stopped };
}

type Changes = Pick<ClusterPlanOutcome, 'obstacles' | 'upgrade'> & {
  readonly plan: ClusterPlan;
  readonly results: readonly StepsOutcome[];
};

/** Finds out which parts of the draft cannot be applied now, and applies the others. */
async function applyChanges(
  deps: ApplyClusterPlanDeps,
  observed: ClusterObservation,
  draft: ClusterPlan,
  tls: ClusterTlsOutcome,
  signal: AbortSignal,
): Promise<Changes> {
  const context = { ...deps, observed };
  const unavailable = tls.available === undefined ? tls.result?.problem : undefined;
  const replan = (obstacles: Obstacles): ClusterPlan =>
    Object.values(obstacles).some(Boolean) ? planCluster(observed, obstacles) : draft;

  const candidate = replan({ tls: unavailable });
  const resolved = resolvePlan(deps, observed, candidate, tls);
  const ofKey = await checkSigningKey(context, signal);
  const ofTemplate =
    ofKey.kind === 'continue' && resolved !== undefined && !('reason' in resolved)
      ? await checkTemplate({ ...context, plan: candidate, resolved }, signal)
      : ofKey;
  const checks = [
    { step: 'certificates', end: unavailable === undefined ? CONTINUE : blockedBy(unavailable) },
    { step: 'template', end: ofTemplate },
  ];
  const template = obstacleOf(ofTemplate);
  // A restore has recorded a TLS mode to hold on to, but no template.
  const cannotStart = template ?? (workloadOf(observed) === undefined ? unavailable : undefined);
  if (observed.statefulSet === undefined && observed.pods.length === 0 && cannotStart) {
    // The first Pods could not start, so nothing is created.
    return { plan: draft, results: checks };
  }

  const version = template ? undefined : await backUpBeforeUpgrade(context, draft, signal);
  const obstacles = { tls: unavailable, template, version };
  const plan = replan(obstacles);
  const objects = plan === candidate ? resolved : resolvePlan(deps, observed, plan, tls);
  const { results, upgrade } = await runChains(deps, observed, plan, objects, signal);
  return { plan, obstacles, upgrade, results: [...checks, ...results] };
}

/** Undefined if the members need certificates that are not available. */
type Resolution = ResolvedSpec | Problem<ConditionReason> | undefined;

function resolvePlan(
  { settings }: ApplyClusterPlanDeps,
  observed: ClusterObservation,
  plan: ClusterPlan,
  tls: ClusterTlsOutcome,
): Resolution {
  const { name, namespace, uid } = observed;
  const { spec } = plan.configuration;
  const encryption = resolveTls(plan.configuration.tls, tls);
  const labels = memberLabelsOf({ name, version: plan.version.version, isManaged: true }, spec);
  const source = {
    name,
    namespace,
    uid,
    spec,
    volumeBytes: bytesWhileGrowing(withSpec(observed, spec)),
    isEgressRestricted: observed.restrictsEgress?.(labels),
    isMigrating: isMigrating(observed),
    migrationOwnerUid: migrationOwnerUidOf(observed),
  };
  return encryption && resolveSpec(source, settings, encryption);
}

async function runChains(
  deps: ApplyClusterPlanDeps,
  observed: ClusterObservation,
  plan: ClusterPlan,
  resolved: Resolution,
  signal: AbortSignal,
): Promise<Pick<Changes, 'results' | 'upgrade'>> {
  if (resolved === undefined || 'reason' in resolved) {
    return { results: resolved ? [{ step: 'resolve-spec', end: blockedBy(resolved) }] : [] };
  }

  const upgrade = plan.keepsStatefulSet ? undefined : deps.upgrades.decide(observed, plan, resolved);
  const context: ReconcileContext = { ...deps, observed, plan, resolved, upgrade };
  const results = [await runSteps(FOUNDATION, context, signal)];
  for (const chain of results[0]?.end.kind === 'continue' ? CHAINS : []) {
    const result = await runSteps(chain, context, signal);
    deps.requeueAt(result.end.kind === 'wait' ? observed.nowMs + result.end.afterMs : undefined);
    results.push(result);
  }
  return { results, upgrade };
}

/** Returns the result to report. A failure may need the user, whereas a wait ends on its own. */
function findStopped(results: readonly StepsOutcome[]): StepsOutcome {
  return (
    results.find(({ end }) => end.kind === 'failed') ??
    results.find(({ end }) => end.kind === 'wait') ?? { step: '', end: CONTINUE }
  );
}
