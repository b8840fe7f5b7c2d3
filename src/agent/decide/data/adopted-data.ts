/** Keeps etcd stopped on adopted data that could outvote the data that the adoption chose. */

import { adoptionInEffect } from '../../../model/adoption-record.ts';
import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { EtcdId } from '../../../model/member.ts';
import { wait } from '../build-decisions.ts';
import { findQuorum } from '../membership/find-quorum-and-leader.ts';
import { versionedRecordOf } from '../startup/volume-data-ownership.ts';
import { isStillListedLocally } from './removed-member-data.ts';

/** Returns the Pod from whose data the adopted cluster is rebuilt, or undefined if no rebuild is due. */
export function rebuildSourceOf(view: Pick<MemberView, 'record'>): string | undefined {
  return adoptionInEffect(versionedRecordOf(view))?.rebuildFrom;
}

export function isFormerMember(view: Pick<MemberView, 'record'>, memberId: EtcdId): boolean {
  return adoptionInEffect(versionedRecordOf(view))?.formerMembers.includes(memberId) === true;
}

export function waitForRebuild(view: MemberView): Decision | undefined {
  const source = rebuildSourceOf(view);
  return source === undefined
    ? undefined
    : wait(
        'gated',
        'RebuildAwaited',
        `etcd is not started on the adopted data, because the cluster is rebuilt from the data of ${source}.`,
      );
}

/** Returns a wait for the data of a former member. If there is a quorum, its member list decides instead. */
export function waitAsFormerMember(view: MemberView, memberId: EtcdId): Decision | undefined {
  const finding = findQuorum(view.voters);
  return !isFormerMember(view, memberId) || finding.found || isStillListedLocally(view, memberId)
    ? undefined
    : wait(
        'gated',
        finding.wait.reason,
        `The newest adopted volume no longer lists member ${memberId}, so etcd is not started on this data. Rejoining as a new member requires a quorum. ${finding.wait.message}`,
      );
}
