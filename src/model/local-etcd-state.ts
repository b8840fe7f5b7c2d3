import type { EtcdId } from './member.ts';

/** The status that etcd reports on its client or metrics port. */
export type EtcdStatus = {
  readonly clusterId: EtcdId;
  readonly memberId: EtcdId;
  readonly isLearner: boolean;
  /** Null while this member has no leader. */
  readonly leaderId: EtcdId | null;
  readonly version: string;
  readonly raftTerm: bigint;
  /** The last index that this member knows to be committed. */
  readonly raftIndex: bigint;
  readonly raftAppliedIndex: bigint;
  /** The key-value revision. Absent if the status was read from the metrics port. */
  readonly revision?: bigint;
  readonly dbSizeBytes: number;
  readonly dbSizeInUseBytes: number;
  /** Alarms and errors as etcd reports them, such as `NOSPACE`. */
  readonly errors: readonly string[];
  /** Set while a learner waits for the response to its publish request. Its client port stays closed until then. */
  readonly isPublishing?: true;
};

/** The state of the etcd process in this agent's Pod. */
export type LocalEtcd =
  /** etcd has not requested its configuration and does not respond. */
  | { readonly kind: 'absent' }
  /** The named pipe of the gate is unusable, so the state of etcd is unknown. */
  | { readonly kind: 'gate-unusable'; readonly why: string }
  /**
   * etcd has served and its process exists, but it no longer responds. It is stopping or stuck, unless `isDenied` is
   * set: etcd then responds, but requires credentials that the agent does not have. `error` is why the status
   * request failed, unless it timed out.
   */
  | { readonly kind: 'unresponsive'; readonly isDenied?: true; readonly error?: string }
  /** etcd waits at the gate. No etcd runs on this volume until the agent sends the configuration. */
  | {
      readonly kind: 'at-gate';
      readonly sinceMs: number;
      readonly failedStarts: number;
      /** An address of etcd that another process listens on. Checked only after a start has failed. */
      readonly takenPort?: string;
    }
  /**
   * etcd has received its configuration, but does not serve clients yet. `alive` is set when its peer side is up, which
   * does not need a quorum.
   */
  | {
      readonly kind: 'starting';
      readonly sinceMs: number;
      readonly alive: boolean;
      readonly hasLeader: boolean;
      /** The failed starts before this start. Absent if there were none. */
      readonly failedStarts?: number;
      /** Why the status request failed, unless it timed out. Set only if `alive` is set. */
      readonly error?: string;
    }
  | { readonly kind: 'running'; readonly sinceMs: number; readonly status: EtcdStatus };

/**
 * Returns whether an etcd process is known to exist. This is false for an etcd that was started but has not responded
 * yet.
 */
export function isAlive(etcd: LocalEtcd): boolean {
  return etcd.kind === 'running' || etcd.kind === 'unresponsive' || (etcd.kind === 'starting' && etcd.alive);
}

/** Returns a key that stays the same during one wait, start or run of etcd. */
export function phaseOf(etcd: LocalEtcd): string {
  return `${etcd.kind} ${'sinceMs' in etcd ? etcd.sinceMs : ''}`;
}
