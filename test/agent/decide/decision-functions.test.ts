import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { handlingOf } from '../../../src/agent/decide/decision-functions.ts';
import type { Decision, DecisionKind } from '../../../src/model/agent-decision.ts';
import { keysOf } from '../../support/keys-of.ts';
import { aMarker, memberId, RESTORE, unformed } from '../../support/member-view-fixture.ts';

const BASE = { stage: 'gated', reason: 'OwnData', message: 'Because.' } as const;
const CHANGE = {
  ...BASE,
  memberId: memberId(1),
  leaderUrl: 'http://leader:2379',
  voterUrl: 'http://leader:2379',
} as const;
const SWAP = { ...BASE, record: unformed(), resourceVersion: '7' } as const;

/** How each kind of decision is handled the first time, and when it repeats the previous decision. */
const HANDLINGS: Readonly<Record<DecisionKind, { decision: Decision; first: string; again: string }>> = {
  wait: { decision: { ...BASE, kind: 'wait' }, first: 'rest', again: 'rest' },
  'stay-out': { decision: { ...BASE, kind: 'stay-out' }, first: 'rest', again: 'rest' },
  settled: { decision: { ...BASE, kind: 'settled' }, first: 'rest', again: 'rest' },
  'write-marker': {
    decision: { ...BASE, kind: 'write-marker', marker: aMarker() },
    first: 'perform',
    again: 'perform',
  },
  'stop-etcd': { decision: { ...BASE, kind: 'stop-etcd' }, first: 'perform', again: 'perform' },
  'test-start': { decision: { ...BASE, kind: 'test-start' }, first: 'perform', again: 'perform' },
  'delete-temporary-files': {
    decision: { ...BASE, kind: 'delete-temporary-files' },
    first: 'perform',
    again: 'perform',
  },
  'commit-removal': {
    decision: { ...BASE, kind: 'commit-removal', memberId: memberId(1) },
    first: 'confirm',
    again: 'perform',
  },
  'install-snapshot': {
    decision: { ...BASE, kind: 'install-snapshot', file: '1.snap.db' },
    first: 'confirm',
    again: 'perform',
  },
  'set-data-aside': {
    decision: { ...BASE, kind: 'set-data-aside' },
    first: 'confirm',
    again: 'perform',
  },
  'take-in-data': {
    decision: { ...BASE, kind: 'take-in-data', memberId: memberId(1), place: 'default.etcd' },
    first: 'confirm',
    again: 'perform',
  },
  'take-back-data': {
    decision: { ...BASE, kind: 'take-back-data', memberId: memberId(1), place: 'quarantine/1' },
    first: 'confirm',
    again: 'perform',
  },
  'take-restored-data': {
    decision: { ...BASE, kind: 'take-restored-data', source: RESTORE },
    first: 'perform',
    again: 'perform',
  },
  'prune-quarantine': {
    decision: { ...BASE, kind: 'prune-quarantine', keep: 2 },
    first: 'confirm',
    again: 'perform',
  },
  'hand-over': {
    decision: { ...BASE, kind: 'hand-over', target: memberId(2), leaderUrl: 'http://leader:2379' },
    first: 'perform',
    again: 'perform',
  },
  'claim-seed': { decision: { ...SWAP, kind: 'claim-seed' }, first: 'confirm', again: 'perform' },
  'block-formation': { decision: { ...SWAP, kind: 'block-formation' }, first: 'confirm', again: 'perform' },
  seal: { decision: { ...SWAP, kind: 'seal' }, first: 'perform', again: 'perform' },
  resume: {
    decision: {
      ...BASE,
      kind: 'resume',
      memberId: memberId(1),
      maxLearners: 8,
      initialCorruptCheck: false,
    },
    first: 'perform',
    again: 'perform',
  },
  seed: {
    decision: { ...BASE, kind: 'seed', token: 't', maxLearners: 8 },
    first: 'perform',
    again: 'perform',
  },
  'start-joined': {
    decision: {
      ...BASE,
      kind: 'start-joined',
      memberId: memberId(1),
      token: 't',
      maxLearners: 8,
      initialCluster: [],
    },
    first: 'perform',
    again: 'perform',
  },
  'join-as-learner': {
    decision: { ...BASE, kind: 'join-as-learner', peerUrl: 'http://me:2380', voterUrl: 'http://l:2379' },
    first: 'perform',
    again: 'perform',
  },
  'remove-lost-identity': {
    decision: { ...CHANGE, kind: 'remove-lost-identity' },
    first: 'confirm',
    again: 'perform',
  },
  'promote-self': { decision: { ...CHANGE, kind: 'promote-self' }, first: 'confirm', again: 'perform' },
  'remove-orphan': { decision: { ...CHANGE, kind: 'remove-orphan' }, first: 'confirm', again: 'perform' },
  'correct-peer-url': {
    decision: { ...CHANGE, kind: 'correct-peer-url', peerUrl: 'http://me:2380' },
    first: 'confirm',
    again: 'perform',
  },
  'compare-hashes': {
    decision: { ...BASE, kind: 'compare-hashes', membershipKey: 'a0', clientUrls: [], raftIndex: 9n },
    first: 'perform',
    again: 'perform',
  },
  defragment: {
    decision: { ...BASE, kind: 'defragment', clientUrl: 'http://x:2379' },
    first: 'perform',
    again: 'perform',
  },
  'raise-space-alarm': {
    decision: { ...BASE, kind: 'raise-space-alarm', memberId: memberId(1) },
    first: 'perform',
    again: 'perform',
  },
  'trigger-snapshot': {
    decision: { ...BASE, kind: 'trigger-snapshot', entries: 1 },
    first: 'perform',
    again: 'perform',
  },
  'disarm-space-alarm': {
    decision: { ...BASE, kind: 'disarm-space-alarm' },
    first: 'perform',
    again: 'perform',
  },
  'disarm-corrupt-alarm': {
    decision: { ...BASE, kind: 'disarm-corrupt-alarm' },
    first: 'perform',
    again: 'perform',
  },
};

describe('the handling of a decision', () => {
  for (const kind of keysOf(HANDLINGS)) {
    const { decision, first, again } = HANDLINGS[kind];
    it(`of kind ${kind} is ${first} the first time, and ${again} the second time`, () => {
      assert.equal(handlingOf(decision, undefined).kind, first);
      assert.equal(handlingOf(decision, decision).kind, again);
    });
  }

  const removal: Decision = { ...CHANGE, kind: 'remove-orphan' };

  it('is to confirm again if the second decision names another member', () => {
    assert.equal(handlingOf(removal, { ...removal, memberId: memberId(2) }).kind, 'confirm');
  });

  it('is to confirm again if the second decision has another reason', () => {
    assert.equal(handlingOf(removal, { ...removal, reason: 'LearnerNeverStarted' }).kind, 'confirm');
  });

  it('is to confirm again if the second decision has another kind', () => {
    assert.equal(handlingOf(removal, { ...CHANGE, kind: 'remove-lost-identity' }).kind, 'confirm');
  });

  it('is to confirm again if the second decision names another data directory', () => {
    const aside: Decision = { ...BASE, kind: 'set-data-aside', place: 'default.etcd' };
    assert.equal(handlingOf(aside, { ...BASE, kind: 'set-data-aside' }).kind, 'confirm');
    assert.equal(handlingOf(aside, aside).kind, 'perform');
  });

  for (const decision of [HANDLINGS['start-joined'].decision, HANDLINGS['join-as-learner'].decision]) {
    it(`of kind ${decision.kind} is to confirm first if it has not been announced to other agents`, () => {
      const unannounced = { ...decision, unannounced: true } as const;
      assert.equal(handlingOf(unannounced, undefined).kind, 'confirm');
      assert.equal(handlingOf(unannounced, unannounced).kind, 'perform');
      assert.equal(handlingOf(decision, unannounced).kind, 'perform');
    });
  }

  it('does not depend on the message', () => {
    assert.equal(handlingOf(removal, { ...removal, message: 'In other words.' }).kind, 'perform');
  });
});
