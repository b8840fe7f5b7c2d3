/** Creates the simulated world of one run, and steps through it. */

import { nextTick } from 'node:process';
import { RULES } from '../../../src/agent/decide/decision-functions.ts';
import { step } from '../base-world.ts';
import { createWorld } from '../create-world.ts';
import { armTimers } from '../etcd-election.ts';
import { changeApi } from '../kube-api.ts';
import type { WorldFact } from '../world.ts';
import type { ACTIONS } from './actions.ts';
import type { AdoptionStory } from './adoption-story.ts';
import { connectAgent } from './connect-agent.ts';
import { type Invariant, InvariantChecker, Violation } from './invariant-checker.ts';
import { runControllers } from './jobs.ts';
import { mirrorMembers } from './member-objects.ts';
import { ObjectStore } from './object-store.ts';
import { startOperator } from './operator-process.ts';
import { isFinished, NO_FAULTS, type Stage, traceLine } from './stage.ts';
import { useVirtualTimers } from './virtual-timers.ts';

/** Fixes choices that the seed makes otherwise. `adopt` and `discard` start on the volumes of a deleted cluster. */
export type Focus = {
  readonly start?: 'running' | 'nothing' | 'adopt' | 'discard';
  readonly isEphemeral?: boolean;
  readonly hasTls?: boolean;
  /** Set for a migration, which has its own invariants. */
  readonly onFact?: (fact: WorldFact) => void;
  readonly afterStep?: () => void;
  /** Runs only an adoption of these volumes. */
  readonly adoption?: AdoptionStory;
  readonly hasSchedule?: boolean;
  readonly first?: keyof typeof ACTIONS;
  readonly actions?: readonly (keyof typeof ACTIONS)[];
};

export type Run = {
  readonly focus: Focus;
  readonly stage: Stage;
  readonly checker: InvariantChecker;
  readonly seen: Set<string>;
  /** Runs the simulation, and returns whether `isOver` became true within `minutes`. */
  readonly until: (minutes: number, isOver?: () => boolean) => Promise<boolean>;
};

type Trace = ((line: string) => void) | undefined;

export function createRun(seed: number, focus: Focus, trace: Trace): Run {
  const stage = createStage(seed, { onFact: (fact) => checker.onFact(fact), ...focus }, trace);
  const checker = new InvariantChecker(stage);
  const until = startStepping(stage, () => (focus.afterStep ?? (() => checker.afterStep()))());
  runControllers(stage);
  startOperator(stage);
  return { focus, stage, checker, until, seen: recordEvents(stage) };
}

/** Creates a world and an API server that have no cluster yet. */
export function createStage(seed: number, focus: Focus, trace: Trace): Stage {
  const { isEphemeral = seed % 4 === 0 } = focus;
  const world = createWorld({
    seed,
    version: { major: 3, minor: 6, patch: 16 },
    replicas: 0,
    writeWeight: 1,
    writeEveryMs: 1_500,
    code: RULES,
    canStopEtcd: isEphemeral,
    wrapAdapters: (ports, _world, agent) => connectAgent(stage, ports, agent),
    onFact: (fact) => focus.onFact?.(fact),
    // The other invariants of the agents assume that no restore replaces the cluster.
    checkedInvariants: ['newOnlyBySeed', 'noEmptyUnderOldId', 'writesSurvive'],
    ...(trace === undefined ? {} : { trace }),
  });
  changeApi(world, { record: null, isSetDeleting: true });
  useVirtualTimers(world);
  const stage: Stage = {
    world,
    isEphemeral,
    store: new ObjectStore(() => world.nowMs),
    // Volumes never shrink, so the agents' first reports already have this size.
    faults: { ...NO_FAULTS, areVolumesSmall: true },
    mayLoseQuorum: false,
    publishers: new WeakMap(),
    copies: new Map(),
    copiedData: new Set(),
    downSinceMs: new Map(),
    hasTls: focus.hasTls === true,
    withAuth: new Set(),
    chartData: new Set(),
    realWork: undefined,
    killOperator: () => undefined,
  };
  return stage;
}

export function startStepping(stage: Stage, afterStep: () => unknown): Run['until'] {
  const { world } = stage;
  const mirror = mirrorMembers(stage);
  return async (minutes, isOver = () => false) => {
    for (const endMs = world.nowMs + minutes * 60_000; world.nowMs < endMs; ) {
      step(world);
      mirror();
      await new Promise((resolve) => nextTick(resolve));
      while (stage.realWork !== undefined) {
        const work = stage.realWork;
        stage.realWork = undefined;
        await work;
        await new Promise((resolve) => nextTick(resolve));
      }
      if (world.etcd.isDisturbed) {
        armTimers(world);
      }
      afterStep();
      if (world.failure !== undefined) {
        throw world.failure;
      }
      if (world.steps % 8 === 0 && isOver()) {
        return true;
      }
    }
    return false;
  };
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

export async function expect(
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
