import type { MemberView } from '../../../../src/model/member-view.ts';
import { aMember, aQuorum, CLUSTER, FOREIGN_CLUSTER, memberId } from '../../../support/a-member-view.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aRestart } from '../startup/gate-cases.ts';

const APPLIED = { clusterId: CLUSTER, notedAt: '', indexes: { [memberId(1)]: '812' } };

/** Ordinal 1, which had applied entry 812, with a log that ends one before it. */
function anOldCopy(fields: Partial<MemberView> = {}): MemberView {
  return aRestart({ applied: APPLIED, logEnd: { term: 2n, index: 811n }, ...fields });
}

export const ROLLED_BACK_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'sets a log aside that ends before what its member had applied, while a quorum serves',
    view: anOldCopy(),
    expected: 'set-data-aside DataRolledBack',
  },
  {
    behaviour: 'neither starts nor touches it without a quorum',
    view: anOldCopy({ voters: { kind: 'silent', why: 'nobody answers' } }),
    expected: 'wait QuorumLost',
  },
  {
    behaviour: 'takes it for the data of a removed member where the voters do not list that',
    view: anOldCopy({ voters: aQuorum([aMember(0), aMember(2)]) }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: 'starts a log that has that entry',
    view: anOldCopy({ logEnd: { term: 2n, index: 812n } }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'leaves a log whose end cannot be told to etcd',
    view: anOldCopy({ logEnd: { unreadable: 'a record is garbled' } }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'does not go by the note of another member',
    view: anOldCopy({ applied: { ...APPLIED, indexes: { [memberId(0)]: '812' } } }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'does not go by the note of another cluster',
    view: anOldCopy({ applied: { ...APPLIED, clusterId: FOREIGN_CLUSTER } }),
    expected: 'resume OwnData',
  },
];
