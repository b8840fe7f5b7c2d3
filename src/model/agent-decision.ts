import type { Reason } from './agent-decision-reasons.ts';
import type { FormationRecord } from './cluster-formation-record.ts';
import type { EtcdId } from './member.ts';
import type { RestoredDataLocation } from './restored-data-location.ts';
import type { Marker } from './volume-identity-marker.ts';

/**
 * The stages of a member's life cycle. Timeouts count from the time a stage was entered, and restart if the stage is
 * entered again.
 */
export const STAGES = [
  'gated',
  'forming',
  'joining',
  'registered',
  'starting',
  'catching-up',
  'promoting',
  'serving',
  'out',
] as const;

export type Stage = (typeof STAGES)[number];

type DecisionBase = {
  readonly reason: Reason;
  /** A message for users that says what the agent observed and what it does about it. */
  readonly message: string;
  readonly stage: Stage;
};

type MaybeUnannounced = {
  /**
   * Other agents must yield to this action, and may not have read it in this agent's status yet. Like a destructive
   * action, it is decided a second time before it runs.
   */
  readonly unannounced?: true;
};

/** The agent's next step: exactly one action, or no action, with a reason. */
export type Decision = DecisionBase &
  (
    | { readonly kind: 'wait' }
    | { readonly kind: 'stay-out' }
    | { readonly kind: 'settled' }
    // Actions on the volume
    | { readonly kind: 'write-marker'; readonly marker: Omit<Marker, 'volumeId'> }
    /**
     * Quarantines the data. `place` is its directory if that is not `data/`; see `Wal`. `generation` is the restored
     * generation that replaces the data, and is needed for a rollback.
     */
    | { readonly kind: 'set-data-aside'; readonly place?: string; readonly generation?: number }
    | { readonly kind: 'take-in-data'; readonly memberId: EtcdId; readonly place: string }
    /** Moves the data that a restore quarantined at `place` back into use. */
    | { readonly kind: 'take-back-data'; readonly memberId: EtcdId; readonly place: string }
    | { readonly kind: 'prune-quarantine'; readonly keep: number }
    /** Replaces the database with a snapshot that etcd had received. See `Volume.pendingSnapshot`. */
    | { readonly kind: 'install-snapshot'; readonly file: string }
    | { readonly kind: 'delete-temporary-files' }
    /** Marks the removal of the only other voter as committed in the WAL. */
    | { readonly kind: 'commit-removal'; readonly memberId: EtcdId }
    /** Downloads the restored data to the empty volume of the seed. */
    | { readonly kind: 'take-restored-data'; readonly source: RestoredDataLocation }
    /** Stops etcd without deleting the Pod, so that it waits at the gate again. */
    | { readonly kind: 'stop-etcd' }
    // Changes of the formation record, by compare-and-swap
    | { readonly kind: 'claim-seed'; readonly record: FormationRecord; readonly resourceVersion: string }
    | { readonly kind: 'block-formation'; readonly record: FormationRecord; readonly resourceVersion: string }
    | { readonly kind: 'seal'; readonly record: FormationRecord; readonly resourceVersion: string }
    /** Runs etcd once on an empty directory, to show whether a failed start depends on the data. */
    | { readonly kind: 'test-start' }
    // Responses at the gate: the only three ways in which a member starts
    | {
        readonly kind: 'resume';
        readonly memberId: EtcdId;
        readonly maxLearners: number;
        /** Set only while there is a quorum. Members that start together would wait 7 s for each other. */
        readonly initialCorruptCheck: boolean;
        /** Overrides the configured value for this start, so that etcd writes a snapshot immediately. */
        readonly snapshotCount?: number;
        /** etcd defragments at startup if that reclaims at least this many bytes. */
        readonly defragFromBytes?: number;
      }
    | { readonly kind: 'seed'; readonly token: string; readonly maxLearners: number }
    | ({
        readonly kind: 'start-joined';
        readonly memberId: EtcdId;
        readonly token: string;
        readonly maxLearners: number;
        /** The name and peer URL of every listed member. */
        readonly initialCluster: readonly { readonly name: string; readonly peerUrl: string }[];
      } & MaybeUnannounced)
    // Membership changes, through the leader
    | ({
        readonly kind: 'join-as-learner';
        readonly peerUrl: string;
        /** The client URL of the voter that receives the request. See `chooseVoterForChange`. */
        readonly voterUrl: string;
      } & MaybeUnannounced)
    | { readonly kind: 'remove-lost-identity'; readonly memberId: EtcdId; readonly leaderUrl: string }
    | { readonly kind: 'promote-self'; readonly memberId: EtcdId; readonly leaderUrl: string }
    | { readonly kind: 'remove-orphan'; readonly memberId: EtcdId; readonly voterUrl: string }
    | {
        readonly kind: 'correct-peer-url';
        readonly memberId: EtcdId;
        readonly peerUrl: string;
        readonly leaderUrl: string;
      }
    // Housekeeping by the leader's agent
    | {
        readonly kind: 'compare-hashes';
        /** Identifies the voters that are compared. See `membershipKeyOf`. */
        readonly membershipKey: string;
        readonly clientUrls: readonly string[];
        readonly raftIndex: bigint;
      }
    | {
        readonly kind: 'defragment';
        readonly clientUrl: string;
        /** The revision of the last compaction, if the member is known to have finished that compaction. */
        readonly compactRevision?: number | undefined;
      }
    | {
        readonly kind: 'hand-over';
        readonly target: EtcdId;
        readonly leaderUrl: string;
        /** Set if the leader is the local etcd, and its client port may be blocked. */
        readonly slowLeader?: { readonly clusterId: EtcdId; readonly memberId: EtcdId };
      }
    | { readonly kind: 'raise-space-alarm'; readonly memberId: EtcdId }
    /** Proposes no-op raft entries, which bring the next raft snapshot forward. */
    | { readonly kind: 'trigger-snapshot'; readonly entries: number }
    | { readonly kind: 'disarm-space-alarm' | 'disarm-corrupt-alarm' }
  );

export type DecisionKind = Decision['kind'];

/** A decision of one kind, with its own fields. */
export type DecisionOf<K extends DecisionKind> = Extract<Decision, { readonly kind: K }>;

/**
 * Decisions that destroy data or take ownership of something. The agent executes them only if it reaches the same
 * decision again on fresh facts, directly before it acts.
 */
export const CONFIRMED_KINDS: ReadonlySet<DecisionKind> = new Set<DecisionKind>([
  'set-data-aside',
  'take-in-data',
  'take-back-data',
  'install-snapshot',
  'commit-removal',
  'claim-seed',
  'block-formation',
  'remove-lost-identity',
  'remove-orphan',
  'promote-self',
  'correct-peer-url',
  'prune-quarantine',
]);

/** Returns whether two decisions would do the same thing to the same object. */
export function isSameDecision(a: Decision, b: Decision): boolean {
  return a.kind === b.kind && a.reason === b.reason && targetOf(a) === targetOf(b);
}

function targetOf(decision: Decision): string {
  const memberId = 'memberId' in decision ? decision.memberId : '';
  const place = 'place' in decision ? decision.place : '';
  return `${memberId} ${place}`;
}
