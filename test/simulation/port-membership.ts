/** The simulated adapter for one agent's etcd membership calls. */
import type { ChangeOutcome, MemberApi } from '../../src/adapters/etcd/member-api.ts';
import { recordAction } from './agent-decisions.ts';
import { sendRequest } from './agent-requests.ts';
import type { Agent } from './agent-state.ts';
import { agentStep } from './agent-time.ts';
import { schedule, writeTrace } from './base-world.ts';
import { changeMembership, isServing, type MembershipCall, writeEmptyEntry } from './etcd-calls.ts';
import { createListApi } from './port-etcd.ts';
import { reachEtcd } from './reach-etcd.ts';
import type { World } from './world.ts';

/** The real adapter's deadline for a membership call. raft drops some calls silently. */
const DEADLINE_MS = 1_000;
const TRAVEL_MS_MAX = 6;
/** The deadline for writing an empty entry. */
const FLUSH_MS_MAX = 500;

/** `call` makes an arbitrary membership call, for mutants that make calls that the real agent never makes. */
export type SimulatedMemberApi = MemberApi & {
  readonly call: (clientUrl: string, call: MembershipCall) => Promise<ChangeOutcome>;
};

export function createMemberApi(world: World, agent: Agent): SimulatedMemberApi {
  const call = (url: string, what: MembershipCall): Promise<ChangeOutcome> =>
    callEtcd(world, agent, url, what);
  const flushChanges = async (url: string, signal: AbortSignal): Promise<boolean> => {
    const write = (): boolean => {
      const proc = reachEtcd(world, agent, url);
      return typeof proc === 'object' && writeEmptyEntry(world, proc);
    };
    return sendRequest(world, agent, signal, write, false, FLUSH_MS_MAX);
  };
  return {
    ...createListApi(world, agent),
    call,
    addLearner: (url, peerUrl) => call(url, { kind: 'add-learner', peerUrl }),
    promote: (url, id) => call(url, { kind: 'promote', id }),
    remove: async (url, id, signal) => {
      const outcome = await call(url, { kind: 'remove', id });
      if (outcome.kind === 'done') {
        await flushChanges(url, signal);
      }
      return outcome;
    },
    flushChanges,
    updatePeerUrl: (url, id, peerUrl) => call(url, { kind: 'update-url', id, peerUrl }),
    moveLeader: (url, target) => call(url, { kind: 'move-leader', target }),
  };
}

/**
 * Makes a call, which takes effect even if its sender dies. The outcome is `unknown` if no response arrives in time.
 */
function callEtcd(world: World, agent: Agent, url: string, call: MembershipCall): Promise<ChangeOutcome> {
  const evidence = recordAction(world, agent);
  world.checkFact({ kind: 'called', agent, call, evidence });
  writeTrace(world, () => `m${agent.pod.ordinal} calls ${describeCall(call)} at ${url}`);
  return new Promise((resolve) => {
    const respond = (outcome: ChangeOutcome, delayMs: number): void => {
      agentStep(world, agent, delayMs, 'answered', () => {
        writeTrace(world, () => `m${agent.pod.ordinal} receives ${describeOutcome(outcome)}`);
        deadline.isCancelled = true;
        resolve(outcome);
      });
    };
    const deadline = agentStep(world, agent, DEADLINE_MS, 'answered', () =>
      resolve({ kind: 'unknown', why: 'no response in time' }),
    );
    schedule(world, world.random.between(1, TRAVEL_MS_MAX), 'call arrives', () => {
      const proc = reachEtcd(world, agent, url);
      if (typeof proc !== 'object' || !isServing(proc)) {
        if (proc === 'refuses') {
          respond({ kind: 'refused', refusal: 'not-reached', text: 'No connection established' }, 1);
        } else if (proc === 'unresolved') {
          respond({ kind: 'unknown', why: 'the name does not resolve' }, 1);
        }
        return;
      }
      changeMembership(world, proc, call, evidence, (outcome) => {
        if (!world.random.chance(world.kube.lostAnswers)) {
          respond(outcome, world.random.between(1, TRAVEL_MS_MAX));
        }
      });
    });
  });
}

function describeCall(call: MembershipCall): string {
  switch (call.kind) {
    case 'add-learner':
    case 'add-voter':
      return `${call.kind} ${call.peerUrl}`;
    case 'move-leader':
      return `move-leader to ${call.target}`;
    case 'update-url':
      return `update-url ${call.id} to ${call.peerUrl}`;
    default:
      return `${call.kind} ${call.id}`;
  }
}

function describeOutcome(outcome: ChangeOutcome): string {
  switch (outcome.kind) {
    case 'done':
      return 'done';
    case 'refused':
      return `refused: ${outcome.refusal}`;
    case 'unknown':
      return `unknown: ${outcome.why}`;
  }
}
