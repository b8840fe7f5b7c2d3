/** Mistakes of the shell, each put around the ports that the shipped one uses. */
import type { ChangeOutcome, MemberApi } from '../../src/adapters/etcd/member-api.ts';
import type { EtcdId } from '../../src/model/member.ts';
import type { AgentPorts } from './agent-process.ts';
import type { Agent } from './agent-state.ts';
import { resolve } from './dns-model.ts';
import type { SimulatedMemberApi } from './port-membership.ts';
import { ordinalOf, peerUrl, type World } from './world.ts';

/** "The record is to be this, whatever it was." */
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

/** "A member is a member." */
export function addsVoters(ports: AgentPorts): AgentPorts {
  const { members } = ports;
  return withMembers(ports, {
    addLearner: (url, peerUrl) => members.call(url, { kind: 'add-voter', peerUrl }),
  });
}

/** "No answer? Once more." */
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

/** "An etcd answers under that name, so the member can be dialled." */
export function takesAnyEtcdForIt(ports: AgentPorts, world: World, { pod }: Agent): AgentPorts {
  const { agents, peers } = ports;
  const isAnybodyThere = async (ordinal: number, signal: AbortSignal): Promise<boolean> =>
    resolve(world.dns, ordinal) !== pod.address &&
    (await peers.contact(peerUrl(ordinal), signal)).kind === 'answers';
  return {
    ...ports,
    agents: {
      ...agents,
      canReach: async (address, ordinal, signal) =>
        (await agents.canReach(address, ordinal, signal)) || isAnybodyThere(ordinal, signal),
    },
  };
}

/** "Whoever answers knows who is a member." */
export function believesAnybody(ports: AgentPorts): AgentPorts {
  const { members, peers } = ports;
  return withMembers(ports, {
    listMembers: async (url, linearizable, signal) => {
      const [confirmed, told] = await Promise.all([
        members.listMembers(url, linearizable, signal),
        peers.localMembers(peerUrl(ordinalOf(url) ?? -1), signal),
      ]);
      return confirmed.kind === 'answered' ? confirmed : told;
    },
  });
}

/** "Who answers under a member's name is that member." */
export function believesAnyCluster(ports: AgentPorts, world: World): AgentPorts {
  const { members, maintenance } = ports;
  const own = (clusterId: EtcdId): EtcdId => {
    const { record } = world.kube.api;
    return record?.phase === 'Formed' ? record.clusterId : clusterId;
  };
  return {
    ...withMembers(ports, {
      listMembers: async (...question) => {
        const answer = await members.listMembers(...question);
        return answer.kind === 'answered'
          ? { ...answer, value: { ...answer.value, clusterId: own(answer.value.clusterId) } }
          : answer;
      },
    }),
    maintenance: {
      ...maintenance,
      status: async (...question) => {
        const answer = await maintenance.status(...question);
        return answer.kind === 'answered'
          ? { ...answer, value: { ...answer.value, clusterId: own(answer.value.clusterId) } }
          : answer;
      },
    },
  };
}

/** "Done is done, whether the others have it on disk or not." */
export function leavesUnflushed(ports: AgentPorts): AgentPorts {
  const { members } = ports;
  return withMembers(ports, {
    remove: (url, id) => members.call(url, { kind: 'remove', id }),
    flushChanges: async () => true,
  });
}

/** "Who is not wanted need not be asked." */
export function asksOnlyWanted(ports: AgentPorts, world: World, { pod }: Agent): AgentPorts {
  const { members } = ports;
  return withMembers(ports, {
    listMembers: async (url, ...question) => {
      const ordinal = ordinalOf(url) ?? -1;
      return ordinal === pod.ordinal || ordinal < world.kube.api.replicas
        ? members.listMembers(url, ...question)
        : { kind: 'unknown', why: 'nobody asks it' };
    },
  });
}

function withMembers(ports: AgentPorts, members: Partial<MemberApi>): AgentPorts {
  return { ...ports, members: { ...ports.members, ...members } };
}
