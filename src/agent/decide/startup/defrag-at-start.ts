import type { Decision, DecisionOf } from '../../../model/decision.ts';
import type { EtcdStatus } from '../../../model/local-etcd.ts';
import { quorumOf } from '../../../model/member.ts';
import { type History, isBesideLeader, type MemberView } from '../../../model/member-view.ts';
import { clientUrlOf } from '../../../model/naming.ts';

/** Clients write while a member restarts, into what was free before. */
const SHARE_OF_RATIO = 0.9;
/** A member answers nobody while it hashes: from a disk that takes 9 s for each GB, this within 1.2 s, as long as an election. */
const QUICKLY_HASHED_BYTES_MAX = 128 * 1024 ** 2;
/** etcd's own start does nothing for less. */
const GIVEN_BACK_BYTES_MIN = 1024 ** 2;

/**
 * Whether etcd writes its database anew as it starts, where that is wanted: only while a quorum serves without this member,
 * where the volume has room for the copy, and not after a start that failed, which may have been for that.
 */
export function defragAtStart({
  etcd,
  intent,
  volume,
}: MemberView): Pick<DecisionOf<'resume'>, 'defragFromBytes'> {
  const { replicas = 0, defrag } = intent.known ? intent.value : {};
  const space = volume.kind === 'readable' ? volume.space : undefined;
  const hasFailed = etcd.kind === 'at-gate' && etcd.failedStarts > 0;
  if (defrag === undefined || space === undefined || hasFailed || !isSpared(replicas, defrag.readyPods)) {
    return {};
  }
  const copyBytes = space.databaseBytes * (1 - defrag.freeRatio);
  return space.leftBytes > copyBytes
    ? { defragFromBytes: Math.floor(space.databaseBytes * defrag.freeRatio * SHARE_OF_RATIO) }
    : {};
}

/**
 * A member that was away for longer than the leader keeps its log is sent the leader's database, free space included. That is
 * written anew once more, before the Pod is ready. This time etcd takes entries meanwhile, so it is not sent another one.
 */
export function defragBeforeReady(view: MemberView, status: EtcdStatus): Decision | undefined {
  const { history, volume, self } = view;
  const leftBytes = (volume.kind === 'readable' ? volume.space?.leftBytes : undefined) ?? 0;
  const isDue =
    history.startDefrag?.isRepeated === false &&
    status.dbSizeBytes - status.dbSizeInUseBytes >=
      Math.max(GIVEN_BACK_BYTES_MIN, history.startDefrag.fromBytes);
  return isDue && !isBesideLeader(view) && leftBytes > status.dbSizeInUseBytes
    ? {
        kind: 'defragment',
        stage: 'serving',
        reason: 'DefragBeforeReady',
        message:
          'The database has too much free space after a start that was to give it back; defragmenting it before the Pod is ready.',
        clientUrl: clientUrlOf(self.names, self.ordinal),
      }
    : undefined;
}

/** What is remembered of such a start: until etcd runs, and nothing more is to be done for it. */
export function startDefragAfter({ etcd, history }: MemberView, decision: Decision): History['startDefrag'] {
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
 * Whether this start does without the hashes that would hold up the clients it is meant to spare. A database that is
 * defragmented is compacted, too, and etcd compares the hashes that each compaction makes on its way. Where such a start
 * has failed, no hash was the cause, and the next one does without them, too.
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
 * Voters are asked too briefly before a start to say so. Kubernetes knows who serves; where it has not heard yet that this
 * member does not, what it knows may be from before all went down.
 */
function isSpared(replicas: number, readyPods: number): boolean {
  return readyPods >= quorumOf(replicas) && readyPods < replicas;
}
