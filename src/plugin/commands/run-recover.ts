/** What `recover` does once its command line is read. */

import type { Command } from 'commander';
import { ETCD_CLUSTER } from '../../api/own-kinds.ts';
import type { RecoverySpec } from '../../api/types/etcd-cluster.ts';
import { recoveryNameOf } from '../../resources/read/active-restore.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import type { Access } from '../access.ts';
import { followRestore } from '../act/follow-restore.ts';
import { planRecovery, type RecoveryWish } from '../act/recovery-plan.ts';
import { explainFailure } from '../explain-failure.ts';
import { findNamed } from '../inspect/find-clusters.ts';
import { memberNamed } from '../inspect/member-named.ts';
import type { SeenCluster } from '../inspect/observation.ts';
import { requireRight } from '../require-right.ts';
import { confirm } from './confirm.ts';
import { withAccess } from './with-access.ts';

export type RecoverArguments = {
  readonly survivor?: string;
  readonly fromBackup?: string | true;
  readonly history?: string;
  readonly yes: boolean;
  readonly wait: boolean;
};

export function runRecover(name: string, options: RecoverArguments, command: Command): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const seen = await findNamed(access, name, signal);
    const plan = planRecovery(seen.cluster, wishOf(seen, options));
    if (plan.kind === 'needless') {
      process.stderr.write(`${plan.why}\n`);
      return EXIT.failure;
    }
    await requireRight(access, { verb: 'patch', group: 'etcd.etcd.io', resource: 'etcdclusters' }, signal);
    process.stderr.write(`The quorum of ${name} is lost. ${plan.seen}\n${plan.loss}\n`);
    if (!options.yes) {
      const isCopy = seen.cluster.status?.quorumLoss?.cause === 'DataCopied';
      await confirm(
        isCopy ? 'It gets a new cluster ID.' : 'Bringing its nodes and volumes back would lose nothing.',
        name,
        signal,
      );
    }
    await declare(access, seen, plan.recovery, signal);
    const restore = recoveryNameOf(name, plan.recovery.generation, plan.recovery.attempt);
    return options.wait ? followRestore(access, restore, signal) : EXIT.ok;
  });
}

function wishOf(seen: SeenCluster, { survivor, fromBackup, history }: RecoverArguments): RecoveryWish {
  if (fromBackup !== undefined) {
    return {
      from: 'Backup',
      ...(fromBackup === true ? {} : { backupName: fromBackup }),
      ...(history === undefined ? {} : { history }),
    };
  }
  return { from: 'Survivor', ...(survivor === undefined ? {} : { survivor: memberNamed(seen, survivor) }) };
}

/** With its UID, so that no new cluster is made where this one was deleted meanwhile. */
async function declare(
  access: Access,
  { cluster }: SeenCluster,
  recovery: RecoverySpec,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace = access.namespace, uid = '' } = cluster.metadata;
  const { apiVersion, kind } = cluster;
  const object = { apiVersion, kind, metadata: { name, namespace, uid }, spec: { recovery } };
  const done = await access.api.apply(ETCD_CLUSTER, object, signal);
  if (done.kind !== 'done') {
    throw await explainFailure(access, { verb: 'patch', type: ETCD_CLUSTER }, done, signal);
  }
}
