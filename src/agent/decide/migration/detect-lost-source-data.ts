/**
 * A source that returns empty or from an earlier copy keeps its cluster ID. This member may then hold the only copy of
 * later writes, so its data is neither quarantined nor handed to that cluster.
 */

import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import { type LastEntry, riskOfDiscarding } from '../../../model/last-wal-entry.ts';
import { isAlive } from '../../../model/local-etcd-state.ts';
import type { EtcdId } from '../../../model/member.ts';
import { isSourceMember } from '../../../model/migration/source-members.ts';
import { wait } from '../build-decisions.ts';
import { findQuorum } from '../membership/find-quorum-and-leader.ts';
import { waitForRecovery } from '../restore/keep-etcd-stopped-for-recovery.ts';
import { recordOf } from '../startup/volume-data-ownership.ts';
import { migrationOf } from './join-source.ts';
import { decideAbort } from './leave-source.ts';

/** Returns the decision while the source lacks, or may lack, this member's history. */
export function guardAgainstLostData(view: MemberView): Decision | undefined {
  const migration = migrationOf(view);
  if (migration?.lost === undefined) {
    return migration && compareWithSource(view);
  }
  if (view.self.canStopEtcd && isAlive(view.etcd)) {
    const message =
      'The source of the migration has lost data. Stopping etcd, so that the source cannot overwrite this copy.';
    return { kind: 'stop-etcd', stage: 'gated', reason: 'SourceDataLost', message };
  }
  // An empty volume may still have to restore its data from a recovery that was rolled back.
  return ownIdsOf(view) === undefined
    ? undefined
    : (waitForRecovery(view) ??
        decideAbort(view, 'gated') ??
        wait(
          'gated',
          'SourceDataLost',
          "The source of the migration has lost data. This member's data is not changed.",
        ));
}

function compareWithSource(view: MemberView): Decision | undefined {
  const { voters, wasRemoved, sourceEnd } = view;
  const lost = (evidence: string): Decision =>
    wait('gated', 'SourceDataLost', `The source has returned empty or from an earlier state: ${evidence}.`);
  if (voters.kind === 'silent' && voters.isSourceBehind) {
    return lost(voters.why);
  }
  const own = ownIdsOf(view);
  if (own === undefined || voters.kind !== 'linearizable') {
    return undefined;
  }
  if (sourceEnd !== undefined && isAheadOf(view, sourceEnd)) {
    return lost(`its raft log ends before the log of member ${own.memberId}`);
  }
  if (isUnlisted(view) && wasRemoved === false) {
    return lost(`it has no record that member ${own.memberId} was ever added or removed`);
  }
  const isOpen =
    (isUnlisted(view) && wasRemoved === undefined) || (seemsAhead(view) && sourceEnd === undefined);
  return isOpen
    ? wait(
        'gated',
        'SourceUnverified',
        `Waiting for the leader to confirm that the source has the history of member ${own.memberId}. The data is not changed until then.`,
      )
    : undefined;
}

/** Returns the IDs of the data on the volume, if the data belongs to the source's cluster. */
export function ownIdsOf(
  view: MemberView,
): { readonly clusterId: EtcdId; readonly memberId: EtcdId } | undefined {
  const { volume, etcd } = view;
  const record = recordOf(view);
  const wal = volume.kind === 'readable' && volume.wal.kind === 'present' ? volume.wal : undefined;
  const ids = etcd.kind === 'running' ? etcd.status : wal;
  return record?.phase === 'Formed' && record.clusterId === ids?.clusterId ? ids : undefined;
}

export function isUnlisted(view: MemberView): boolean {
  const { voters } = view;
  const own = ownIdsOf(view);
  return (
    own !== undefined &&
    voters.kind === 'linearizable' &&
    !voters.members.some(({ id }) => id === own.memberId)
  );
}

/** Returns whether this member is ahead of a leader of the source. The position may come from a lagging follower. */
export function seemsAhead(view: MemberView): boolean {
  const finding = findQuorum(view.voters);
  if (!finding.found || ownIdsOf(view) === undefined) {
    return false;
  }
  const { leader, members } = finding.quorum;
  return (
    members.some((member) => member.id === leader.id && isSourceMember(view.self.names, member)) &&
    isAheadOf(view, { term: leader.raftTerm, index: leader.raftIndex })
  );
}

/** The end of a WAL from an earlier term may never have been committed, so only its committed part counts. */
function isAheadOf({ etcd, logEnd }: MemberView, source: LastEntry): boolean {
  const end = logEnd !== undefined && 'term' in logEnd ? logEnd : undefined;
  const committed = {
    term: 0n,
    index: etcd.kind === 'running' ? etcd.status.raftIndex : (end?.commit ?? 0n),
  };
  const isCurrent = etcd.kind === 'at-gate' && end !== undefined && end.term >= source.term;
  return riskOfDiscarding(isCurrent ? end : committed, source) === 'ahead';
}
