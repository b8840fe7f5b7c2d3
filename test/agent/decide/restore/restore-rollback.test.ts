import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import {
  CLUSTER,
  dataVolume,
  discarding,
  emptyVolume,
  FOREIGN_CLUSTER,
  memberId,
  recorded,
  UID,
} from '../../../support/member-view-fixture.ts';
import { describeCases } from '../decision-case.ts';
import { aCopy, aRolledBackView, RESTORE_ROLLBACK_CASES } from './restore-rollback-cases.ts';
import { ROLLBACK_PEERS_CASES } from './rollback-peers-cases.ts';

describeCases('after a restore was rolled back', RESTORE_ROLLBACK_CASES);
describeCases('after a restore was rolled back, depending on the other members', ROLLBACK_PEERS_CASES);

describe('the marker after a rollback', () => {
  it('is the marker of the quarantined copy, with the current generation, and not released', () => {
    const volume = emptyVolume({ generation: 2, clusterId: FOREIGN_CLUSTER, released: true });
    assert.ok(volume.kind === 'readable');
    const decision = decide(aRolledBackView({ ...volume, discarded: [aCopy()] }));
    assert.deepEqual(decision.kind === 'write-marker' && decision.marker, {
      clusterUid: UID,
      generation: 3,
      maxLearners: 8,
      clusterId: CLUSTER,
      intent: { kind: 'none' },
      released: false,
      quotaBytes: 1_000_000_000,
    });
  });

  it('keeps all other fields if the data was never moved', () => {
    const intent = { kind: 'join', memberId: memberId(1) } as const;
    const decision = decide(aRolledBackView(dataVolume({ intent, logCleanFor: 6 })));
    assert.partialDeepStrictEqual(decision.kind === 'write-marker' && decision.marker, {
      generation: 3,
      intent,
      logCleanFor: 6,
      released: true,
    });
  });
});

describe('data that a restore replaces', () => {
  it('is quarantined with the generation that replaces it', () => {
    const decision = decide(
      aRolledBackView(dataVolume(), { record: recorded({ ...discarding(), generation: 2 }) }),
    );
    assert.ok(decision.kind === 'set-data-aside');
    assert.equal(decision.generation, 2);
  });
});
