/** Keeps the member states up to date from supervisor events and one long poll per agent. */

import type { AgentStatus } from '../../model/agent-status.ts';
import { pause, unlessAborted } from '../../runtime/abort-signals.ts';
import type { LocalClusterEvent } from '../local/cluster-event.ts';
import type { LocalCluster } from '../local/local-cluster.ts';
import {
  applyAgentStatus,
  applyMemberEvent,
  type DemoMemberState,
  type MemberStates,
} from './member-states.ts';

/** Changes end a long poll immediately. This limits the age of values that do not, such as the raft index. */
const POLL_SECONDS = 1;

/** An agent needs a few tenths of a second after it starts before it can respond. */
const RETRY_PAUSE_MS = 100;

export class MemberStateTracker {
  #states: MemberStates = new Map();
  #cluster: Pick<LocalCluster, 'agentStatus'> | undefined;
  readonly #polls = new Map<string, AbortController>();
  #nextChange = Promise.withResolvers<void>();

  get states(): MemberStates {
    return this.#states;
  }

  /** Records an event. It must be called for every event of the cluster, starting with the first. */
  recordEvent(event: LocalClusterEvent): void {
    this.#publish(applyMemberEvent(this.#states, event));
    this.#syncPolls();
  }

  /** Records the status of a Pod's agent. Null means that the agent did not respond. */
  recordStatus(pod: { readonly ordinal: number; readonly podUid: string }, status: AgentStatus | null): void {
    this.#publish(applyAgentStatus(this.#states, pod, status, Date.now()));
  }

  /** Starts polling the agents of `cluster`. */
  start(cluster: Pick<LocalCluster, 'agentStatus'>): void {
    this.#cluster = cluster;
    this.#syncPolls();
  }

  stop(): void {
    this.#cluster = undefined;
    for (const poll of this.#polls.values()) {
      poll.abort();
    }
    this.#polls.clear();
  }

  /** Resolves at the next change, or when `signal` is aborted. */
  changed(signal: AbortSignal): Promise<void> {
    return unlessAborted(this.#nextChange.promise, signal).catch(() => undefined);
  }

  #publish(states: MemberStates): void {
    if (states !== this.#states) {
      this.#states = states;
      this.#nextChange.resolve();
      this.#nextChange = Promise.withResolvers();
    }
  }

  /** Starts a poll for each new Pod, and stops the polls of Pods that are gone. */
  #syncPolls(): void {
    const cluster = this.#cluster;
    if (cluster === undefined) {
      return;
    }
    const pods = new Map([...this.#states.values()].map((member) => [member.podUid, member]));
    for (const [podUid, poll] of this.#polls) {
      if (!pods.has(podUid)) {
        poll.abort();
        this.#polls.delete(podUid);
      }
    }
    for (const [podUid, member] of pods) {
      if (!this.#polls.has(podUid)) {
        const poll = new AbortController();
        this.#polls.set(podUid, poll);
        void this.#poll(cluster, member, poll.signal);
      }
    }
  }

  async #poll(
    cluster: Pick<LocalCluster, 'agentStatus'>,
    pod: DemoMemberState,
    signal: AbortSignal,
  ): Promise<void> {
    let since: string | undefined;
    while (!signal.aborted) {
      const result = await cluster.agentStatus(
        pod.ordinal,
        signal,
        since === undefined ? undefined : { since, waitSeconds: POLL_SECONDS },
      );
      if (signal.aborted) {
        return;
      }
      // Pods with the same ordinal share an address, so the response can still be from the previous Pod.
      const status = result.kind === 'answers' && result.status.podUid === pod.podUid ? result.status : null;
      since = status?.etag;
      this.recordStatus(pod, status);
      if (status === null) {
        await pause(RETRY_PAUSE_MS, signal);
      }
    }
  }
}
