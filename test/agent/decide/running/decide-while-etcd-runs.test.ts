import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import {
  aMember,
  aQuorum,
  CLUSTER,
  dataVolume,
  memberId,
  running,
  SEED_TOKEN,
  UID,
} from '../../../support/member-view-fixture.ts';
import { describeCases } from '../decision-case.ts';
import { aSeed, aVoter, RUNNING_CASES } from './decide-while-etcd-runs-cases.ts';

describeCases('a running member', RUNNING_CASES);

describe('a seal', () => {
  it('replaces the record that was read with Formed and the running cluster ID', () => {
    const decision = decide(aSeed());
    assert.ok(decision.kind === 'seal');
    assert.equal(decision.resourceVersion, '7');
    assert.deepEqual(decision.record, {
      phase: 'Formed',
      clusterUid: UID,
      generation: 1,
      maxLearners: 8,
      clusterId: CLUSTER,
    });
  });
});

describe('recording the formation in the marker', () => {
  it('keeps the volume’s intent and counts it as released', () => {
    const intent = { kind: 'seed', token: SEED_TOKEN } as const;
    const decision = decide(aVoter({ volume: dataVolume({ clusterId: null, intent }) }));
    assert.ok(decision.kind === 'write-marker');
    assert.deepEqual(decision.marker, {
      clusterUid: UID,
      generation: 1,
      maxLearners: 8,
      clusterId: CLUSTER,
      intent,
      released: true,
    });
  });
});

describe('a settled member', () => {
  it('reports whether it is the leader, or which member is', () => {
    assert.match(decide(aVoter()).message, /^Serving as [^.]*\ba0\b/);
    const leading = decide(
      aVoter({
        etcd: running({ leaderId: memberId(1) }),
        voters: aQuorum([aMember(1), aMember(0), aMember(2)]),
        history: {
          ...aVoter().history,
          hashCheck: { membershipKey: 'a0,a1,a2', verdict: 'equal', checkedAtMs: 0 },
        },
      }),
    );
    assert.deepEqual([leading.kind, leading.message], ['settled', 'Serving as leader.']);
  });
});

describe('a voter without a leader', () => {
  it('reports the required voters and size, because nothing else reveals an excessive scale-down', () => {
    const members = [aMember(0), aMember(1)];
    const voters = { kind: 'local-list', clusterId: CLUSTER, members, why: 'no leader' } as const;
    const { reason, message } = decide(aVoter({ voters, etcd: running({ leaderId: null }) }));
    assert.equal(reason, 'QuorumLost');
    assert.match(message, /\b2 of demo-0, demo-1 .* at least 2\b/);
  });
});
