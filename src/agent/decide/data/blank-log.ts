/**
 * A log in which nothing was ever committed. etcd makes its log before it writes the first entry, which names the
 * members; killed in between, some 25 ms after the start of a seed, it comes up without any and never elects itself
 * (etcd-io/etcd#12578, measured on 3.5 to 3.7). A learner's log begins like that, too, and is filled by the leader.
 */
import type { Decision } from '../../../model/decision.ts';
import type { MemberView } from '../../../model/member-view.ts';
import type { Wal } from '../../../model/volume.ts';
import { wait } from '../because.ts';
import { isSeedOf, markerOf, recordOf, sawItFormed } from '../startup/ownership.ts';

/** What becomes of own data whose log is blank; undefined where it may be started. */
export function decideBlankLog(
  view: MemberView,
  wal: Extract<Wal, { kind: 'present' }>,
): Decision | undefined {
  if (wal.isBlank !== true) {
    return undefined;
  }
  return isSeedInterrupted(view)
    ? {
        kind: 'set-data-aside',
        stage: 'forming',
        reason: 'SeedInterrupted',
        message: `etcd was killed before it wrote the first entry of cluster ${wal.clusterId}, which nobody ever used; setting that log aside, then seeding anew.`,
      }
    : decideLostLog(view, wal);
}

/** Only while the cluster is forming is such a log as good as none: nothing was promised to anybody yet. */
function isSeedInterrupted(view: MemberView): boolean {
  const record = recordOf(view);
  const marker = markerOf(view);
  return (
    record?.phase === 'Forming' &&
    marker !== undefined &&
    isSeedOf(marker, record) &&
    !sawItFormed(marker, record)
  );
}

/** A voter once had a log, or it would be none: without it, it has forgotten how it voted (F11). */
function decideLostLog(
  { voters }: MemberView,
  { memberId }: Extract<Wal, { kind: 'present' }>,
): Decision | undefined {
  if (voters.kind !== 'linearizable') {
    return wait(
      'gated',
      'DataUnreadable',
      `The log of member ${memberId} is blank, and no quorum says whether it ever held anything; not starting it, touching nothing. Bring the other members back, or restore the volume or a snapshot.`,
    );
  }
  const listed = voters.members.find((member) => member.id === memberId);
  return listed === undefined || listed.isLearner
    ? undefined
    : {
        kind: 'set-data-aside',
        stage: 'gated',
        reason: 'DataUnreadable',
        message: `The log of member ${memberId} is blank although it is a voter; a quorum holds every committed entry, so it is set aside and the member joins anew.`,
      };
}
