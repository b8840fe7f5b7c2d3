import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { LastEntry } from '../../../../src/model/last-wal-entry.ts';
import {
  aMember,
  aQuorum,
  CLUSTER,
  dataVolume,
  FOREIGN_CLUSTER,
  memberId,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aRestart } from '../startup/gate-cases.ts';

const APPLIED = { clusterId: CLUSTER, notedAt: '', indexes: { [memberId(1)]: '812' } };

/** Returns ordinal 1, which had applied entry 812, with a WAL that ends at entry 811. */
function anOldCopy(fields: Partial<MemberView> = {}): MemberView {
  return aRestart({ applied: APPLIED, logEnd: { term: 2n, index: 811n }, ...fields });
}

/** Returns ordinal 1 without a quorum. Its WAL ends at entry 20, and its database lists `members`. */
function alone(members: readonly number[], databaseIndex: bigint, end: Partial<LastEntry> = {}): MemberView {
  const peers = new Map(members.map((ordinal) => [memberId(ordinal), '']));
  return aRestart({
    voters: { kind: 'silent', why: 'no response' },
    volume: Object.assign(dataVolume(), { peers, databaseIndex }),
    logEnd: { term: 2n, index: 20n, commit: 18n, ...end },
  });
}

const removal = { memberId: memberId(2), index: 19n, since: 10n };

export const ROLLED_BACK_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'does not start a WAL that ends before its database',
    view: alone([1], 21n),
    expected: 'wait QuorumLost',
  },
  {
    behaviour: 'commits the removal of the only other voter',
    view: alone([1, 2], 18n, { removal }),
    expected: 'commit-removal OwnData',
  },
  {
    behaviour: 'leaves a removal to etcd if it is committed',
    view: alone([1], 19n, { removal, commit: 19n }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'leaves a removal to etcd if a third member exists',
    view: alone([0, 1, 2], 18n, { removal }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'leaves a removal to etcd if the database may lack an earlier change of the members',
    view: alone([1, 2], 9n, { removal }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'quarantines a WAL that ends before the applied index, if there is a quorum',
    view: anOldCopy(),
    expected: 'set-data-aside DataRolledBack',
  },
  {
    behaviour: 'neither starts nor changes the data without a quorum',
    view: anOldCopy({ voters: { kind: 'silent', why: 'no response' } }),
    expected: 'wait QuorumLost',
  },
  {
    behaviour: 'treats the data as removed if the voters do not list the member',
    view: anOldCopy({ voters: aQuorum([aMember(0), aMember(2)]) }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: 'starts a WAL that contains the applied entry',
    view: anOldCopy({ logEnd: { term: 2n, index: 812n } }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'starts a WAL whose end cannot be read',
    view: anOldCopy({ logEnd: { unreadable: 'a record is garbled' } }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'ignores the applied index of another member',
    view: anOldCopy({ applied: { ...APPLIED, indexes: { [memberId(0)]: '812' } } }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'ignores the applied index of another cluster',
    view: anOldCopy({ applied: { ...APPLIED, clusterId: FOREIGN_CLUSTER } }),
    expected: 'resume OwnData',
  },
];
