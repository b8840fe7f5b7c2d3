/** `spec.recovery`: a human gives up what a lost quorum still held. Everything after that is done by an EtcdRestore. */
import { RESTORE_FINALIZER } from '../../../api/annotations.ts';
import { ETCD_RESTORE } from '../../../api/own-kinds.ts';
import type { RecoverySpec } from '../../../api/types/etcd-cluster.ts';
import type { EtcdRestoreSpec } from '../../../api/types/etcd-restore.ts';
import { ownerReferenceOf } from '../../../resources/object-metadata.ts';
import { hasFinished, recoveryNameOf } from '../../../resources/read/active-restore.ts';
import type { ReconcileStep } from './reconcile-step.ts';
import { blockedBy, CONTINUE, failed } from './step.ts';

export const beginRecovery: ReconcileStep = {
  name: 'recovery',
  run: async ({ observed, records }, signal) => {
    const { namespace, name, uid, cluster, record, schedules = [] } = observed;
    const { recovery } = cluster.spec;
    const formed = record.kind === 'present' && record.record.phase === 'Formed' ? record.record : undefined;
    if (recovery === undefined || formed === undefined || recovery.generation !== formed.generation + 1) {
      return CONTINUE;
    }
    const restore = recoveryNameOf(name, recovery.generation, recovery.attempt);
    if (hasFinished(observed, restore)) {
      return CONTINUE;
    }
    const spec = restoreSpecOf(
      { clusterName: name, clusterID: formed.clusterId },
      recovery,
      schedules[0]?.name,
    );
    if (spec === undefined) {
      const message = `spec.recovery asks for a backup, and nothing backs up ${name} regularly: name an EtcdBackup in recovery.backupName, or recover from: Survivor.`;
      return blockedBy({ reason: 'SpecInvalid', message });
    }
    const { apiVersion, kind } = ETCD_RESTORE;
    const metadata = {
      name: restore,
      namespace,
      // With the finalizer from the start, every deletion is recorded as a cancellation.
      finalizers: [RESTORE_FINALIZER],
      // A later cluster of this name begins to count anew.
      ownerReferences: [ownerReferenceOf(name, uid)],
    };
    const object = { apiVersion, kind, metadata, spec };
    const made = await records.create(ETCD_RESTORE, object, signal);
    return made.kind === 'done' || made.kind === 'conflict'
      ? CONTINUE
      : failed(`EtcdRestore ${metadata.name}`, made);
  },
};

function restoreSpecOf(
  target: Pick<EtcdRestoreSpec, 'clusterName' | 'clusterID'>,
  { from, survivor = 'Newest', backupName, pointInTime, history }: RecoverySpec,
  /** An EtcdBackup that backs it up regularly. */
  schedule: string | undefined,
): EtcdRestoreSpec | undefined {
  const common = { ...target, restoreType: 'Replace', requireQuorumLoss: true } as const;
  if (from === 'Survivor') {
    return { ...common, survivor };
  }
  const named = backupName ?? schedule;
  return named === undefined
    ? undefined
    : {
        ...common,
        backupName: named,
        ...(pointInTime === undefined ? {} : { pointInTime }),
        ...(history === undefined ? {} : { history }),
      };
}
