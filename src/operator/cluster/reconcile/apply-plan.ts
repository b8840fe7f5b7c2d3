/** Applies the plan for a cluster: first its certificates, then its objects, then etcd's users and roles. */

import type { ResourceSettings } from '../../../resources/operator-wide-settings.ts';
import { memberLabelsOf } from '../../../resources/pod-template.ts';
import { resolveSpec, specForVersion } from '../../../resources/resolve-spec.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { ClusterPlan } from '../plan/cluster-plan.ts';
import { isMigrating } from '../plan/plan-migration.ts';
import { bytesWhileGrowing } from '../plan/plan-storage-changes.ts';
import {
  applyDefragSchedule,
  applyObjects,
  applyPoliciesForRestore,
  removeSurplus,
} from './apply-objects.ts';
import { checkNewVolume } from './check-new-volume.ts';
import { ensureClusterFinalizer, ensureRecord } from './initialize-cluster.ts';
import {
  type ClusterTlsOutcome,
  type ReconcileCertificatesDeps,
  reconcileClusterCertificates,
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
import { backUpBeforeUpgrade, checkSigningKey, rollOut } from './rollout.ts';
import type { NamedStep, ReconcileContext, StepsOutcome } from './run-reconcile-steps.ts';
import { blockedBy, type ReconcileStepResult, runSteps } from './run-reconcile-steps.ts';
import { spreadCommonMetadata } from './spread-common-metadata.ts';
import { applyOldDataDecision, confirmNewVolumes, recordAppliedIndexes } from './update-formation-record.ts';
import type { UpgradeDecision, UpgradeTurns } from './upgrade-turns.ts';

export type ApplyClusterPlanDeps = Omit<ReconcileContext, 'observed' | 'plan' | 'resolved' | 'upgrade'> & {
  readonly upgrades: UpgradeTurns;
  readonly settings: ResourceSettings;
  readonly certificates: ReconcileCertificatesDeps;
};

export type ClusterPlanOutcome = StepsOutcome & {
  /** Undefined if the reconcile stopped before this step. */
  readonly tls?: ClusterTlsOutcome | undefined;
  readonly auth?: ClusterAuthOutcome;
  readonly upgrade?: UpgradeDecision;
};

/**
 * The order ensures that every object finds its dependencies, and that agents find a formation record. Volume expansion
 * and the defragmentation schedule come last, because they may fail permanently.
 */
const STEPS: readonly NamedStep<ReconcileContext>[] = [
  ['claim', ensureClusterFinalizer],
  ['formation-record', ensureRecord],
  ['restore', awaitRestore],
  ['recovery', beginRecovery],
  ['old-data', applyOldDataDecision],
  ['policies', applyPoliciesForRestore],
  ['restore', freezeForRestore],
  ['signing-key', checkSigningKey],
  ['storage', correctStorage],
  ['claim-template', replaceClaimTemplate],
  ['claims', createMemberPvcs],
  ['backup-before-upgrade', backUpBeforeUpgrade],
  ['objects', applyObjects],
  ['surplus', removeSurplus],
  ['roll-out', rollOut], // prose-check: allow
  ['migration-owner', reconcileMigrationOwner],
  ['migration', advanceMigration],
  ['scaled-volumes', deleteScaledVolumes],
  ['claims-kept', protectPvcsFromPruning],
  ['lost-nodes', replaceLostVolume],
  ['replace-volumes', replaceVolumes],
  ['volumes', growVolumes],
  ['new-volumes', confirmNewVolumes],
  ['defrag', applyDefragSchedule],
];

/** Runs the steps. Each step does what is possible now, and the next reconcile does the rest. */
export async function applyClusterPlan(
  deps: ApplyClusterPlanDeps,
  observed: ClusterObservation,
  plan: ClusterPlan,
  signal: AbortSignal,
): Promise<ClusterPlanOutcome> {
  const { name, namespace, uid, cluster } = observed;
  const { version } = plan.version;
  const tls = await reconcileClusterCertificates(deps.certificates, observed, version, signal);
  if (tls.resolved === undefined) {
    // Pods without certificates could not join the cluster, so nothing is created. Existing Pods keep running.
    const { problem } = tls.result;
    const end: ReconcileStepResult =
      problem === undefined
        ? { kind: 'failed', why: 'the certificates are not available' }
        : blockedBy(problem);
    return { tls, step: 'certificates', end };
  }

  const spec = specForVersion(cluster.spec, version, observed.statefulSet?.templateImage);
  const source = {
    name,
    namespace,
    uid,
    spec,
    volumeBytes: bytesWhileGrowing(observed),
    isEgressRestricted: observed.restrictsEgress?.(memberLabelsOf({ name, version, isManaged: true }, spec)),
    isMigrating: isMigrating(observed),
    migrationOwnerUid: migrationOwnerUidOf(observed),
  };
  const resolved = resolveSpec(source, deps.settings, tls.resolved);
  if ('reason' in resolved) {
    return { step: 'blueprint', end: { kind: 'failed', why: resolved.message } }; // prose-check: allow
  }

  const upgrade = deps.upgrades.decide(observed, plan, resolved);
  const context: ReconcileContext = { ...deps, observed, plan, resolved, upgrade };
  const result = await runSteps(STEPS, context, signal);

  // These run regardless of the result of the steps, because etcd may be serving anyway.
  const recorded = await runSteps([['applied-indexes', recordAppliedIndexes]], context, signal);
  const checked = await runSteps([['volume-check', checkNewVolume]], context, signal);
  const spread = await runSteps([['common-metadata', spreadCommonMetadata]], context, signal);
  const auth = await reconcileClusterAuth(deps, observed, version, signal);
  const end = await reconcileConnections(deps, context, { tls, auth }, signal);

  const stopped = [result, recorded, { step: 'connection-secrets', end }, spread].find(
    (each) => each.end.kind !== 'continue',
  );
  return { tls, auth, upgrade, ...(stopped ?? checked) };
}
