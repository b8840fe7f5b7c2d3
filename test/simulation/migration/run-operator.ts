/** A migration in the operator's simulator: the production operator and agents, and a user who follows the status. */

import { createObject, STORE } from '../operator/actions.ts';
import { createRun, type Run } from '../operator/create-run.ts';
import type { Json } from '../operator/object-store.ts';
import { CLUSTER, later, NO_FAULTS, traceLine } from '../operator/stage.ts';
import { injectSoon } from './migration-faults.ts';
import type { MigrationResult } from './run-agents.ts';
import { resultOf } from './run-agents.ts';
import { MigrationViolation, SourceCluster } from './source-cluster.ts';

export async function runOperatorMigration(
  seed: number,
  trace?: (line: string) => void,
): Promise<MigrationResult> {
  const run = createRun(seed, { isEphemeral: false, onFact: (fact) => source.onFact(fact) }, trace);
  const { stage } = run;
  const { world, store } = stage;
  const source = new SourceCluster(world, seed % 3 === 0 ? 1 : 3);
  const seen = new Set<string>();
  stage.mayLoseQuorum = true;
  stage.faults = {
    ...NO_FAULTS,
    operatorCrashes: world.random.pick([0, 0.05]),
    lagMs: world.random.pick([0, 2_000, 8_000]),
  };
  createObject(stage, 'EtcdBackup', 'nightly', { clusterName: CLUSTER, schedule: '0 3 * * *', ...STORE });
  createObject(stage, 'EtcdCluster', CLUSTER, { size: 3, migration: { endpoints: source.endpoints } });
  const hasEnded = actAsUser(run, source, seen);
  try {
    await run.until(3, hasEnded);
    Object.assign(world, { isHealed: true });
    stage.faults = NO_FAULTS;
    if (!(await run.until(15, hasEnded))) {
      const { status } = store.get('EtcdCluster', CLUSTER) ?? {};
      throw new MigrationViolation('everyMigrationEnds', `${status?.migration?.state}: ${status?.message}`);
    }
    return resultOf(world, seen, undefined);
  } catch (error) {
    return resultOf(world, seen, error);
  }
}

/** Confirms, aborts or deletes at a random time, and stops the member that the status names. */
function actAsUser({ stage }: Run, source: SourceCluster, seen: Set<string>): () => boolean {
  const { world, store } = stage;
  const { random } = world;
  const edit = (change: (spec: Json) => void): void => {
    store.edit('EtcdCluster', CLUSTER, ({ spec }) => change(spec));
  };
  const action = random.pick(['CutOver', 'CutOver', 'Abort', 'Delete']);
  later(stage, random.below(90_000), () => {
    traceLine(stage, `ACTION ${action}`);
    if (action === 'Delete') {
      store.remove('EtcdCluster', CLUSTER);
    } else {
      edit((spec) => Object.assign(spec.migration, { action }));
    }
  });
  store.listeners.add(({ object, kind }) => {
    const state = object.kind === 'ConfigMap' ? JSON.parse(object.data.migration ?? '{}').state : undefined;
    if (state !== undefined && !seen.has(state)) {
      seen.add(state);
      source.checkEnd(state);
      injectSoon(world, source);
      later(stage, random.below(3_000), () => !world.isHealed && random.chance(0.3) && stage.killOperator());
      // A higher version must wait until the source has been removed.
      if (state === 'Joining' && random.chance(0.3)) {
        later(stage, 1, () =>
          edit((spec) => Object.assign(spec, { version: '3.6.17', size: random.pick([1, 3]) })),
        );
      }
    } else if (object.kind === 'EtcdCluster' && kind === 'deleted') {
      source.checkEnd('Aborted');
    } else if (object.kind === 'EtcdCluster' && object.status?.migration?.memberToStop !== undefined) {
      later(stage, random.below(5_000), () => source.stop(object.status.migration.memberToStop, true));
    }
  });
  return () => {
    const cluster = store.get('EtcdCluster', CLUSTER);
    return (
      cluster === undefined ||
      (action === 'Abort' ? seen.has('Aborted') : seen.has('Completed') && cluster.status.phase === 'Running')
    );
  };
}
