/** Implements `kubectl etcd recover`. */

import type { Command } from 'commander';
import type { CustomObject } from '../../api/custom-resource-kinds.ts';
import { ETCD_CLUSTER } from '../../api/custom-resource-kinds.ts';
import type { EtcdCluster, RecoverySpec } from '../../api/types/etcd-cluster.ts';
import { recoveryNameOf } from '../../resources/read/active-restore.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import type { CommandContext } from '../checked-api.ts';
import { checkedApi, requirePermission } from '../checked-api.ts';
import { findBackups, findClusterByName } from '../inspect/find-clusters.ts';
import type { InspectedCluster } from '../inspect/observed-cluster-state.ts';
import { resolveMemberName } from '../inspect/resolve-names.ts';
import { followRestore } from '../operations/follow-progress.ts';
import { defaultBackupOf, planRecovery, type RecoverySourceOptions } from '../operations/recovery-plan.ts';
import { confirm, runWithKubernetesConnection } from './run-with-kubernetes-connection.ts';

export type RecoverArguments = {
  readonly survivor?: string;
  readonly fromBackup?: string | true;
  readonly history?: string;
  readonly yes: boolean;
  readonly wait: boolean;
};

export function runRecover(name: string, options: RecoverArguments, command: Command): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    const inspected = await findClusterByName(context, name);
    const plan = planRecovery(inspected.cluster, await recoverySourceOf(context, inspected, options));
    if (plan.kind === 'needless') {
      process.stderr.write(`${plan.why}\n`);
      return EXIT.failure;
    }
    await requirePermission(context, 'patch', ETCD_CLUSTER);
    process.stderr.write(`${name} has lost quorum. ${plan.seen}\n${plan.loss}\n`);
    if (!options.yes) {
      const isCopy = inspected.cluster.status?.quorumLoss?.cause === 'DataCopied';
      await confirm(
        isCopy
          ? 'The cluster gets a new cluster ID.'
          : 'If you can bring back the missing nodes and volumes instead, no data is lost.',
        name,
        context.signal,
      );
    }
    await requestRecovery(context, inspected, plan.recovery);
    const restore = recoveryNameOf(name, plan.recovery.generation, plan.recovery.attempt);
    return options.wait ? followRestore(context, restore) : EXIT.ok;
  });
}

async function recoverySourceOf(
  context: CommandContext,
  inspected: InspectedCluster,
  { survivor, fromBackup, history }: RecoverArguments,
): Promise<RecoverySourceOptions> {
  if (fromBackup !== undefined) {
    const { quorumLoss, lastBackupTime } = inspected.cluster.status ?? {};
    const named = fromBackup === true ? undefined : fromBackup;
    const needsName = named === undefined && quorumLoss !== undefined && lastBackupTime === undefined;
    const backupName = needsName ? defaultBackupOf(inspected.cluster, await findBackups(context)) : named;
    return {
      from: 'Backup',
      ...(backupName === undefined ? {} : { backupName }),
      ...(history === undefined ? {} : { history }),
    };
  }
  return {
    from: 'Survivor',
    ...(survivor === undefined ? {} : { survivor: resolveMemberName(inspected, survivor) }),
  };
}

/** Sets `spec.recovery`. The UID keeps the request from creating a new cluster if this cluster was just deleted. */
async function requestRecovery(
  context: CommandContext,
  { cluster }: InspectedCluster,
  recovery: RecoverySpec,
): Promise<void> {
  const { name, namespace = context.namespace, uid = '' } = cluster.metadata;
  const { apiVersion, kind } = cluster;
  const object: CustomObject<EtcdCluster> = {
    apiVersion,
    kind,
    metadata: { name, namespace, uid },
    spec: { recovery },
  };
  await checkedApi(context).apply(ETCD_CLUSTER, object);
}
