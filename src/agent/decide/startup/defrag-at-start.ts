import type { Decision, DecisionOf } from '../../../model/agent-decision.ts';
import {
  type DecisionHistory,
  isLocalEtcdLeader,
  type MemberView,
} from '../../../model/agent-observed-state.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { quorumOf } from '../../../model/member.ts';
import { clientUrlOf } from '../../../model/member-names-and-urls.ts';

/** Lowers the threshold, because clients fill some of the free pages while a member restarts. */
const SHARE_OF_RATIO = 0.9;
/** A member does not respond while it hashes. At 9 s per GB, this size takes 1.2 s, about as long as an election. */
const QUICKLY_HASHED_BYTES_MAX = 128 * 1024 ** 2;
/** etcd does not defragment at startup for a smaller gain. */
const RECLAIMED_BYTES_MIN = 1024 ** 2;

/**
 * Returns the option that makes etcd defragment at startup, if that is requested. The other members must have a quorum,
 * the volume must have space for the copy, and the previous start must not have failed, because defragmentation may
 * have been the cause.
 */
export function defragAtStart({
  etcd,
  intent,
  volume,
}: MemberView): Pick<DecisionOf<'resume'>, 'defragFromBytes'> {
  const { replicas = 0, defrag } = intent.known ? intent.value : {};
  const space = volume.kind === 'readable' ? volume.space : undefined;
  const hasFailed = etcd.kind === 'at-gate' && etcd.failedStarts > 0;
  if (
    defrag === undefined ||
    space === undefined ||
    hasFailed ||
    !hasQuorumWithoutSelf(replicas, defrag.readyPods)
  ) {
    return {};
  }
  const copyBytes = space.databaseBytes * (1 - defrag.freeRatio);
  return space.leftBytes > copyBytes
    ? { defragFromBytes: Math.floor(space.databaseBytes * defrag.freeRatio * SHARE_OF_RATIO) }
    : {};
}

/**
 * Defragments again before the Pod becomes ready, if needed. A member that was down for longer than the leader retains
 * its log receives the leader's database, including the free pages. This time etcd accepts entries during the
 * defragmentation, so it does not receive another snapshot.
 */
export function defragBeforeReady(view: MemberView, status: EtcdStatus): Decision | undefined {
  const { history, volume, self } = view;
  const leftBytes = (volume.kind === 'readable' ? volume.space?.leftBytes : undefined) ?? 0;
  const isDue =
    history.startDefrag?.isRepeated === false &&
    status.dbSizeBytes - status.dbSizeInUseBytes >=
      Math.max(RECLAIMED_BYTES_MIN, history.startDefrag.fromBytes);
  return isDue && !isLocalEtcdLeader(view) && leftBytes > status.dbSizeInUseBytes
    ? {
        kind: 'defragment',
        stage: 'serving',
        reason: 'DefragBeforeReady',
        message:
          'etcd was restarted to defragment its database, but the database file still has too much unused space. Defragmenting it again before the Pod becomes ready.',
        clientUrl: clientUrlOf(self.names, self.ordinal),
      }
    : undefined;
}

/**
 * Returns the value of `DecisionHistory.startDefrag` after `decision`. The value is kept until etcd runs and needs no further
 * defragmentation.
 */
export function startDefragAfter(
  { etcd, history }: MemberView,
  decision: Decision,
): DecisionHistory['startDefrag'] {
  if (etcd.kind === 'at-gate') {
    const fromBytes = decision.kind === 'resume' ? decision.defragFromBytes : undefined;
    return fromBytes === undefined ? null : { fromBytes, isRepeated: false };
  }
  if (etcd.kind !== 'running' || history.startDefrag === null) {
    return history.startDefrag;
  }
  return decision.reason === 'DefragBeforeReady' ? { ...history.startDefrag, isRepeated: true } : null;
}

/**
 * Returns whether this start skips the hash checks, which would block the clients that the restart is meant to protect.
 * A database that is defragmented is also compacted, and etcd compares the hashes that each compaction computes. If
 * such a start fails, hashing was not the cause, so the next start also skips the checks.
 */
export function startsWithoutHashes(view: MemberView): boolean {
  const { volume, etcd, history } = view;
  const databaseBytes = (volume.kind === 'readable' ? volume.space?.databaseBytes : undefined) ?? 0;
  const isRetry = etcd.kind === 'at-gate' && etcd.failedStarts > 0 && history.unhashedStart !== null;
  return (
    (isRetry || defragAtStart(view).defragFromBytes !== undefined) && databaseBytes > QUICKLY_HASHED_BYTES_MAX
  );
}

/**
 * Returns whether the other members have a quorum without this one. The brief query of the voters before a start cannot
 * show that, so this uses the number of ready Pods. If this Pod still counts as ready, that number may date from before
 * a full outage.
 */
function hasQuorumWithoutSelf(replicas: number, readyPods: number): boolean {
  return readyPods >= quorumOf(replicas) && readyPods < replicas;
}
