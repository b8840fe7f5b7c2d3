import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Answer, MemberApi, MemberList } from '../../../src/adapters/etcd/member-api.ts';
import type { Member } from '../../../src/model/member.ts';
import {
  type DesiredMember,
  findMemberProblems,
  verifyMemberLists,
} from '../../../src/playground/demo/cluster-health.ts';
import type { DemoMemberState, MemberStates } from '../../../src/playground/demo/member-states.ts';
import { anAgentStatus } from '../../support/agent-status-fixture.ts';
import { id } from '../../support/member-view-fixture.ts';

function desired(size: number): readonly DesiredMember[] {
  return Array.from({ length: size }, (_, ordinal) => ({
    ordinal,
    name: `demo-${ordinal}`,
    clientUrl: `http://c${ordinal}`,
    peerUrl: `http://p${ordinal}`,
  }));
}

function serving(ordinal: number, change: Partial<DemoMemberState> = {}): DemoMemberState {
  return {
    ordinal,
    podUid: `uid-${ordinal}`,
    isDeleting: false,
    agentPid: 1,
    etcdPid: 2,
    etcdStartedAtMs: 0,
    etcdServesSinceMs: 0,
    status: anAgentStatus({ ordinal }),
    isStatusCurrent: true,
    ...change,
  };
}

function states(...members: readonly DemoMemberState[]): MemberStates {
  return new Map(members.map((member) => [member.ordinal, member]));
}

test('finds no problem if exactly the desired members are serving', () => {
  assert.deepEqual(findMemberProblems(states(serving(0), serving(1)), desired(2)), []);
  assert.deepEqual(findMemberProblems(states(), []), []);
});

test('names each unhealthy member and the reason', () => {
  const cases: readonly (readonly [DemoMemberState | undefined, RegExp])[] = [
    [undefined, /Pod does not exist/],
    [serving(0, { isDeleting: true }), /being deleted/],
    [serving(0, { agentPid: null }), /agent is not running/],
    [serving(0, { etcdPid: null }), /etcd is not running/],
    [serving(0, { isStatusCurrent: false }), /agent is not responding/],
    [serving(0, { status: null }), /agent is not responding/],
    [serving(0, { etcdStartedAtMs: Number.MAX_SAFE_INTEGER }), /just started/],
    [
      serving(0, { status: anAgentStatus({ stage: 'catching-up' }) }),
      /settled \(Serving\): Serving as leader\./,
    ],
  ];
  for (const [member, why] of cases) {
    const problems = findMemberProblems(member === undefined ? states() : states(member), desired(1));
    assert.equal(problems.length, 1);
    assert.match(problems[0] ?? '', /^demo-0: /);
    assert.match(problems[0] ?? '', why);
  }
  assert.match(
    findMemberProblems(states(serving(0), serving(3)), desired(1)).join('\n'),
    /^member 3 .*terminated.*$/,
  );
});

function member(ordinal: number, change: Partial<Member> = {}): Member {
  return {
    id: id(`${ordinal + 1}`),
    name: `demo-${ordinal}`,
    peerUrls: [`http://p${ordinal}`],
    clientUrls: [`http://c${ordinal}`],
    isLearner: false,
    ...change,
  };
}

function answering(lists: Readonly<Record<string, Answer<MemberList>>>): MemberApi {
  const fail = (): never => {
    throw new Error('unexpected call');
  };
  return {
    listMembers: (clientUrl, linearizable) => {
      assert.equal(linearizable, true);
      return Promise.resolve(lists[clientUrl] ?? { kind: 'unknown', why: 'connection refused' });
    },
    addLearner: fail,
    promote: fail,
    remove: fail,
    flushChanges: fail,
    updatePeerUrl: fail,
    moveLeader: fail,
  };
}

function listed(members: readonly Member[], clusterId = id('c1')): Answer<MemberList> {
  return { kind: 'answered', value: { clusterId, members } };
}

test('accepts a cluster in which every member lists exactly the desired voters', async (t) => {
  const list = listed([member(0), member(1)]);
  const proof = await verifyMemberLists(
    answering({ 'http://c0': list, 'http://c1': list }),
    desired(2),
    t.signal,
  );
  assert.deepEqual(proof, { kind: 'whole', clusterId: 'c1', voters: 2 });
});

test('rejects a cluster in which one member reports something different', async (t) => {
  const good = listed([member(0), member(1)]);
  const cases: readonly (readonly [Answer<MemberList>, RegExp])[] = [
    [{ kind: 'unknown', why: 'no leader' }, /^demo-1: no leader$/],
    [listed([member(0), member(1, { isLearner: true })]), /^demo-1: lists demo-1 as a learner$/],
    [listed([member(0), member(1), member(2)]), /^demo-1: lists 3 voters\D+2 desired/],
    [listed([member(0), member(1)], id('c2')), /\b2 .*clusters: c1, c2$/],
  ];
  for (const [odd, why] of cases) {
    const proof = await verifyMemberLists(
      answering({ 'http://c0': good, 'http://c1': odd }),
      desired(2),
      t.signal,
    );
    assert.equal(proof.kind, 'not-yet');
    assert.match(proof.kind === 'not-yet' ? proof.why : '', why);
  }
});
