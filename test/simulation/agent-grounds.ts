/** What the world knows of an agent's decisions, and so of the grounds on which it acts. */
import type { Rules } from '../../src/agent/decide/rules.ts';
import type { Agent, Grounds } from './agent-state.ts';
import { note } from './base-world.ts';
import { leaderHeardBy } from './etcd-election.ts';
import { indexAt } from './etcd-state.ts';
import { VIEW_AGE_MS_MAX } from './judge-agent.ts';
import type { World } from './world.ts';

/** The world's rules, as the agent follows them: every decision is noted and judged. */
export function notedRules(world: World, agent: Agent): Rules {
  const { code } = world;
  return {
    ...code,
    decide: (view) => {
      const decision = code.decide(view);
      agent.view = view;
      agent.decisionBefore = agent.decision;
      agent.decision = decision;
      agent.looks += 1;
      agent.grounds = groundsOf(world, agent, view.askedAtMs, decision.reason);
      world.judge({ kind: 'decided', agent, view, decision });
      return decision;
    },
    decideLeave: (view) => {
      const verdict = code.decideLeave(view);
      agent.looks += 1;
      agent.groundsOfHook = groundsOf(world, agent, world.nowMs, `preStop ${verdict.reason}`);
      note(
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
    look: agent.looks,
    reason,
    lag: lagOf(world, agent),
  };
}

/** An old answer of the API dates the look: what was true then is what the agent acts on. */
function trueSinceMs({ oldAnswers }: Agent, askedAtMs: number): number {
  let sinceMs = Number.POSITIVE_INFINITY;
  for (const { heardAtMs, trueAtMs } of oldAnswers) {
    sinceMs = heardAtMs >= askedAtMs ? Math.min(sinceMs, trueAtMs) : sinceMs;
  }
  return sinceMs;
}

/** How far the etcd beside it truly is behind its leader, in raft entries. */
function lagOf(world: World, { pod }: Agent): number {
  const proc = pod.etcd.kind === 'serving' ? pod.etcd.proc : undefined;
  const leader = proc === undefined ? undefined : leaderHeardBy(world, proc);
  return proc === undefined || leader === undefined
    ? 0
    : indexAt(leader.dir.log, leader.dir.commit) - indexAt(proc.dir.log, proc.dir.commit);
}

/** The agent changes something, in its loop or its hook: judges that it may, and gives its grounds. */
export function actOf(world: World, agent: Agent): Grounds {
  const isHook = agent.loop?.hook.isRunning() === true;
  const grounds = isHook ? agent.groundsOfHook : agent.grounds;
  world.actions += 1;
  world.judge({ kind: 'acted', agent, grounds, isHook });
  // Who stood still is not excused by what was true before.
  return world.nowMs - grounds.askedAtMs > VIEW_AGE_MS_MAX
    ? { ...grounds, sinceMs: world.nowMs - VIEW_AGE_MS_MAX }
    : grounds;
}
