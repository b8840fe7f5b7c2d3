import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { unknown } from '../../../../src/model/known-or-unknown-value.ts';
import {
  aMemberView,
  anIntent,
  aSelf,
  CLUSTER,
  dataVolume,
  FOREIGN_CLUSTER,
  formed,
  LONG_AT_GATE,
  memberId,
  recorded,
  UID,
  unformed,
} from '../../../support/member-view-fixture.ts';
import { ROLLED_BACK_CASES } from '../data/detect-rolled-back-volume-cases.ts';
import { describeCases } from '../decision-case.ts';
import { aRestart, GATE_CASES } from './gate-cases.ts';
import { FAILED_STARTS_CASES } from './handle-failed-etcd-starts-cases.ts';

describeCases('at the gate', GATE_CASES);
describeCases('at the gate with an etcd that may not start', FAILED_STARTS_CASES);
describeCases('at the gate with a rolled-back volume', ROLLED_BACK_CASES);

describe('a volume whose files belong to another user', () => {
  const messageFor = (owner: number, clusterUid?: string): string => {
    const volume = { kind: 'unreadable', why: 'EACCES', denial: { owner, user: 65_532 } } as const;
    const self = aSelf(clusterUid === undefined ? {} : { clusterUid });
    return decide(aMemberView({ self, volume })).message;
  };

  it('is reported with its owner, and with the command that runs the Pods as that user', () => {
    assert.match(messageFor(1001, UID), /EACCES.*user 1001\b.*user 65532\b/);
    assert.equal(
      /`(.*)`/.exec(messageFor(1001, UID))?.[1],
      `kubectl --namespace default patch etcdcluster demo --type=merge --patch '{"spec":{"podTemplate":{"securityContext":{"runAsUser":1001,"runAsGroup":1001,"fsGroup":1001}}}}'`,
    );
    assert.match(
      messageFor(0, UID),
      /"runAsUser":0,.*"runAsNonRoot":false/,
      'otherwise the kubelet does not start them',
    );
    assert.doesNotMatch(messageFor(1001), /kubectl/, 'without an operator there is nothing to patch');
  });
});

describe('a restart', () => {
  const silent = { kind: 'silent', why: 'connection refused' } as const;
  const unavailable = unknown('connection refused');

  it('uses the member’s own ID', () => {
    const decision = decide(aRestart());
    assert.ok(decision.kind === 'resume');
    assert.equal(decision.memberId, memberId(1));
  });

  it('checks for corruption at start only while a quorum serves', () => {
    const serving = decide(aRestart());
    const alone = decide(aRestart({ voters: silent }));
    assert.ok(serving.kind === 'resume' && serving.initialCorruptCheck);
    assert.ok(alone.kind === 'resume' && !alone.initialCorruptCheck);
  });

  it('defragments if that is requested and worthwhile, and risks neither the quorum nor the disk space', () => {
    const space = { sizeBytes: 20e9, freeBytes: 10e9, leftBytes: 10e9, databaseBytes: 8e9 };
    const asked = (readyPods: number): MemberView['intent'] =>
      anIntent({ defrag: { freeRatio: 0.5, readyPods } });
    const intent = asked(2);
    const on = (fields: object): MemberView['volume'] => ({
      ...dataVolume(),
      ...{ space: { ...space, ...fields } },
    });
    const volume = on({});
    const bytesOf = (fields: Parameters<typeof aRestart>[0]): unknown => {
      const decision = decide(aRestart({ intent, volume, ...fields }));
      return decision.kind === 'resume' && decision.defragFromBytes;
    };
    assert.equal(bytesOf({}), 3.6e9);
    assert.equal(bytesOf({ intent: anIntent() }), undefined, 'not requested');
    assert.equal(bytesOf({ intent: unavailable }), undefined, 'the API is unavailable');
    assert.equal(bytesOf({ voters: silent }), 3.6e9, 'voters that respond slowly still serve');
    assert.equal(bytesOf({ intent: asked(1) }), undefined, 'the other members need it for a quorum');
    assert.equal(bytesOf({ intent: asked(3) }), undefined, 'Kubernetes still counts this Pod as ready');
    assert.equal(bytesOf({ volume: on({ leftBytes: 3e9 }) }), undefined, 'not enough disk space');
    const failed = { kind: 'at-gate', failedStarts: 1, sinceMs: 0 } as const;
    assert.equal(bytesOf({ etcd: failed }), undefined, 'defragmentation may have caused the failure');
  });

  it('takes the learner limit from the record, then from the marker, then from the default for adopted clusters', () => {
    const limitOf = (fields: Parameters<typeof aRestart>[0]): unknown => {
      const decision = decide(aRestart({ etcd: LONG_AT_GATE, voters: silent, ...fields }));
      return decision.kind === 'resume' && decision.maxLearners;
    };
    assert.equal(limitOf({ record: recorded(formed({ maxLearners: 3 })) }), 3);
    assert.equal(limitOf({ record: unavailable, volume: dataVolume({ maxLearners: 5 }) }), 5);
    assert.equal(limitOf({ record: unavailable, volume: dataVolume({ maxLearners: null }) }), 1);
  });
});

describe('foreign data before anything was formed', () => {
  it('blocks the formation, and names the volume, the member and the cluster', () => {
    const decision = decide(
      aMemberView({
        record: recorded(unformed()),
        volume: {
          kind: 'readable',
          marker: { kind: 'none' },
          wal: { kind: 'present', clusterId: FOREIGN_CLUSTER, memberId: memberId(7) },
          prunable: 0,
        },
      }),
    );
    assert.ok(decision.kind === 'block-formation' && decision.record.phase === 'Blocked');
    assert.equal(decision.resourceVersion, '7');
    assert.equal(decision.record.clusterUid, UID);
    assert.match(decision.record.message, /ordinal 1 .* member a7 of cluster cf/);
  });
});

describe('data with an unknown owner', () => {
  it('waits and names what is missing', () => {
    const volume = dataVolume({ clusterId: FOREIGN_CLUSTER });
    const decision = decide(aRestart({ record: unknown('the API server timed out'), volume }));
    assert.equal(decision.reason, 'FormationUnknown');
    assert.match(decision.message, new RegExp(`cluster ${CLUSTER}\\b.* the API server timed out`));
  });
});
