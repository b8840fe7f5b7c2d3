/** The simulated HTTP client with which one agent queries the other agents. */
import type {
  AgentAddress,
  AgentHttp,
  PeerAgentReport,
} from '../../src/agent/observe/peer-agent-http-client.ts';
import { sendRequest } from './agent-requests.ts';
import type { Agent } from './agent-state.ts';
import { resolve } from './dns-model.ts';
import type { Pod } from './kube-state.ts';
import { canDial } from './network.ts';
import { reachAddress, versionOf } from './reach-etcd.ts';
import { podOfAddress, type World } from './world.ts';

/** The timeouts of the real adapter. */
const STATUS_MS_MAX = 300;
const REACH_MS_MAX = 800;

const SILENT: PeerAgentReport = { kind: 'silent' };
const LATE: PeerAgentReport = { kind: 'silent', late: true };

export function createAgentHttp(world: World, agent: Agent): AgentHttp {
  return {
    status: (address, signal) =>
      sendRequest(
        world,
        agent,
        signal,
        () => reportOf(world, siblingAt(world, agent, address)),
        LATE,
        STATUS_MS_MAX,
      ),
    links: async () => undefined,
    canReach: (address, ordinal, signal) =>
      sendRequest(
        world,
        agent,
        signal,
        () => canReach(world, siblingAt(world, agent, address), ordinal),
        false,
        REACH_MS_MAX,
      ),
  };
}

/**
 * Returns the Pod at `http://17:2382` or `http://m2:2382`: undefined if it does not respond, null if it has no address.
 */
function siblingAt(world: World, { pod }: Agent, { origin }: AgentAddress): Pod | undefined | null {
  const host = origin.slice(origin.lastIndexOf('/') + 1, origin.lastIndexOf(':'));
  const address = host.startsWith('m') ? resolve(world.dns, Number(host.slice(1))) : Number(host);
  if (address === undefined) {
    return null;
  }
  const target = podOfAddress(world, address);
  const isStopped = (target?.agent?.pausedUntilMs ?? 0) > world.nowMs;
  return target === undefined || isStopped || !canDial(world.network, pod.node, target.node)
    ? undefined
    : target;
}

function reportOf(world: World, target: Pod | undefined | null): PeerAgentReport | undefined {
  if (target === undefined) {
    return undefined;
  }
  if (target?.agent === undefined) {
    return SILENT;
  }
  const { view, decision } = target.agent;
  const volume = view?.volume.kind === 'readable' ? view.volume : undefined;
  return {
    kind: 'answers',
    status: {
      // The defaults are those of `StatusPublisher` before the first decision.
      decision: {
        kind: decision?.kind ?? 'wait',
        stage: decision?.stage ?? 'gated',
        reason: decision?.reason,
      },
      ordinal: target.ordinal,
      podUid: target.uid,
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

/** Returns whether a connection from `target` to the peer URL of `ordinal` reaches the right etcd. */
function canReach(world: World, target: Pod | undefined | null, ordinal: number): boolean | undefined {
  const address = resolve(world.dns, ordinal);
  if (target === undefined) {
    return undefined;
  }
  if (target?.etcd.kind !== 'serving' || address === undefined) {
    return false;
  }
  const reached = reachAddress(world, target.node, address);
  const isTaken = world.dns.published.some(
    (_, other) => other !== ordinal && resolve(world.dns, other) === address,
  );
  return typeof reached === 'object' && reached.dir.clusterId === target.etcd.proc.dir.clusterId && !isTaken;
}
