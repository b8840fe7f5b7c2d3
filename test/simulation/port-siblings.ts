/** The other agents, as one of them asks them. */
import type { AgentAddress, AgentHttp, AgentReport } from '../../src/agent/observe/agent-http.ts';
import { ask } from './agent-ask.ts';
import type { Agent } from './agent-state.ts';
import { resolve } from './dns-model.ts';
import type { Pod } from './kube-state.ts';
import { canDial } from './network.ts';
import { reachAddress, versionOf } from './reach-etcd.ts';
import { podOfAddress, type World } from './world.ts';

/** The adapter's own patience, in ms. */
const STATUS_MS_MAX = 300;
const REACH_MS_MAX = 800;

const SILENT: AgentReport = { kind: 'silent' };
const LATE: AgentReport = { kind: 'silent', late: true };

export function createAgentHttp(world: World, agent: Agent): AgentHttp {
  return {
    status: (address, signal) =>
      ask(world, agent, signal, () => wordOf(world, siblingAt(world, agent, address)), LATE, STATUS_MS_MAX),
    canReach: (address, ordinal, signal) =>
      ask(
        world,
        agent,
        signal,
        () => canReach(world, siblingAt(world, agent, address), ordinal),
        false,
        REACH_MS_MAX,
      ),
  };
}

/** The Pod behind `http://17:2382` or `http://m2:2382`; undefined where nobody answers, and null where it has no address. */
function siblingAt(world: World, { pod }: Agent, { origin }: AgentAddress): Pod | undefined | null {
  const host = origin.slice(origin.lastIndexOf('/') + 1, origin.lastIndexOf(':'));
  const address = host.startsWith('m') ? resolve(world.dns, Number(host.slice(1))) : Number(host);
  if (address === undefined) {
    return null;
  }
  const there = podOfAddress(world, address);
  const isStopped = (there?.agent?.pausedUntilMs ?? 0) > world.nowMs;
  return there === undefined || isStopped || !canDial(world.network, pod.node, there.node)
    ? undefined
    : there;
}

function wordOf(world: World, there: Pod | undefined | null): AgentReport | undefined {
  if (there === undefined) {
    return undefined;
  }
  if (there?.agent === undefined) {
    return SILENT;
  }
  const { view, decision } = there.agent;
  const volume = view?.volume.kind === 'readable' ? view.volume : undefined;
  return {
    kind: 'answers',
    status: {
      // As `StatusBoard` has it before anything was decided.
      decision: { kind: decision?.kind ?? 'wait', stage: decision?.stage ?? 'gated' },
      ordinal: there.ordinal,
      podUid: there.uid,
      volumeId: volume?.marker.kind === 'present' ? volume.marker.marker.volumeId : null,
      hasData: volume !== undefined && volume.wal.kind !== 'none',
      isEmpty: volume?.wal.kind === 'none',
      data: volume?.wal.kind === 'present' ? { clusterId: volume.wal.clusterId } : null,
      etcd: {
        version: versionOf(world),
        clusterId: view?.etcd.kind === 'running' ? view.etcd.status.clusterId : null,
      },
    },
  };
}

/** Whether the peer URL of `ordinal` leads a dial from there to its etcd, and not astray. */
function canReach(world: World, there: Pod | undefined | null, ordinal: number): boolean | undefined {
  const address = resolve(world.dns, ordinal);
  if (there === undefined) {
    return undefined;
  }
  if (there?.etcd.kind !== 'serving' || address === undefined) {
    return false;
  }
  const reached = reachAddress(world, there.node, address);
  const isTaken = world.dns.published.some(
    (_, other) => other !== ordinal && resolve(world.dns, other) === address,
  );
  return typeof reached === 'object' && reached.dir.clusterId === there.etcd.proc.dir.clusterId && !isTaken;
}
