import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { tokenOf } from '../../../../src/model/cluster-formation-record.ts';
import {
  emptyVolume,
  formed,
  forming,
  recorded,
  SEED_TOKEN,
  UID,
  VOLUME_ID,
} from '../../../support/member-view-fixture.ts';
import { describeCases } from '../decision-case.ts';
import { EPHEMERAL_CASES } from './ephemeral-cases.ts';
import { anUnformedView, aRestoringView, FORMING_CASES } from './forming-cases.ts';

describeCases('while the cluster is not formed', FORMING_CASES);

describe('a claim of the seed', () => {
  it('replaces the record that was read with a record that names the Pod and the volume', () => {
    const decision = decide(anUnformedView(0));
    assert.ok(decision.kind === 'claim-seed');
    assert.equal(decision.resourceVersion, '7');
    assert.deepEqual(decision.record, {
      phase: 'Forming',
      clusterUid: UID,
      generation: 1,
      maxLearners: 8,
      seed: { ordinal: 0, podUid: 'pod-1', volumeId: VOLUME_ID, attempt: 1 },
    });
  });

  it('uses a new cluster token if the seed’s volume was lost', () => {
    const record = recorded(forming({ volumeId: 'volume-lost', attempt: 4 }));
    const decision = decide(anUnformedView(1, [], 0, { record }));
    assert.ok(decision.kind === 'claim-seed' && decision.record.phase === 'Forming');
    assert.equal(decision.record.seed.attempt, 5);
    assert.equal(decision.record.seed.volumeId, VOLUME_ID);
    assert.notEqual(tokenOf(decision.record, 5), tokenOf(decision.record, 4));
  });
});

describe('a restore that lacks disk space', () => {
  it('reports the command that enlarges the volumes', () => {
    const { message } = decide(aRestoringView(1_000_000_000));
    assert.match(message, /\b2080 MB .* demo-0\b/);
    const [, command] = /`(.*)`/.exec(message) ?? [];
    assert.equal(
      command,
      `kubectl --namespace default patch etcdcluster demo --type=merge --patch '{"spec":{"storage":{"size":"12Gi"}}}'`,
    );
  });
});

describe('a seed', () => {
  const record = recorded(forming());

  it('records its token in an unreleased marker before etcd starts', () => {
    const decision = decide(anUnformedView(1, [], 0, { record }));
    assert.ok(decision.kind === 'write-marker');
    assert.deepEqual(decision.marker, {
      clusterUid: UID,
      generation: 1,
      maxLearners: 8,
      clusterId: null,
      intent: { kind: 'seed', token: SEED_TOKEN },
      released: false,
    });
  });

  it('starts with the recorded token and the record’s learner limit', () => {
    const volume = emptyVolume({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } });
    const decision = decide(anUnformedView(1, [], 0, { record, volume }));
    assert.ok(decision.kind === 'seed');
    assert.equal(decision.token, SEED_TOKEN);
    assert.equal(decision.maxLearners, 8);
  });

  it('never starts again once the record says Formed', () => {
    const volume = emptyVolume({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } });
    const decision = decide(anUnformedView(1, [], 0, { record: recorded(formed()), volume }));
    assert.notEqual(decision.kind, 'seed');
  });
});

describeCases('a release of the etcd chart without persistence', EPHEMERAL_CASES);
