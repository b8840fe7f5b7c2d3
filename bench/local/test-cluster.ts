import type { ClusterNames } from '../../src/model/member-names-and-urls.ts';
import type { EtcdAccess } from './etcd-access.ts';
import type { JoinTimeline } from './join-timeline.ts';
import type { Traffic } from './traffic.ts';

/** The duration of a step and, for quorate, the timelines of the new agents. */
export type StepTime = { readonly ms: number; readonly joins: readonly JoinTimeline[] };

/**
 * A cluster under measurement, either quorate or bare etcd. Each step resolves with its duration when a linearizable
 * member list contains exactly the desired members, all of them voters.
 */
export type TestCluster = {
  readonly names: ClusterNames;
  readonly access: EtcdAccess;
  readonly traffic: Traffic;
  /** Returns the desired number of members. */
  readonly size: () => number;
  readonly scale: (size: number, signal: AbortSignal) => Promise<StepTime>;
  /** Kills a member, deletes its data, and waits until the member is replaced. */
  readonly loseDisk: (ordinal: number, signal: AbortSignal) => Promise<StepTime>;
  /** Restarts the members one at a time, the leader last. */
  readonly roll: (signal: AbortSignal) => Promise<StepTime>;
  /** Waits until all effects of the last step have finished. */
  readonly untilQuiet: (signal: AbortSignal) => Promise<void>;
  /** Stops all processes and deletes their data. Calling this function twice is safe. */
  readonly close: () => Promise<void>;
};
