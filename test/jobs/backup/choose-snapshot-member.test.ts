import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Candidate, chooseMember } from '../../../src/jobs/backup/choose-snapshot-member.ts';
import type { EtcdStatus } from '../../../src/model/local-etcd-state.ts';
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
    'is the most up-to-date follower': [
      [candidate('a1', {}), candidate('b2', { raftAppliedIndex: 4_900n }), candidate('c3', {})],
      'c3',
    ],
    'is the leader if it is the only member': [[candidate('a1', {})], 'a1'],
    'is the leader if all other members lag': [
      [candidate('a1', {}), candidate('b2', { raftAppliedIndex: 3_000n })],
      'a1',
    ],
    'is the leader if the other members do not respond': [[candidate('a1', {}), candidate('b2')], 'a1'],
    'is not a member with corrupted data': [
      [candidate('a1', {}), candidate('b2', { errors: ['alarm:CORRUPT'] })],
      'a1',
    ],
  };
  for (const [title, [candidates, expected]] of Object.entries(cases)) {
    it(title, () => {
      const chosen = chooseMember(candidates);
      assert.ok('member' in chosen);
      assert.equal(chosen.member.name, expected);
    });
  }

  it('is not chosen if no member is suitable, and the problem gives the reason for each member', () => {
    const chosen = chooseMember([
      candidate('a1'),
      candidate('b2', { leaderId: null }),
      candidate('c3', { errors: ['alarm:CORRUPT'] }),
    ]);
    assert.ok('problem' in chosen);
    assert.match(chosen.problem, /^b2 [^;]*no leader; c3 [^;]*corrupt[^;]*; 1 of 3 /);
  });
});
