import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import {
  aMember,
  aQuorum,
  CLUSTER,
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

export const ROLLED_BACK_CASES: readonly DecisionCase[] = [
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
