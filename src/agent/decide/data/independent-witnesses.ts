/**
 * A member that has received the leader's database agrees with that leader, whether or not the leader is right. The
 * copy counts as a witness only after a later comparison has found all voters equal. Each agent records in its marker
 * when its member was copied, and when its own comparison last succeeded.
 */

import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { AgentStatus } from '../../../model/agent-status.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { type Member, quorumOf } from '../../../model/member.ts';
import { ordinalOfMember } from '../../../model/member-names-and-urls.ts';
import { writeMarker } from '../build-decisions.ts';
import { mayBeMigrating } from '../migration/join-source.ts';
import { markerOf } from '../startup/volume-data-ownership.ts';

type Provenance = Pick<AgentStatus, 'copiedAtIndex' | 'verifiedAtIndex'>;

/** Returns a clause that says why the agreeing `witnesses` cannot outvote a member, or undefined if they can. */
export function doubtAboutWitnesses(
  view: MemberView,
  witnesses: readonly Member[],
  voters: number,
): string | undefined {
  const reports = new Map<number | undefined, Provenance>([[view.self.ordinal, provenanceOf(view)]]);
  for (const { ordinal, agent } of view.siblings) {
    if (agent.kind === 'answers' && agent.hasData) {
      reports.set(ordinal, agent);
    }
  }

  const isVerified = (index: string): boolean =>
    [...reports.values()].some(({ verifiedAtIndex = '0' }) => BigInt(verifiedAtIndex) >= BigInt(index));
  const doubts = witnesses.flatMap((witness) => {
    const report = reports.get(ordinalOfMember(view.self.names, witness));
    if (report === undefined) {
      return `the agent of ${witness.name} has not reported where its data came from`;
    }
    return isVerified(report.copiedAtIndex ?? '0')
      ? []
      : `${witness.name} was copied from another member after the last successful comparison`;
  });

  return witnesses.length - doubts.length >= quorumOf(voters)
    ? undefined
    : doubts.join(', and ') || 'too few voters respond';
}

/** Returns what this agent reports about the origin of its member's data. */
export function provenanceOf(view: MemberView): Provenance {
  const { volume } = view;
  const memberId = volume.kind === 'readable' && volume.wal.kind === 'present' ? volume.wal.memberId : null;
  const { copied, verified } = markerOf(view) ?? {};
  return {
    ...(copied?.memberId === memberId && { copiedAtIndex: copied.index }),
    ...(view.copiedAtIndex !== undefined && { copiedAtIndex: String(view.copiedAtIndex) }),
    ...(verified?.memberId === memberId && { verifiedAtIndex: verified.index }),
  };
}

/** A hash blocks a member for about 2 s at this size. */
const SMALL_DATABASE_BYTES = 256_000_000;

/**
 * Returns the index of this member's copy if its own agent must verify it. The leader's agent compares the voters only
 * after they change. If comparisons are turned off, only a small database is verified.
 */
export function copyToVerify(view: MemberView): bigint | undefined {
  const { etcd, self, history } = view;
  const { copiedAtIndex, verifiedAtIndex = '0' } = provenanceOf(view);
  if (
    etcd.kind !== 'running' ||
    copiedAtIndex === undefined ||
    BigInt(verifiedAtIndex) >= BigInt(copiedAtIndex)
  ) {
    return undefined;
  }

  const isDue =
    self.comparesHashes && history.unhashedStart === null
      ? view.copiedAtIndex !== undefined
      : etcd.status.dbSizeBytes <= SMALL_DATABASE_BYTES;
  return isDue && !mayBeMigrating(view) ? BigInt(copiedAtIndex) : undefined;
}

/** Records a received database or a successful comparison in the marker. */
export function recordProvenance(view: MemberView, { memberId }: EtcdStatus): Decision | undefined {
  const marker = markerOf(view);
  if (marker === undefined) {
    return undefined;
  }

  const { copiedAtIndex } = view;
  if (copiedAtIndex !== undefined && marker.copied?.index !== String(copiedAtIndex)) {
    const message =
      "etcd has received the leader's database. Recording this in the marker file on the volume.";
    return writeMarker(
      { ...marker, copied: { memberId, index: String(copiedAtIndex) } },
      'serving',
      'Serving',
      message,
    );
  }

  const { verdict, raftIndex, membershipKey } = view.history.hashCheck;
  const compared = membershipKey.split(',');
  const isSuccess = verdict === 'equal' && compared.length > 1 && compared.includes(memberId);
  if (isSuccess && raftIndex !== undefined && marker.verified?.index !== String(raftIndex)) {
    const message = 'All voters have the same data. Recording this in the marker file on the volume.';
    return writeMarker(
      { ...marker, verified: { memberId, index: String(raftIndex) } },
      'serving',
      'Serving',
      message,
    );
  }
  return undefined;
}
