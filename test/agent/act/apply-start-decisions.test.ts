import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Decision } from '../../../src/model/agent-decision.ts';
import { quotaFitting } from '../../../src/model/disk-space-budget.ts';
import { peerUrlOf } from '../../../src/model/member-names-and-urls.ts';
import type { Volume } from '../../../src/model/member-volume-state.ts';
import type { Marker } from '../../../src/model/volume-identity-marker.ts';
import {
  aMarker,
  aMemberView,
  dataVolume,
  emptyVolume,
  memberId,
  NAMES,
} from '../../support/member-view-fixture.ts';
import { anAgent, BECAUSE, RESUME, SEED } from './apply-decision-fixture.ts';

function readable(marker: Marker): Extract<Volume, { kind: 'readable' }> {
  const volume = dataVolume(marker);
  assert.ok(volume.kind === 'readable');
  return volume;
}

describe('starting etcd', () => {
  it('marks the volume as used before the gate is answered', async (t) => {
    const { gate, volume, act } = anAgent();
    gate.ask();
    volume.putMarker(aMarker({ released: false }));
    const answer = gate.answer;
    gate.answer = (document) => {
      volume.operations.push('gate answered');
      return answer(document);
    };
    const volumeSeen = emptyVolume({ clusterId: null, released: false });
    assert.deepEqual(await act(t, SEED, aMemberView({ volume: volumeSeen })), { kind: 'answered-gate' });
    assert.deepEqual(volume.operations, ['marker released', 'gate answered']);
  });

  it('preserves all other fields of the marker', async (t) => {
    const { gate, volume, act } = anAgent();
    gate.ask();
    const marker = aMarker({ released: false, intent: { kind: 'join', memberId: memberId(1) } });
    volume.putMarker(marker);
    await act(t, SEED, aMemberView({ volume: emptyVolume(marker) }));
    const now = await volume.store.read(t.signal);
    assert.deepEqual(now.kind === 'readable' && now.marker, {
      kind: 'present',
      marker: { ...marker, released: true },
    });
  });

  it('keeps logCleanFor, except for an older etcd that may invalidate it', async (t) => {
    const logCleanForAfter = async (logCleanFor: number, released: boolean): Promise<unknown> => {
      const { gate, volume, act } = anAgent();
      gate.ask();
      const marker = aMarker({ released, logCleanFor });
      volume.putMarker(marker);
      const seen = dataVolume({ released, logCleanFor });
      assert.deepEqual(await act(t, RESUME, aMemberView({ volume: seen })), { kind: 'answered-gate' });
      const now = await volume.store.read(t.signal);
      return now.kind === 'readable' && now.marker.kind === 'present' && now.marker.marker.logCleanFor;
    };
    assert.equal(await logCleanForAfter(6, false), 6);
    assert.equal(await logCleanForAfter(6, true), 6);
    assert.equal(await logCleanForAfter(7, false), undefined);
    assert.equal(await logCleanForAfter(7, true), undefined);
  });

  it('records the reduced quota if the volume is too small for the desired quota', async (t) => {
    const { gate, volume, act } = anAgent();
    gate.ask();
    const marker = aMarker({ released: true });
    volume.putMarker(marker);
    const sizeBytes = 1024 ** 3;
    const space = { sizeBytes, freeBytes: sizeBytes, leftBytes: sizeBytes, databaseBytes: 20_480 };
    await act(t, RESUME, aMemberView({ volume: { ...readable(marker), space } }));
    const quotaBytes = quotaFitting(sizeBytes);
    assert.equal(JSON.parse(gate.documents[0] ?? '')['quota-backend-bytes'], quotaBytes);
    const now = await volume.store.read(t.signal);
    assert.deepEqual(now.kind === 'readable' && now.marker, {
      kind: 'present',
      marker: { ...marker, quotaBytes },
    });
  });

  it('passes the snapshot count of the decision to etcd', async (t) => {
    const { gate, act } = anAgent();
    gate.ask();
    await act(t, { ...RESUME, snapshotCount: 11 }, aMemberView({ volume: dataVolume() }));
    assert.equal(JSON.parse(gate.documents[0] ?? '')['snapshot-count'], 11);
  });

  it('does not answer the gate if the marker cannot be written', async (t) => {
    const { gate, volume, act } = anAgent();
    gate.ask();
    volume.fill();
    const result = await act(t, SEED, aMemberView({ volume: emptyVolume({ released: false }) }));
    assert.ok(result.kind === 'failed');
    assert.match(result.why, /ENOSPC/);
    assert.equal(gate.state().kind, 'asked', 'etcd keeps waiting');
    assert.deepEqual(gate.documents, []);
  });

  it('writes nothing for a member that has started before', async (t) => {
    const { gate, volume, act } = anAgent();
    gate.ask();
    volume.fill();
    assert.deepEqual(await act(t, RESUME, aMemberView({ volume: dataVolume() })), { kind: 'answered-gate' });
    assert.deepEqual(volume.operations, []);
  });

  it('does not report an answered gate if etcd stopped waiting', async (t) => {
    const { act } = anAgent();
    assert.deepEqual(await act(t, RESUME, aMemberView({ volume: dataVolume() })), { kind: 'done' });
  });

  const starts: Readonly<Record<string, readonly [Decision, object]>> = {
    resume: [RESUME, { 'initial-cluster-state': 'existing', 'max-learners': 8 }],
    seed: [SEED, { 'initial-cluster-state': 'new', 'initial-cluster-token': 'uid-1-g1-a1' }],
    'start-joined': [
      {
        ...BECAUSE,
        kind: 'start-joined',
        memberId: memberId(1),
        token: 'uid-1-g1-a1',
        maxLearners: 8,
        initialCluster: [
          { name: 'demo-0', peerUrl: 'http://a:2380' },
          { name: 'demo-1', peerUrl: 'http://b:2380' },
        ],
      },
      { 'initial-cluster-state': 'existing', 'initial-cluster': 'demo-0=http://a:2380,demo-1=http://b:2380' },
    ],
  };
  for (const [kind, [decision, expected]] of Object.entries(starts)) {
    it(`gives etcd its member’s configuration for ${kind}`, async (t) => {
      const { gate, act } = anAgent();
      gate.ask();
      await act(t, decision, aMemberView({ volume: dataVolume() }));
      const document = JSON.parse(gate.documents[0] ?? '{}');
      assert.equal(document.name, 'demo-1');
      assert.equal(document['data-dir'], '/var/lib/etcd/data');
      assert.equal(document['initial-advertise-peer-urls'], peerUrlOf(NAMES, 1));
      for (const [key, value] of Object.entries(expected)) {
        assert.equal(document[key], value, key);
      }
    });
  }
});
