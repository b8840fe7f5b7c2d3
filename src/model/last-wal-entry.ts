import type { EtcdId } from './member.ts';

/** The last entry in a member's WAL, whether or not it is committed. */
export type LastEntry = {
  readonly term: bigint;
  readonly index: bigint;
  /** An index that is known to be committed, if the end of the WAL records one. */
  readonly commit?: bigint;
  /** The last membership change, if it is near the end and removes a member. It is the only change after `since`. */
  readonly removal?: { readonly memberId: EtcdId; readonly index: bigint; readonly since: bigint };
};

/** The last entry, or a clause that says why it cannot be read. */
export type LogEnd = LastEntry | { readonly unreadable: string };

/**
 * Returns whether a log that ends with `a` is more up to date than a log that ends with `b`. Raft elects leaders by
 * this rule, so the newer log has every committed write that the other has.
 */
export function isNewer(a: LastEntry, b: LastEntry): boolean {
  return a.term === b.term ? a.index > b.index : a.term > b.term;
}

/** Compares like `isNewer`, but accepts unknown ends. A known end counts as newer than an unknown end. */
export function mayHaveMore(a: LogEnd | undefined, b: LogEnd | undefined): boolean {
  return a !== undefined && 'index' in a && (b === undefined || !('index' in b) || isNewer(a, b));
}

/**
 * The one rule for migration, adoption and recovery: returns why a volume whose log ends with `end` must not be outvoted
 * or quarantined automatically in favor of a log that ends with `kept`. A cluster ID survives empty restarts, restores
 * and forced recoveries, after which terms and indexes start again. A higher term or a higher index therefore counts.
 */
export function riskOfDiscarding(end: LogEnd | undefined, kept: LastEntry): 'unread' | 'ahead' | undefined {
  if (end === undefined || !('index' in end)) {
    return 'unread';
  }
  return end.term > kept.term || end.index > kept.index ? 'ahead' : undefined;
}
