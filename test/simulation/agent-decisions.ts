/** Records an agent's decisions, and the observations on which its actions are based. */
import type { Rules } from '../../src/agent/decide/decision-functions.ts';
import { walOf } from '../../src/agent/decide/startup/volume-data-ownership.ts';
import type { Intent } from '../../src/model/agent-observed-state.ts';
import type { Known } from '../../src/model/known-or-unknown-value.ts';
import type { Agent, Grounds } from './agent-state.ts';
import { writeTrace } from './base-world.ts';
import { VIEW_AGE_MS_MAX } from './check-agent.ts';
import { reachableLeaderOf } from './etcd-election.ts';
import { indexAt } from './etcd-state.ts';
import { isFenced } from './fence-and-release.ts';
import type { World } from './world.ts';

/** Wraps the rules of the world so that every decision of the agent is recorded and checked. */
export function recordingRules(world: World, agent: Agent): Rules {
  const { code } = world;
  let intentOfHook: Known<Intent> | undefined;
  return {
    ...code,
    decide: (view) => {
      const decision = code.decide(view);
      agent.view = view;
      agent.decisionBefore = agent.decision;
      agent.decision = decision;
      if (view.etcd.kind === 'at-gate' && view.record.known) {
        const seen = view.record.value === 'absent' ? undefined : view.record.value;
        agent.sawFence =
          walOf(view)?.kind === 'present' && isFenced({ record: seen?.record ?? null, hold: seen?.hold });
      }
      agent.observations += 1;
      agent.grounds = groundsOf(world, agent, view.askedAtMs, decision.reason);
      world.checkFact({ kind: 'decided', agent, view, decision });
      return decision;
    },
    decideLeave: (view) => {
      const verdict = code.decideLeave(view);
      agent.observations += 1;
      const { sinceMs, sizeSinceMs = sinceMs } = agent.groundsOfHook;
      const grounds = groundsOf(world, agent, world.nowMs, `preStop ${verdict.reason}`);
      const usesEarlierResponse = view.intent.known && view.intent === intentOfHook;
      agent.groundsOfHook = usesEarlierResponse ? { ...grounds, sizeSinceMs } : grounds;
      intentOfHook = view.intent;
      writeTrace(
        world,
        () => `m${view.self.ordinal} preStop: ${verdict.kind} ${verdict.reason}: ${verdict.message}`,
      );
      return verdict;
    },
    isOutdated: (askedAtMs, nowMs) => {
      if (agent.loop?.hook.isRunning() === true) {
        const { groundsOfHook } = agent;
        agent.groundsOfHook = {
          ...groundsOfHook,
          askedAtMs,
          sinceMs: Math.min(askedAtMs, groundsOfHook.sinceMs),
        };
      }
      return code.isOutdated(askedAtMs, nowMs);
    },
  };
}

function groundsOf(world: World, agent: Agent, askedAtMs: number, reason: string): Grounds {
  const { ordinal, uid } = agent.pod;
  return {
    who: `m${ordinal}`,
    ordinal,
    podUid: uid,
    askedAtMs,
    sinceMs: Math.min(askedAtMs, trueSinceMs(agent, askedAtMs)),
    observation: agent.observations,
    reason,
    lag: lagOf(world, agent),
  };
}

/** Returns the time at which the oldest stale API response of an observation was true. The agent acts on that state. */
function trueSinceMs({ staleResponses }: Agent, askedAtMs: number): number {
  let sinceMs = Number.POSITIVE_INFINITY;
  for (const { receivedAtMs, trueAtMs } of staleResponses) {
    sinceMs = receivedAtMs >= askedAtMs ? Math.min(sinceMs, trueAtMs) : sinceMs;
  }
  return sinceMs;
}

/** Returns how many raft entries the Pod's etcd really is behind its leader. */
function lagOf(world: World, { pod }: Agent): number {
  const proc = pod.etcd.kind === 'serving' ? pod.etcd.proc : undefined;
  const leader = proc === undefined ? undefined : reachableLeaderOf(world, proc);
  return proc === undefined || leader === undefined
    ? 0
    : indexAt(leader.dir.log, leader.dir.commit) - indexAt(proc.dir.log, proc.dir.commit);
}

/**
 * Records an action of the agent's loop or preStop hook, checks that the action is allowed, and returns its grounds.
 */
export function recordAction(world: World, agent: Agent): Grounds {
  const isHook = agent.loop?.hook.isRunning() === true;
  const grounds = isHook ? agent.groundsOfHook : agent.grounds;
  world.actions += 1;
  world.checkFact({ kind: 'acted', agent, grounds, isHook });
  // An agent that was paused must not rely on what was true before the pause.
  return world.nowMs - grounds.askedAtMs > VIEW_AGE_MS_MAX
    ? { ...grounds, sinceMs: world.nowMs - VIEW_AGE_MS_MAX }
    : grounds;
}
