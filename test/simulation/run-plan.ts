/** Runs one plan and checks every step: the cluster forms, has faults, heals, converges and becomes idle. */

import { nextTick } from 'node:process';
import { setImmediate as breathe } from 'node:timers/promises';
import { RULES, type Rules } from '../../src/agent/decide/decision-functions.ts';
import { continueAgent } from './agent-time.ts';
import { scheduleFault } from './apply-fault.ts';
import { schedule, step } from './base-world.ts';
import { checkState } from './check-invariants.ts';
import { describeWorld, isConverged } from './convergence.ts';
import { createWorld } from './create-world.ts';
import { armTimers } from './etcd-election.ts';
import { continueEtcd } from './etcd-exit.ts';
import { disturb } from './etcd-state.ts';
import { createForeignData } from './foreign-cluster.ts';
import { InvariantBroken, type InvariantName } from './invariant.ts';
import { healNetwork } from './network.ts';
import { unfreezeDnsRecord } from './network-faults.ts';
import { putUnmanagedData, startUser } from './old-data.ts';
import type { Plan } from './plan.ts';
import { canRecover, sizeNeeded } from './recovery.ts';
import { armSync, replaceVolume, setReplicas } from './stateful-set.ts';
import { type AdapterWrapper, NO_STANDSTILLS, type World } from './world.ts';

/** The code that the agents run, and the invariants to check. The default is all invariants. */
export type Code = {
  readonly code: Rules;
  readonly wrapAdapters: AdapterWrapper;
  readonly checkedInvariants?: readonly InvariantName[];
};

export const PRODUCTION_CODE: Code = { code: RULES, wrapAdapters: (ports) => ports };

export type Outcome = {
  readonly steps: number;
  readonly virtualMs: number;
  readonly broken: { readonly invariant: InvariantName; readonly message: string } | undefined;
  /** `lost` means that the data of a majority is gone, and no agent hides that. */
  readonly ending: 'converged' | 'lost' | 'deleted' | 'blocked' | 'broken';
  /** Whether the quorum returned only after a scale-up. */
  readonly neededScaleUp: boolean;
  /** The time from the end of the faults to convergence. */
  readonly convergedInMs: number;
  readonly acknowledged: number;
};

/**
 * The timeout for convergence, in virtual ms after the faults end. The longest legitimate wait is about two minutes.
 */
const CONVERGED_MS_MAX = 400_000;
const STEPS_MAX = 60_000;
/** After this time without convergence, the run checks whether convergence is still possible. */
const RECHECK_MS = 20_000;
/** The first observations after convergence may still react to it. */
const SETTLING_MS = 3_000;
const QUIET_MS = 12_000;
/** The number of steps between two checks for convergence. */
const CHECK_STEPS = 4;

/** Runs `plan` to its end, or to the first violated invariant. */
export async function runPlan(
  plan: Plan,
  by: Code = PRODUCTION_CODE,
  trace?: (line: string) => void,
): Promise<Outcome> {
  // Yield to the event loop between two worlds, for example so that the test runner can proceed.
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
  if (plan.unmanaged !== undefined) {
    putUnmanagedData(world, plan.unmanaged);
  }
  if (plan.userChoice !== undefined) {
    startUser(world, plan.userChoice);
  }
  for (const fault of plan.faults) {
    scheduleFault(world, fault, plan.guardsDisks);
  }
  const end: End = { convergedInMs: 0, neededScaleUp: false };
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

type End = { convergedInMs: number; neededScaleUp: boolean };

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
  await checkIdle(world);
  return 'converged';
}

/** Runs until the world converges. Scales up, as a user would, if the quorum needs Pods beyond the desired size. */
async function converge(world: World, plan: Plan, healedMs: number, end: End): Promise<Outcome['ending']> {
  for (;;) {
    const untilMs = world.nowMs + RECHECK_MS;
    const deadlineMs = healedMs + CONVERGED_MS_MAX;
    await runUntil(
      world,
      (w) => (w.steps % CHECK_STEPS === 0 && isConverged(w)) || w.nowMs > untilMs,
      deadlineMs,
    );
    if (isConverged(world)) {
      return 'converged';
    }
    if (needsUserDecision(world)) {
      if (plan.userChoice === undefined) {
        return 'blocked';
      }
      continue;
    }
    const size = sizeNeeded(world);
    if (size === undefined || world.isLossAllowed) {
      return 'lost';
    }
    if (!canRecover(world, world.kube.api.replicas)) {
      if (plan.mustRecoverUnaided) {
        throw new InvariantBroken(
          'converges',
          `the quorum can return only at size ${size}:\n  ${describeWorld(world)}`,
        );
      }
      end.neededScaleUp = true;
      setReplicas(world, size);
    }
  }
}

/** Returns whether an unformed cluster has foreign data on a volume, which requires the user's decision. */
function needsUserDecision(world: World): boolean {
  const { api, volumes } = world.kube;
  return (
    api.record?.phase === 'Blocked' ||
    (api.record?.phase === 'Unformed' &&
      api.record.discarding === undefined &&
      volumes.some((volume) => volume?.data != null))
  );
}

/**
 * Resolves after all pending promise callbacks. A tick runs after them, and is cheaper than a turn of the event loop.
 */
function flushPromises(): Promise<void> {
  return new Promise((resolve) => {
    nextTick(resolve);
  });
}

/** Runs steps until `isOver`. After a step that resolved a promise, the agents run until they block. */
async function runUntil(
  world: World,
  isOver: (world: World) => boolean,
  deadlineMs = Number.POSITIVE_INFINITY,
): Promise<void> {
  while (!isOver(world)) {
    if (!step(world)) {
      throw new Error('the event queue is empty');
    }
    if (world.isAwake) {
      world.isAwake = false;
      await flushPromises();
    }
    if (world.failure !== undefined) {
      throw world.failure;
    }
    if (world.etcd.isDisturbed) {
      armTimers(world);
    }
    checkState(world);
    if (world.nowMs > deadlineMs || world.steps > STEPS_MAX) {
      throw new InvariantBroken(
        'converges',
        `no convergence after ${Math.round(world.nowMs / 1_000)} s, ${world.steps} steps:\n  ${describeWorld(world)}`,
      );
    }
  }
}

/** Ends all faults, and sets the final size. */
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
    unfreezeDnsRecord(world, ordinal);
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

/** Checks that a converged cluster stays converged, and that no agent writes anything or calls the API. */
async function checkIdle(world: World): Promise<void> {
  const settledMs = world.nowMs + SETTLING_MS;
  await runUntil(world, (w) => w.nowMs >= settledMs);
  const { actions } = world;
  const { calls, writes } = world.kube;
  await runUntil(world, (w) => w.nowMs >= settledMs + QUIET_MS);
  const seen = `${world.actions - actions} actions, ${world.kube.calls - calls} API calls, ${world.kube.writes - writes} writes`;
  if (!isConverged(world)) {
    throw new InvariantBroken('converges', `convergence did not last: ${seen}\n  ${describeWorld(world)}`);
  }
  if (world.actions !== actions || world.kube.calls !== calls || world.kube.writes !== writes) {
    throw new InvariantBroken('converges', `${seen} while settled\n  ${describeWorld(world)}`);
  }
}
