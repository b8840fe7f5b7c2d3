import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdAccess } from '../../../bench/local/etcd-access.ts';
import {
  matchesDesiredMembers,
  memberOf,
  waitForDesiredMemberList,
} from '../../../bench/local/member-list.ts';
import type { Answer, MemberList } from '../../../src/adapters/etcd/member-api.ts';
import type { Member } from '../../../src/model/member.ts';
import { peerUrlOf } from '../../../src/model/member-names-and-urls.ts';
import { CLUSTER, memberId, NAMES } from '../../support/member-view-fixture.ts';

function listOf(...members: readonly Member[]): MemberList {
  return { clusterId: CLUSTER, members };
}

function voter(ordinal: number): Member {
  const peerUrls = [peerUrlOf(NAMES, ordinal)];
  return { id: memberId(ordinal), name: `m${ordinal}`, peerUrls, clientUrls: [], isLearner: false };
}

const TWO = { size: 2, without: null };

describe('a member list', () => {
  it('matches if exactly the desired members are voters, in any order', () => {
    assert.equal(matchesDesiredMembers(listOf(voter(1), voter(0)), NAMES, TWO), true);
  });

  it('does not match if a member is missing, extra or different', () => {
    assert.equal(matchesDesiredMembers(listOf(voter(0)), NAMES, TWO), false);
    assert.equal(matchesDesiredMembers(listOf(voter(0), voter(1), voter(2)), NAMES, TWO), false);
    assert.equal(matchesDesiredMembers(listOf(voter(0), voter(2)), NAMES, TWO), false);
  });

  it('does not match while a member is a learner', () => {
    assert.equal(
      matchesDesiredMembers(listOf(voter(0), { ...voter(1), isLearner: true }), NAMES, TWO),
      false,
    );
  });

  it('does not match while the lost member is listed with its old ID', () => {
    assert.equal(
      matchesDesiredMembers(listOf(voter(0), voter(1)), NAMES, { size: 2, without: memberId(1) }),
      false,
    );
    assert.equal(
      matchesDesiredMembers(listOf(voter(0), voter(1)), NAMES, { size: 2, without: memberId(5) }),
      true,
    );
  });

  it('can be searched by ordinal', () => {
    assert.equal(memberOf(listOf(voter(0), voter(1)), NAMES, 1)?.id, memberId(1));
    assert.equal(memberOf(listOf(voter(0)), NAMES, 1), undefined);
  });
});

/** Returns a fake client that gives `answers` in order and then repeats the last answer. */
function accessWith(answers: readonly Answer<MemberList>[]): Pick<EtcdAccess, 'members'> {
  let asked = 0;
  const refuse = (): Promise<never> => Promise.reject(new Error('unexpected membership change'));
  return {
    members: {
      listMembers: () => {
        const answer = answers[Math.min(asked, answers.length - 1)];
        asked += 1;
        return answer === undefined ? refuse() : Promise.resolve(answer);
      },
      addLearner: refuse,
      promote: refuse,
      remove: refuse,
      flushChanges: refuse,
      updatePeerUrl: refuse,
      moveLeader: refuse,
    },
  };
}

describe('waiting for a list', () => {
  it('checks again after each notification until the list matches', async (t) => {
    const access = accessWith([
      { kind: 'unknown', why: 'no answer' },
      { kind: 'answered', value: listOf(voter(0)) },
      { kind: 'answered', value: listOf(voter(0), voter(1)) },
    ]);
    await waitForDesiredMemberList(access, NAMES, TWO, 0, () => () => Promise.resolve(), t.signal);
  });

  it('polls if there is no notification', async (t) => {
    const access = accessWith([
      { kind: 'answered', value: listOf(voter(0)) },
      { kind: 'answered', value: listOf(voter(0), voter(1)) },
    ]);
    const never = () => (signal: AbortSignal) => aborted(signal);
    await waitForDesiredMemberList(access, NAMES, TWO, 0, never, t.signal);
  });

  it('reports the last observed list when the signal is aborted', async () => {
    const stop = new AbortController();
    const access = accessWith([{ kind: 'answered', value: listOf({ ...voter(0), isLearner: true }) }]);
    const watchChanges = () => async () => stop.abort();
    await assert.rejects(
      waitForDesiredMemberList(access, NAMES, TWO, 0, watchChanges, stop.signal),
      /\(learner\)/,
    );
  });
});

async function aborted(signal: AbortSignal): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  signal.addEventListener('abort', () => resolve(), { once: true });
  await promise;
}
