/** One run: start a cluster, restore it under faults, heal, restore once more, and delete everything. */

import { ACTIONS, createObject, createRestore, editSpec, STORE } from './actions.ts';
import { adoptVolumes } from './adoption.ts';
import type { AdoptionStory } from './adoption-story.ts';
import type { Focus, Run } from './create-run.ts';
import { createRun, expect } from './create-run.ts';
import { Violation } from './invariant-checker.ts';
import type { Json } from './object-store.ts';
import {
  CLUSTER,
  FORMATION,
  isFinished,
  later,
  NO_FAULTS,
  restoreRecordOf,
  type Stage,
  traceLine,
} from './stage.ts';

export type RunResult = {
  readonly steps: number;
  readonly commits: number;
  /** The operations of a campaign that took effect. */
  readonly operations?: number;
  /** The states, actions and final reasons that occurred. */
  readonly seen: readonly string[];
  readonly violation?: { readonly invariant: string; readonly message: string };
};

const ACTION_NAMES = Object.keys(ACTIONS) as (keyof typeof ACTIONS)[];

export async function runStage(
  seed: number,
  focus: Focus = {},
  trace?: (line: string) => void,
): Promise<RunResult> {
  const run = createRun(seed, focus, trace);
  const result = (): RunResult => ({
    steps: run.stage.world.steps,
    commits: run.checker.commits,
    seen: [...run.seen],
  });
  try {
    if (focus.adoption !== undefined) {
      await runAdoption(run, focus.adoption);
      return result();
    }
    await begin(run);
    await injectFaults(run);
    await heal(run);
    await deleteEverything(run);
    return result();
  } catch (error) {
    if (error instanceof Error && 'invariant' in error) {
      return { ...result(), violation: { invariant: String(error.invariant), message: error.message } };
    }
    throw error;
  }
}

function isRunning({ store }: Stage): boolean {
  const { status, spec } = store.get('EtcdCluster', CLUSTER) ?? {};
  return status?.phase === 'Running' && status.readyReplicas === spec.size;
}

function clusterSpecOf({ isEphemeral, hasTls }: Stage): Json {
  return {
    size: 3,
    ...(hasTls ? { security: { tls: { enabled: true, peerTLSEnabled: false } } } : {}),
    ...(isEphemeral ? { storage: { medium: 'Ephemeral' } } : {}),
  };
}

async function runAdoption(run: Run, story: AdoptionStory): Promise<void> {
  const { stage } = run;
  createObject(stage, 'EtcdCluster', CLUSTER, clusterSpecOf(stage));
  await expect(run, 'statusIsTrue', 5, 'the cluster runs', () => isRunning(stage));
  if (story.volumes === 'shrunk') {
    editSpec(stage, { size: 1 });
    await expect(run, 'statusIsTrue', 5, 'the cluster has shrunk', () => isRunning(stage));
  }
  await deleteEverything(run);
  await adoptVolumes(run, story);
  await expect(run, 'adoptionEnds', 15, 'the adopted cluster runs', () => isRunning(stage));
}

/** Starts with a running cluster, with nothing, or with the volumes of a deleted cluster. */
async function begin(run: Run): Promise<void> {
  const { stage, focus } = run;
  const { random } = stage.world;
  const { start = random.pick(['running', 'running', 'running', 'running', 'nothing', 'adopt', 'discard']) } =
    focus;
  if (start !== 'nothing') {
    createObject(stage, 'EtcdCluster', CLUSTER, clusterSpecOf(stage));
    await expect(run, 'statusIsTrue', 5, 'the cluster runs', () => isRunning(stage));
  }
  if (start === 'adopt' || start === 'discard') {
    await deleteEverything(run);
    const decision = `etcd.etcd.io/${start}`;
    const decide = (): void => {
      const isBlocked = stage.world.kube.api.record?.phase === 'Blocked';
      if (isBlocked) {
        stage.store.edit('EtcdCluster', CLUSTER, ({ metadata }) =>
          Object.assign(metadata.annotations ?? {}, { [decision]: 'true' }),
        );
      }
      later(stage, 20_000, decide);
    };
    decide();
  }
  if (focus.hasSchedule ?? random.chance(0.4)) {
    createObject(stage, 'EtcdBackup', 'nightly', { clusterName: CLUSTER, schedule: '0 3 * * *', ...STORE });
  }
  if (start !== 'running') {
    createRestore(stage, 'new', random.pick(['monday', 'monday', 'monday', 'damaged']), {
      clusterTemplate: clusterSpecOf(stage),
    });
  }
}

/** Injects faults at random times, and also right after a restore changes its state. */
async function injectFaults({ focus, stage, checker, seen, until }: Run): Promise<void> {
  const { world, store } = stage;
  const { random } = world;
  const allowed = focus.actions ?? ACTION_NAMES.filter(() => random.chance(0.4));
  const act = (name: keyof typeof ACTIONS, withinMs: number): void =>
    later(stage, random.below(withinMs), () => {
      if (!world.isHealed) {
        traceLine(stage, `ACTION ${name}`);
        seen.add(name);
        ACTIONS[name](stage, checker);
      }
    });
  stage.faults = {
    ...NO_FAULTS,
    operatorCrashes: random.pick([0, 0.02, 0.1]),
    lagMs: random.pick([0, 2_000, 8_000]),
    areVolumesSmall: true,
  };
  act(focus.first ?? random.pick(['replace', 'replace', 'loseQuorumAndRecover'] as const), 10_000);
  act('replace', 120_000);
  for (const name of allowed) {
    act(name, 180_000);
  }
  store.listeners.add(({ object }, before) => {
    const isNewState =
      object.metadata.name === FORMATION &&
      restoreRecordOf(object)?.active?.state !== restoreRecordOf(before)?.active?.state;
    if (isNewState && allowed.length > 0 && random.chance(0.4)) {
      act(random.pick(allowed), 4_000);
    }
  });
  await until(3);
  // Sometimes a fault outlasts the time limit of the state.
  if (stage.faults.isDownloadBlocked && random.chance(0.3)) {
    world.isHealed = true;
    await until(16, () => restoreRecordOf(store.get('ConfigMap', FORMATION))?.active?.state !== 'Seeding');
  }
}

async function heal(run: Run): Promise<void> {
  const { stage, until } = run;
  const { world, store } = stage;
  const haveEnded = (): boolean => store.all('EtcdRestore').every(isFinished);
  traceLine(stage, 'HEALED');
  world.isHealed = true;
  stage.faults = NO_FAULTS;
  editSpec(stage, { size: Math.max(3, world.kube.api.replicas) });
  await until(1);
  await until(4, haveEnded);
  // A request that has not started may wait for a day, so the user withdraws it.
  for (const { metadata } of store
    .all('EtcdRestore')
    .filter((each) => !isFinished(each) && each.status?.state === undefined)) {
    store.remove('EtcdRestore', metadata.name);
  }
  await expect(run, 'everyRestoreEnds', 35, 'all restores end', haveEnded);
  const isFormed = world.kube.api.record?.phase === 'Formed';
  if (!isFormed) {
    if (run.checker.current !== undefined) {
      throw new Violation('everyRestoreEnds', 'the cluster was left between its old and its new data');
    }
    return;
  }
  createRestore(stage, 'last', 'monday');
  const isRestored = (): boolean =>
    store.get('EtcdRestore', 'last').status?.phase === 'Completed' && isRunning(stage);
  await expect(run, 'everyRestoreEnds', 20, 'a further restore completes', isRestored);
}

async function deleteEverything(run: Run): Promise<void> {
  const { store } = run.stage;
  const own = (): Json[] => store.all().filter(({ kind }) => kind.startsWith('Etcd'));
  run.checker.forgetCluster();
  for (const { kind, metadata } of own()) {
    store.remove(kind, metadata.name);
  }
  await expect(run, 'everyObjectCanBeDeleted', 5, 'all objects are deleted', () => own().length === 0);
}
