/** Applies the plan for a cluster: first its certificates, then its objects, then etcd's users and roles. */

import type { ObjectReader, ObjectWriter, RecordKeeper } from '../../../adapters/kube/object-api.ts';
import { resolveSpec } from '../../../resources/resolve-spec.ts';
import type { ResourceSettings } from '../../../resources/resource-settings.ts';
import { specOfVersion } from '../../../resources/spec-of-version.ts';
import type { AppliedObjects } from '../../objects/applied-objects.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { OwnWrites } from '../observe/own-writes.ts';
import type { ClusterPlan } from '../plan/cluster-plan.ts';
import { bytesWhileGrowing } from '../plan/volume-growth.ts';
import { applyDefragSchedule, applyObjects, removeSurplus } from './apply-objects.ts';
import { awaitRestore, freezeForRestore } from './await-restore.ts';
import { backUpBeforeUpgrade } from './back-up-before-upgrade.ts';
import { beginRecovery } from './begin-recovery.ts';
import { claimCluster } from './claim-cluster.ts';
import { claimVolumes } from './claim-volumes.ts';
import { correctStorage } from './correct-storage.ts';
import { deleteVolumes } from './delete-volumes.ts';
import { ensureRecord } from './ensure-record.ts';
import { growVolumes } from './grow-volumes.ts';
import { guardClaims } from './guard-claims.ts';
import { type AuthKept, type KeepAuthDeps, keepAuth } from './keep-auth.ts';
import { type KeepCertificatesDeps, keepCertificates, type TlsKept } from './keep-certificates.ts';
import { leaveLostNodes } from './leave-lost-nodes.ts';
import { noteAppliedIndexes } from './note-applied-indexes.ts';
import type { ReconcileContext, ReconcileStep } from './reconcile-step.ts';
import { rollOut } from './roll-out.ts';
import { settleOldData } from './settle-old-data.ts';
import { blockedBy, runSteps, type StepEnd } from './step.ts';
import { vouchForVolumes } from './vouch-for-volumes.ts';

export type CarryOutDeps = {
  readonly settings: ResourceSettings;
  readonly reader: Pick<ObjectReader, 'read' | 'list'>;
  readonly writer: ObjectWriter;
  readonly records: RecordKeeper;
  readonly applied: AppliedObjects;
  readonly own: OwnWrites;
  readonly announce: ReconcileContext['announce'];
  readonly encryption: KeepCertificatesDeps;
  readonly auth: KeepAuthDeps;
};

export type CarriedOut = {
  /** Undefined if the reconcile stopped before this step. */
  readonly tls?: TlsKept;
  readonly auth?: AuthKept;
  /** The step at which the reconcile stopped. `end` is its result. */
  readonly step: string;
  readonly end: StepEnd;
};

/**
 * The order ensures that every object finds its dependencies, and that agents find a formation record. Volume expansion
 * and the defragmentation schedule come last, because they may fail permanently.
 */
const STEPS: readonly ReconcileStep[] = [
  claimCluster,
  ensureRecord,
  awaitRestore,
  beginRecovery,
  settleOldData,
  freezeForRestore,
  correctStorage,
  claimVolumes,
  backUpBeforeUpgrade,
  applyObjects,
  removeSurplus,
  rollOut,
  deleteVolumes,
  guardClaims,
  leaveLostNodes,
  growVolumes,
  vouchForVolumes,
  applyDefragSchedule,
];

/** Runs the steps. Each step does what is possible now, and the next reconcile does the rest. */
export async function carryOut(
  deps: CarryOutDeps,
  observed: ClusterObservation,
  plan: ClusterPlan,
  signal: AbortSignal,
): Promise<CarriedOut> {
  const { name, namespace, uid, cluster } = observed;
  const { version } = plan.version;
  const tls = await keepCertificates(deps.encryption, observed, version, signal);
  if (tls.resolved === undefined) {
    // Pods without certificates could not join the cluster, so nothing is created. Existing Pods keep running.
    const { problem } = tls.result;
    const end: StepEnd =
      problem === undefined
        ? { kind: 'failed', why: 'the certificates are not available' }
        : blockedBy(problem);
    return { tls, step: 'certificates', end };
  }
  const spec = specOfVersion(cluster.spec, version, observed.statefulSet?.templateImage);
  const source = { name, namespace, uid, spec, volumeBytes: bytesWhileGrowing(observed) };
  const resolved = resolveSpec(source, deps.settings, tls.resolved);
  if ('reason' in resolved) {
    return { step: 'blueprint', end: { kind: 'failed', why: resolved.message } }; // prose-check: allow
  }
  const context: ReconcileContext = { ...deps, observed, plan, resolved };
  const result = await runSteps(STEPS, context, signal);
  // These two run regardless of the result of the steps, because etcd may be serving anyway.
  const recorded = await runSteps([noteAppliedIndexes], context, signal);
  const auth = await keepAuth(deps.auth, observed, version, signal);
  return { tls, auth, ...(result.end.kind === 'continue' ? recorded : result) };
}
