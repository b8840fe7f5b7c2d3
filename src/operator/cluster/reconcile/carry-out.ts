/** Carries out the plan for a cluster: its certificates first, then its objects, then etcd's users and roles. */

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
  /** Undefined if an earlier step ended the reconcile. */
  readonly tls?: TlsKept;
  readonly auth?: AuthKept;
  /** The step that ended it, and how. */
  readonly step: string;
  readonly end: StepEnd;
};

/**
 * In this order, so that every object finds what it needs, and agents find a formation record. Growing volumes and
 * the defragmentation schedule are last, because they may fail permanently.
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

/** Each step does what can be done now; the next reconcile does the rest. */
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
    // Pods without certificates could not take part, so nothing is created. What runs goes on.
    const { problem } = tls.result;
    const end: StepEnd =
      problem === undefined ? { kind: 'failed', why: 'there are no certificates' } : blockedBy(problem);
    return { tls, step: 'certificates', end };
  }
  const spec = specOfVersion(cluster.spec, version, observed.statefulSet?.templateImage);
  const source = { name, namespace, uid, spec, volumeBytes: bytesWhileGrowing(observed) };
  const resolved = resolveSpec(source, deps.settings, tls.resolved);
  if ('reason' in resolved) {
    return { step: 'blueprint', end: { kind: 'failed', why: resolved.message } };
  }
  const context: ReconcileContext = { ...deps, observed, plan, resolved };
  const ended = await runSteps(STEPS, context, signal);
  // Neither depends on how the steps ended: etcd may serve in any case.
  const noted = await runSteps([noteAppliedIndexes], context, signal);
  const auth = await keepAuth(deps.auth, observed, version, signal);
  return { tls, auth, ...(ended.end.kind === 'continue' ? noted : ended) };
}
