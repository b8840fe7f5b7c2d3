/** Mutants that wrap the agent's adapters. Each function adds one bug. */
import type { ChangeOutcome, MemberApi } from '../../src/adapters/etcd/member-api.ts';
import type { EtcdId } from '../../src/model/member.ts';
import type { AgentPorts } from './agent-process.ts';
import type { Agent } from './agent-state.ts';
import { resolve } from './dns-model.ts';
import type { SimulatedMemberApi } from './port-membership.ts';
import { ordinalOf, peerUrl, type World } from './world.ts';

/** Overwrites the formation record regardless of its resource version. */
export function swapsBlindly(ports: AgentPorts): AgentPorts {
  const { api } = ports;
  return {
    ...ports,
    api: {
      ...api,
      swapRecord: async (record, version, signal) => {
        const now = await api.readRecord(signal);
        const latest = now.known && now.value !== 'absent' ? now.value.resourceVersion : version;
        return api.swapRecord(record, latest, signal);
      },
    },
  };
}

/** Adds voters instead of learners. */
export function addsVoters(ports: AgentPorts): AgentPorts {
  const { members } = ports;
  return withMembers(ports, {
    addLearner: (url, peerUrl) => members.call(url, { kind: 'add-voter', peerUrl }),
  });
}

/** Repeats a membership call that got no response. */
export function repeatsCalls(ports: AgentPorts): AgentPorts {
  const { members } = ports;
  const call: SimulatedMemberApi['call'] = async (url, what) => {
    const outcome: ChangeOutcome = await members.call(url, what);
    return outcome.kind === 'unknown' ? members.call(url, what) : outcome;
  };
  return withMembers(ports, {
    addLearner: (url, peerUrl) => call(url, { kind: 'add-learner', peerUrl }),
    promote: (url, id) => call(url, { kind: 'promote', id }),
    remove: (url, id) => call(url, { kind: 'remove', id }),
  });
}

/** Considers a member reachable if any etcd responds at its name. */
export function acceptsAnyEtcd(ports: AgentPorts, world: World, { pod }: Agent): AgentPorts {
  const { agents, peers } = ports;
  const doesAnyEtcdRespond = async (ordinal: number, signal: AbortSignal): Promise<boolean> =>
    resolve(world.dns, ordinal) !== pod.address &&
    (await peers.contact(peerUrl(ordinal), signal)).kind === 'answers';
  return {
    ...ports,
    agents: {
      ...agents,
      canReach: async (address, ordinal, signal) =>
        (await agents.canReach(address, ordinal, signal)) || doesAnyEtcdRespond(ordinal, signal),
    },
  };
}

/** Falls back to the local member list of any member that responds. */
export function trustsLocalLists(ports: AgentPorts): AgentPorts {
  const { members, peers } = ports;
  return withMembers(ports, {
    listMembers: async (url, linearizable, signal) => {
      const [confirmed, local] = await Promise.all([
        members.listMembers(url, linearizable, signal),
        peers.localMembers(peerUrl(ordinalOf(url) ?? -1), signal),
      ]);
      return confirmed.kind === 'answered' ? confirmed : local;
    },
  });
}

/** Ignores the cluster ID in responses. */
export function trustsAnyCluster(ports: AgentPorts, world: World): AgentPorts {
  const { members, maintenance } = ports;
  const own = (clusterId: EtcdId): EtcdId => {
    const { record } = world.kube.api;
    return record?.phase === 'Formed' ? record.clusterId : clusterId;
  };
  return {
    ...withMembers(ports, {
      listMembers: async (...request) => {
        const answer = await members.listMembers(...request);
        return answer.kind === 'answered'
          ? { ...answer, value: { ...answer.value, clusterId: own(answer.value.clusterId) } }
          : answer;
      },
    }),
    maintenance: {
      ...maintenance,
      status: async (...request) => {
        const answer = await maintenance.status(...request);
        return answer.kind === 'answered'
          ? { ...answer, value: { ...answer.value, clusterId: own(answer.value.clusterId) } }
          : answer;
      },
    },
  };
}

/** Does not wait for the other members to persist a removal. */
export function leavesUnflushed(ports: AgentPorts): AgentPorts {
  const { members } = ports;
  return withMembers(ports, {
    remove: (url, id) => members.call(url, { kind: 'remove', id }),
    flushChanges: async () => true,
  });
}

/** Does not query members beyond the desired size. */
export function queriesOnlyDesired(ports: AgentPorts, world: World, { pod }: Agent): AgentPorts {
  const { members } = ports;
  return withMembers(ports, {
    listMembers: async (url, ...request) => {
      const ordinal = ordinalOf(url) ?? -1;
      return ordinal === pod.ordinal || ordinal < world.kube.api.replicas
        ? members.listMembers(url, ...request)
        : { kind: 'unknown', why: 'not queried' };
    },
  });
}

function withMembers(ports: AgentPorts, members: Partial<MemberApi>): AgentPorts {
  return { ...ports, members: { ...ports.members, ...members } };
}
