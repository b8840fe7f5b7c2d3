/** A migration in the operator's simulator: the production operator and agents, and a user who follows the status. */

import { createObject, STORE } from '../operator/actions.ts';
import { createRun, type Run } from '../operator/create-run.ts';
import { CLUSTER, NO_FAULTS } from '../operator/stage.ts';
import type { WorldFact } from '../world.ts';
import { MigratingUser } from './migrating-user.ts';
import { MigrationChecker, MigrationViolation } from './migration-checker.ts';
import type { MigrationResult } from './run-agents.ts';
import { resultOf } from './run-agents.ts';
import { SourceCluster } from './source-cluster.ts';

export async function runOperatorMigration(
  seed: number,
  trace?: (line: string) => void,
): Promise<MigrationResult> {
  const afterStep = (): void => {
    const cluster = store.get('EtcdCluster', CLUSTER);
    const isGone =
      (cluster === undefined || world.kube.api.isNamespaceDeleting === true) && world.kube.pods.length === 0;
    checker.afterStep(cluster?.status?.migration, isGone);
    if (source.hasLostData) {
      run.checker.afterStep();
    }
  };
  // After a recovery, the source is another cluster.
  const onFact = (fact: WorldFact): void => {
    if (world.kube.api.record?.generation === 1) {
      checker.onFact(fact);
    } else if (fact.kind !== 'acknowledged' || fact.proc.dir.clusterId !== source.clusterId) {
      run.checker.onFact(fact);
    }
  };
  const run: Run = createRun(
    seed,
    {
      isEphemeral: false,
      onFact,
      afterStep,
    },
    trace,
  );
  const { stage } = run;
  const { world, store } = stage;
  const source = new SourceCluster(world, seed % 3 === 0 ? 1 : 3);
  const checker = new MigrationChecker(world, source);
  stage.mayLoseQuorum = true;
  stage.faults = {
    ...NO_FAULTS,
    operatorCrashes: world.random.pick([0, 0.05]),
    lagMs: world.random.pick([0, 2_000, 8_000]),
  };
  createObject(stage, 'EtcdBackup', 'nightly', { clusterName: CLUSTER, schedule: '0 3 * * *', ...STORE });
  createObject(stage, 'EtcdCluster', CLUSTER, { size: 3, migration: { endpoints: source.endpoints } });
  const user = new MigratingUser(stage, source, checker);
  const { seen } = user;
  const hasEnded = (): boolean => user.isDone;
  try {
    await run.until(3, hasEnded);
    Object.assign(world, { isHealed: true });
    stage.faults = NO_FAULTS;
    if (!(await run.until(20, hasEnded))) {
      const { status } = store.get('EtcdCluster', CLUSTER) ?? {};
      throw new MigrationViolation('everyMigrationEnds', `${status?.migration?.state}: ${status?.message}`);
    }
    return resultOf(world, seen, undefined);
  } catch (error) {
    return resultOf(world, seen, error);
  }
}
