/** The state of a simulated agent process. */
import type { Loop } from '../../src/agent/create-control-loop.ts';
import type { Decision } from '../../src/model/agent-decision.ts';
import type { MemberView } from '../../src/model/agent-observed-state.ts';
import type { RequestBatch } from './agent-requests.ts';
import type { Evidence } from './etcd-log.ts';
import type { Pod } from './kube-state.ts';

/** All of this state is lost when the process dies. */
export type Agent = {
  readonly pod: Pod;
  /** Undefined only during construction. */
  loop: Loop | undefined;
  isAlive: boolean;
  /** The process is stopped (SIGSTOP) until this time, in ms. */
  pausedUntilMs: number;
  /** The events that have reached the process while it was stopped, oldest first. */
  readonly held: AgentStep[];
  /** The requests of the current step. */
  batch: RequestBatch | undefined;
  /** The latest decision with its view and grounds, and the previous decision. */
  view: MemberView | undefined;
  decision: Decision | undefined;
  decisionBefore: Decision | undefined;
  /** Whether the last record that the agent read while etcd waited at the gate with data had a fence. */
  sawFence: boolean;
  grounds: Grounds;
  /** The grounds of the preStop hook's latest verdict. */
  groundsOfHook: Grounds;
  /** The number of decisions and verdicts so far, and that number at the time of the latest membership call. */
  observations: number;
  lastCallObservation: number;
  /** The number of leadership transfers by the preStop hook. */
  leaderTransfers: number;
  /** The stale API responses that a decision may still be based on. */
  readonly staleResponses: StaleResponse[];
  /** Wakes the loop when etcd starts or stops waiting at the gate. */
  wake: () => void;
};

/** The basis of an action. `askedAtMs` is the start of the observation. */
export type Grounds = Evidence & { readonly askedAtMs: number };

/** An event in the process, such as a received response or an expired timer. */
type AgentStep = { readonly name: string; readonly run: () => void };

type StaleResponse = { readonly receivedAtMs: number; readonly trueAtMs: number };
