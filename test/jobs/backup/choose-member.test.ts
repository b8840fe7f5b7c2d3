import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Candidate, chooseMember } from '../../../src/jobs/backup/choose-member.ts';
import type { EtcdStatus } from '../../../src/model/local-etcd.ts';
import type { EtcdId } from '../../../src/model/member.ts';

const LEADER = 'a1' as EtcdId;

function candidate(id: string, status?: Partial<EtcdStatus>): Candidate {
  const member = { id: id as EtcdId, name: id, peerUrls: [], clientUrls: [], isLearner: false };
  const healthy: EtcdStatus = {
    clusterId: 'c1' as EtcdId,
    memberId: member.id,
    isLearner: false,
    leaderId: LEADER,
    version: '3.6.16',
    raftTerm: 2n,
    raftIndex: 5_000n,
    raftAppliedIndex: 5_000n,
    dbSizeBytes: 1,
    dbSizeInUseBytes: 1,
    errors: [],
  };
  return { member, status: status === undefined ? undefined : { ...healthy, ...status } };
}

describe('the member that is backed up', () => {
  const cases: Readonly<Record<string, readonly [candidates: readonly Candidate[], chosen: string]>> = {
    'is a follower': [[candidate('a1', {}), candidate('b2', {})], 'b2'],
    'is the follower that is furthest': [
      [candidate('a1', {}), candidate('b2', { raftAppliedIndex: 4_900n }), candidate('c3', {})],
      'c3',
    ],
    'is the leader where it is alone': [[candidate('a1', {})], 'a1'],
    'is the leader where all others lag': [
      [candidate('a1', {}), candidate('b2', { raftAppliedIndex: 3_000n })],
      'a1',
    ],
    'is the leader where the others are silent': [[candidate('a1', {}), candidate('b2')], 'a1'],
    'is none whose data is damaged': [
      [candidate('a1', {}), candidate('b2', { errors: ['alarm:CORRUPT'] })],
      'a1',
    ],
  };
  for (const [what, [candidates, wanted]] of Object.entries(cases)) {
    it(what, () => {
      const chosen = chooseMember(candidates);
      assert.ok('member' in chosen);
      assert.equal(chosen.member.name, wanted);
    });
  }

  it('is nobody where nobody will do, and each is named with its reason', () => {
    const chosen = chooseMember([
      candidate('a1'),
      candidate('b2', { leaderId: null }),
      candidate('c3', { errors: ['alarm:CORRUPT'] }),
    ]);
    assert.deepEqual(chosen, {
      problem: 'b2 knows no leader; c3 reports damaged data; 1 of 3 do not answer',
    });
  });
});
