/** Runs one plan: form, suffer, heal, converge, fall silent; every step judged. */

import { nextTick } from 'node:process';
import { setImmediate as breathe } from 'node:timers/promises';
import { RULES, type Rules } from '../../src/agent/decide/rules.ts';
import { continueAgent } from './agent-time.ts';
import { planFault } from './apply-fault.ts';
import { schedule, step } from './base-world.ts';
import { describeWorld, isConverged } from './convergence.ts';
import { createWorld } from './create-world.ts';
import { armTimers } from './etcd-election.ts';
import { continueEtcd } from './etcd-exit.ts';
import { disturb } from './etcd-state.ts';
import { createForeignData } from './foreign-cluster.ts';
import { InvariantBroken, type InvariantName } from './invariant.ts';
import { judgeState } from './judge.ts';
import { healNetwork } from './network.ts';
import { putPlainData, startHuman } from './old-data.ts';
import type { Plan } from './plan.ts';
import { canRecover, sizeNeeded } from './recovery.ts';
import { armSync, replaceVolume, setReplicas } from './stateful-set.ts';
import { thaw } from './strike-links.ts';
import { NO_STANDSTILLS, type Shell, type World } from './world.ts';

/** What runs in the agents, and what they are judged by: all invariants, unless some are named. */
export type Code = {
  readonly code: Rules;
  readonly shell: Shell;
  readonly judges?: readonly InvariantName[];
};

export const SHIPPED_CODE: Code = { code: RULES, shell: (ports) => ports };

export type Outcome = {
  readonly steps: number;
  readonly virtualMs: number;
  readonly broken: { readonly invariant: InvariantName; readonly message: string } | undefined;
  /** `lost`: the data of a majority is gone, and nobody pretends otherwise. */
  readonly ending: 'converged' | 'lost' | 'deleted' | 'blocked' | 'broken';
  /** A quorum came back only once the set was made larger again. */
  readonly wasHelped: boolean;
  /** From healing to convergence. */
  readonly convergedInMs: number;
  readonly acknowledged: number;
};

/** Patience ends here, in virtual ms after healing: the longest wait that is right is about two minutes. */
const CONVERGED_MS_MAX = 400_000;
const STEPS_MAX = 60_000;
/** After so long without convergence, it is asked whether it can be expected at all. */
const PATIENCE_MS = 20_000;
/** The first looks after convergence may still notice it. */
const SETTLING_MS = 3_000;
const QUIET_MS = 12_000;
/** Convergence is looked for every so many steps. */
const CHECK_STEPS = 4;

/** Runs `plan` to its end or to the first broken invariant. */
export async function runPlan(
  plan: Plan,
  by: Code = SHIPPED_CODE,
  trace?: (line: string) => void,
): Promise<Outcome> {
  // Whoever waits for the process itself, such as the test runner, has a turn between two worlds.
  await breathe();
  const world = createWorld({
    seed: plan.seed,
    version: plan.version,
    replicas: plan.replicas,
    writeWeight: plan.writeWeight,
    writeEveryMs: plan.writeEveryMs,
    ...by,
    ...(trace === undefined ? {} : { trace }),
  });
  if (plan.foreignOrdinal !== undefined) {
    replaceVolume(world, plan.foreignOrdinal).data = createForeignData(world, plan.foreignOrdinal);
  }
  if (plan.plain !== undefined) {
    putPlainData(world, plan.plain);
  }
  if (plan.human !== undefined) {
    startHuman(world, plan.human);
  }
  for (const fault of plan.faults) {
    planFault(world, fault, plan.guardsDisks);
  }
  const end: End = { convergedInMs: 0, wasHelped: false };
  try {
    const ending = await runThrough(world, plan, end);
    return outcomeOf(world, ending, undefined, end);
  } catch (error) {
    if (error instanceof InvariantBroken) {
      const { invariant, message } = error;
      return outcomeOf(world, 'broken', { invariant, message }, end);
    }
    throw error;
  }
}

type End = { convergedInMs: number; wasHelped: boolean };

function outcomeOf(world: World, ending: Outcome['ending'], broken: Outcome['broken'], end: End): Outcome {
  const { steps, nowMs, writer } = world;
  return { steps, virtualMs: nowMs, broken, ending, acknowledged: writer.acknowledged, ...end };
}

async function runThrough(world: World, plan: Plan, end: End): Promise<Outcome['ending']> {
  await runUntil(world, (w) => w.nowMs >= plan.healAtMs);
  if (world.kube.api.isSetDeleting && !world.kube.isRecreating) {
    await runUntil(world, (w) => w.kube.pods.length === 0 || w.nowMs > plan.healAtMs + 60_000);
    return 'deleted';
  }
  heal(world, plan);
  const healedMs = world.nowMs;
  const ending = await converge(world, plan, healedMs, end);
  if (ending !== 'converged') {
    return ending;
  }
  end.convergedInMs = world.nowMs - healedMs;
  await fallSilent(world);
  return 'converged';
}

/** Lets the world come to rest, and helps as a user would where a quorum needs Pods that are not wanted. */
async function converge(world: World, plan: Plan, healedMs: number, end: End): Promise<Outcome['ending']> {
  for (;;) {
    const untilMs = world.nowMs + PATIENCE_MS;
    const deadlineMs = healedMs + CONVERGED_MS_MAX;
    await runUntil(
      world,
      (w) => (w.steps % CHECK_STEPS === 0 && isConverged(w)) || w.nowMs > untilMs,
      deadlineMs,
    );
    if (isConverged(world)) {
      return 'converged';
    }
    if (isLeftToAHuman(world)) {
      if (plan.human === undefined) {
        return 'blocked';
      }
      continue;
    }
    const size = sizeNeeded(world);
    if (size === undefined || world.isLossAllowed) {
      return 'lost';
    }
    if (!canRecover(world, world.kube.api.replicas)) {
      if (plan.isCarried) {
        throw new InvariantBroken(
          'converges',
          `only size ${size} brings a quorum back:\n  ${describeWorld(world)}`,
        );
      }
      end.wasHelped = true;
      setReplicas(world, size);
    }
  }
}

/** Somebody else's data lies on a volume of a cluster that was never formed. */
function isLeftToAHuman(world: World): boolean {
  const { api, volumes } = world.kube;
  return (
    api.record?.phase === 'Blocked' ||
    (api.record?.phase === 'Unformed' &&
      api.record.discarding === undefined &&
      volumes.some((volume) => volume?.data != null))
  );
}

/** Once no promise is left to be kept: ticks come after all of them, and cost less than a turn of the event loop. */
function settled(): Promise<void> {
  return new Promise((resolve) => {
    nextTick(resolve);
  });
}

/** After a step that kept a promise, agents go on for as long as they can before the next one. */
async function runUntil(
  world: World,
  isOver: (world: World) => boolean,
  deadlineMs = Number.POSITIVE_INFINITY,
): Promise<void> {
  while (!isOver(world)) {
    if (!step(world)) {
      throw new Error('nothing is left to happen');
    }
    if (world.isAwake) {
      world.isAwake = false;
      await settled();
    }
    if (world.failure !== undefined) {
      throw world.failure;
    }
    if (world.etcd.isDisturbed) {
      armTimers(world);
    }
    judgeState(world);
    if (world.nowMs > deadlineMs || world.steps > STEPS_MAX) {
      throw new InvariantBroken(
        'converges',
        `not after ${Math.round(world.nowMs / 1_000)} s, ${world.steps} steps:\n  ${describeWorld(world)}`,
      );
    }
  }
}

/** Everything works again from now on. */
function heal(world: World, plan: Plan): void {
  const { kube, dns } = world;
  world.isHealed = true;
  world.agentCrashes = 0;
  world.standstills = NO_STANDSTILLS;
  kube.isApiDown = false;
  kube.apiCutFrom.clear();
  kube.lostAnswers = 0;
  kube.staleMs = 0;
  dns.isDown = false;
  dns.hidden.clear();
  for (const ordinal of [...dns.frozen]) {
    thaw(world, ordinal);
  }
  healNetwork(world.network, world.nowMs);
  for (const pod of kube.pods) {
    pod.volume.isReadable = true;
    if (pod.agent !== undefined) {
      continueAgent(world, pod.agent);
    }
    if (pod.etcd.kind === 'booting') {
      pod.etcd.boot.isPaused = false;
    }
  }
  for (const proc of world.etcd.procs) {
    if (proc.isPaused) {
      continueEtcd(world, proc);
    }
  }
  disturb(world);
  setReplicas(world, plan.lastReplicas);
  armSync(world);
  schedule(world, 0, 'healed', () => {});
}

/** Converged: from here on nobody writes anything or asks the API. */
async function fallSilent(world: World): Promise<void> {
  const settledMs = world.nowMs + SETTLING_MS;
  await runUntil(world, (w) => w.nowMs >= settledMs);
  const { actions } = world;
  const { calls, writes } = world.kube;
  await runUntil(world, (w) => w.nowMs >= settledMs + QUIET_MS);
  const seen = `${world.actions - actions} actions, ${world.kube.calls - calls} API calls, ${world.kube.writes - writes} writes`;
  if (!isConverged(world)) {
    throw new InvariantBroken('converges', `it did not last: ${seen}\n  ${describeWorld(world)}`);
  }
  if (world.actions !== actions || world.kube.calls !== calls || world.kube.writes !== writes) {
    throw new InvariantBroken('converges', `${seen} while settled\n  ${describeWorld(world)}`);
  }
}
