/** One run: start a cluster, restore it under faults, heal, restore once more, and delete everything. */
import { nextTick } from 'node:process';
import { RULES } from '../../../src/agent/decide/decision-functions.ts';
import { step } from '../base-world.ts';
import { createWorld } from '../create-world.ts';
import { armTimers } from '../etcd-election.ts';
import { changeApi } from '../kube-api.ts';
import { ACTIONS, createObject, createRestore, editSpec, STORE } from './actions.ts';
import { connectAgent } from './connect-agent.ts';
import { type Invariant, InvariantChecker, Violation } from './invariant-checker.ts';
import { runControllers } from './jobs.ts';
import { mirrorMembers } from './member-objects.ts';
import { type Json, ObjectStore } from './object-store.ts';
import { startOperator } from './operator-process.ts';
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
import { useVirtualTimers } from './virtual-timers.ts';

export type RunResult = {
  readonly steps: number;
  readonly commits: number;
  /** The states, actions and final reasons that occurred. */
  readonly seen: readonly string[];
  readonly violation?: { readonly invariant: string; readonly message: string };
};

/** Fixes choices that the seed makes otherwise. `adopt` and `discard` start on the volumes of a deleted cluster. */
export type Focus = {
  readonly start?: 'running' | 'nothing' | 'adopt' | 'discard';
  readonly isEphemeral?: boolean;
  readonly hasSchedule?: boolean;
  readonly first?: keyof typeof ACTIONS;
  readonly actions?: readonly (keyof typeof ACTIONS)[];
};

type Run = {
  readonly focus: Focus;
  readonly stage: Stage;
  readonly checker: InvariantChecker;
  readonly seen: Set<string>;
  /** Runs the simulation, and returns whether `isOver` became true within `minutes`. */
  readonly until: (minutes: number, isOver?: () => boolean) => Promise<boolean>;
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

function createRun(seed: number, focus: Focus, trace: ((line: string) => void) | undefined): Run {
  const { isEphemeral = seed % 4 === 0 } = focus;
  const world = createWorld({
    ...{
      seed,
      version: { major: 3, minor: 6, patch: 16 },
      replicas: 0,
      writeWeight: 1,
      writeEveryMs: 1_500,
      code: RULES,
      canStopEtcd: isEphemeral,
    },
    wrapAdapters: (ports, _world, agent) => connectAgent(stage, ports, agent),
    onFact: (fact) => checker.onFact(fact),
    // The other invariants of the agents assume that no restore replaces the cluster.
    checkedInvariants: ['newOnlyBySeed', 'noEmptyUnderOldId', 'writesSurvive'],
    ...(trace === undefined ? {} : { trace }),
  });
  changeApi(world, { record: null, isSetDeleting: true });
  useVirtualTimers(world);
  const stage: Stage = {
    ...{
      world,
      isEphemeral,
      store: new ObjectStore(() => world.nowMs),
      // Volumes never shrink, so the agents' first reports already have this size.
      faults: { ...NO_FAULTS, areVolumesSmall: true },
      mayLoseQuorum: false,
    },
    ...{ publishers: new WeakMap(), copies: new Map(), copiedData: new Set(), downSinceMs: new Map() },
    killOperator: () => undefined,
  };
  const checker = new InvariantChecker(stage);
  const mirror = mirrorMembers(stage);
  runControllers(stage);
  startOperator(stage);
  const until: Run['until'] = async (minutes, isOver = () => false) => {
    for (const endMs = world.nowMs + minutes * 60_000; world.nowMs < endMs; ) {
      step(world);
      mirror();
      await new Promise((resolve) => nextTick(resolve));
      if (world.etcd.isDisturbed) {
        armTimers(world);
      }
      checker.afterStep();
      if (world.failure !== undefined) {
        throw world.failure;
      }
      if (world.steps % 8 === 0 && isOver()) {
        return true;
      }
    }
    return false;
  };
  return { focus, stage, checker, until, seen: recordEvents(stage) };
}

function recordEvents(stage: Stage): Set<string> {
  const seen = new Set<string>();
  const lines = new Map<string, string>();
  stage.store.listeners.add(({ kind, object }) => {
    const { status, metadata } = object;
    const [ready] = status?.conditions ?? [];
    if (object.kind === 'EtcdRestore' && ready !== undefined) {
      seen.add(isFinished(object) ? ready.reason : (status.state ?? 'Pending'));
    }
    const line = `${kind === 'deleted' ? 'deleted' : (status?.phase ?? '')} ${status?.state ?? ''} ${status?.message ?? ready?.message ?? ''}`;
    if (object.kind.startsWith('Etcd') && lines.get(metadata.uid) !== line) {
      lines.set(metadata.uid, line);
      traceLine(stage, `${object.kind} ${metadata.name}: ${line}`);
    }
  });
  return seen;
}

function isRunning({ store }: Stage): boolean {
  const { status, spec } = store.get('EtcdCluster', CLUSTER) ?? {};
  return status?.phase === 'Running' && status.readyReplicas === spec.size;
}

function clusterSpecOf({ isEphemeral }: Stage): Json {
  return { size: 3, ...(isEphemeral ? { storage: { medium: 'Ephemeral' } } : {}) };
}

async function expect(
  { until, stage }: Run,
  invariant: Invariant,
  minutes: number,
  what: string,
  isOver: () => boolean,
): Promise<void> {
  if (!(await until(minutes, isOver))) {
    const objects = stage.store.all().filter(({ kind }) => kind.startsWith('Etcd'));
    const lines = objects.map(
      ({ metadata, status }) =>
        `${metadata.name}: ${status?.phase} ${status?.message ?? status?.conditions?.[0]?.message}`,
    );
    throw new Violation(
      invariant,
      `timed out after ${minutes} minutes waiting until ${what}\n  ${lines.join('\n  ')}`,
    );
  }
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
