import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ActionResult } from '../../../src/agent/act/action-result.ts';
import { type PerformDeps, perform } from '../../../src/agent/act/apply-decision.ts';
import { createMembershipCalls } from '../../../src/agent/act/membership-calls.ts';
import { createAgentMetrics } from '../../../src/agent/agent-metrics.ts';
import { RULES } from '../../../src/agent/decide/decision-functions.ts';
import type { Decision, DecisionOf } from '../../../src/model/agent-decision.ts';
import type { MemberView } from '../../../src/model/agent-observed-state.ts';
import { parseFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { quotaFitting } from '../../../src/model/disk-space-budget.ts';
import { clientUrlOf, peerUrlOf } from '../../../src/model/member-names-and-urls.ts';
import type { Volume } from '../../../src/model/member-volume-state.ts';
import type { Marker } from '../../../src/model/volume-identity-marker.ts';
import { anAgentConfig } from '../../support/agent-config-fixture.ts';
import { captureLog } from '../../support/captured-log.ts';
import { aFakeClusterApi } from '../../support/fake-cluster-api.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';
import { aFakeGate } from '../../support/fake-gate.ts';
import { aFakeVolume } from '../../support/fake-volume-store.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import {
  aMarker,
  aMemberView,
  CLUSTER,
  dataVolume,
  emptyVolume,
  forming,
  memberId,
  NAMES,
  RESTORE,
} from '../../support/member-view-fixture.ts';
import { noCertificates } from '../../support/no-certificates.ts';

const BECAUSE = { stage: 'starting', reason: 'OwnData', message: 'Because.' } as const;
const RESUME: Decision = {
  ...BECAUSE,
  kind: 'resume',
  memberId: memberId(1),
  maxLearners: 8,
  initialCorruptCheck: true,
};
const SEED: Decision = { ...BECAUSE, kind: 'seed', token: 'uid-1-g1-a1', maxLearners: 8 };

function anAgent() {
  const clock = aManualClock();
  const gate = aFakeGate();
  const etcd = aFakeEtcd(2);
  const cluster = aFakeClusterApi();
  const volume = aFakeVolume();
  const log = captureLog();
  const compared: (readonly string[])[] = [];
  const fetched: string[] = [];
  const stopped: string[] = [];
  const deps: PerformDeps = {
    rules: RULES,
    clock,
    config: anAgentConfig(),
    gate,
    members: etcd.members,
    membershipCalls: createMembershipCalls(log.logger, createAgentMetrics(), clock),
    maintenance: etcd.maintenance,
    hashes: { start: (membershipKey, clientUrls) => compared.push([membershipKey, ...clientUrls]) },
    api: cluster.api,
    volume: volume.store,
    fetchRestored: async (source) => {
      fetched.push(source.url);
      return { kind: 'fetched', place: 'restored' };
    },
    stopEtcd: async () => void stopped.push('etcd'),
    certificates: noCertificates(),
    logger: log.logger,
  };
  const act = (
    t: { signal: AbortSignal },
    decision: Decision,
    view: MemberView = aMemberView(),
  ): Promise<ActionResult> => perform(deps, view, decision, t.signal);
  return { deps, clock, gate, etcd, cluster, volume, log, act, compared, stopped, fetched };
}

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

describe('an action on the volume', () => {
  it('writes the marker, quarantines data, and prunes the quarantine', async (t) => {
    const { volume, act } = anAgent();
    const { volumeId: _unused, ...marker } = aMarker();
    volume.putData(CLUSTER, memberId(1));
    assert.deepEqual(await act(t, { ...BECAUSE, kind: 'write-marker', marker }), { kind: 'done' });
    assert.deepEqual(await act(t, { ...BECAUSE, reason: 'RemovedData', kind: 'set-data-aside' }), {
      kind: 'done',
    });
    assert.deepEqual(await act(t, { ...BECAUSE, kind: 'prune-quarantine', keep: 0 }), { kind: 'done' });
    assert.deepEqual(volume.operations, ['marker', 'aside RemovedData', 'pruned 1']);
  });

  it('logs where the data was moved', async (t) => {
    const { log, act } = anAgent();
    await act(t, { ...BECAUSE, reason: 'ForeignData', kind: 'set-data-aside' });
    assert.deepEqual(
      log.lines.map(({ level, place }) => [level, place]),
      [['warn', 'quarantine/1-ForeignData']],
    );
    assert.match(String(log.lines[0]?.['msg']), /to quarantine/);
  });

  it('quarantines or adopts the data of an unmanaged etcd at the location in the decision', async (t) => {
    const { volume, log, act } = anAgent();
    const place = 'default.etcd';
    volume.putData(CLUSTER, memberId(1), place);
    assert.deepEqual(await act(t, { ...BECAUSE, kind: 'take-in-data', memberId: memberId(1), place }), {
      kind: 'done',
    });
    assert.deepEqual(
      log.lines.map((line) => [line['level'], line['place']]),
      [['warn', place]],
    );
    assert.match(String(log.lines[0]?.['msg']), /adopted.*data\//);
    volume.putData(CLUSTER, memberId(2), 'other.etcd');
    await act(t, { ...BECAUSE, reason: 'ForeignData', kind: 'set-data-aside', place: 'other.etcd' });
    const left = await volume.store.read(t.signal);
    assert.deepEqual(left.kind === 'readable' && left.wal, {
      kind: 'present',
      clusterId: CLUSTER,
      memberId: memberId(1),
    });
  });

  it('fails without throwing if the volume is missing', async (t) => {
    const { volume, act } = anAgent();
    volume.makeUnreadable();
    const result = await act(t, { ...BECAUSE, kind: 'set-data-aside' });
    assert.ok(result.kind === 'failed');
    assert.match(result.why, /VOLUME_UNWRITABLE|refused a write/);
  });
});

describe('a swap of the record', () => {
  const claim = (resourceVersion: string): DecisionOf<'claim-seed'> & Decision => ({
    ...BECAUSE,
    kind: 'claim-seed',
    record: forming(),
    resourceVersion,
  });

  it('is done when it was written', async (t) => {
    const { cluster, act } = anAgent();
    assert.deepEqual(await act(t, claim('1')), { kind: 'done' });
    assert.deepEqual(parseFormationRecord(cluster.recordText() ?? ''), forming());
  });

  it('fails without a blind retry on a conflict or a lost acknowledgment', async (t) => {
    const { cluster, act } = anAgent();
    assert.equal((await act(t, claim('0'))).kind, 'failed');
    cluster.fail('lose-acks');
    assert.equal((await act(t, claim('1'))).kind, 'failed');
    assert.deepEqual(cluster.calls, ['swapRecord Forming', 'swapRecord Forming']);
  });
});

describe('a membership change', () => {
  const leaderUrl = aFakeEtcd().clientUrl(0);

  it('is one logged call to the leader', async (t) => {
    const { etcd, log, act } = anAgent();
    const peerUrl = etcd.peerUrl(2);
    assert.deepEqual(await act(t, { ...BECAUSE, kind: 'join-as-learner', peerUrl, voterUrl: leaderUrl }), {
      kind: 'done',
    });
    await etcd.join(2);
    assert.deepEqual(await act(t, { ...BECAUSE, kind: 'promote-self', memberId: memberId(2), leaderUrl }), {
      kind: 'done',
    });
    assert.deepEqual(await act(t, { ...BECAUSE, kind: 'hand-over', target: memberId(1), leaderUrl }), {
      kind: 'done',
    });
    assert.deepEqual(await act(t, { ...BECAUSE, kind: 'remove-orphan', memberId: memberId(2), leaderUrl }), {
      kind: 'done',
    });
    assert.deepEqual(
      log.lines.map((line) => line['membershipCall']),
      ['MemberAdd', 'MemberPromote', 'MoveLeader', 'MemberRemove'],
    );
    assert.equal(etcd.calls.length, 4);
  });

  it('removes a lost identity by its ID', async (t) => {
    const { etcd, act } = anAgent();
    await act(t, { ...BECAUSE, kind: 'remove-lost-identity', memberId: memberId(1), leaderUrl });
    assert.deepEqual(etcd.calls, ['remove a1']);
  });

  it('corrects a peer URL with one MemberUpdate', async (t) => {
    const { etcd, log, act } = anAgent();
    const peerUrl = 'http://demo-1:2380';
    const correction = {
      ...BECAUSE,
      kind: 'correct-peer-url',
      memberId: memberId(1),
      peerUrl,
      leaderUrl,
    } as const;
    assert.deepEqual(await act(t, correction), { kind: 'done' });
    assert.deepEqual(etcd.calls, [`update a1 ${peerUrl}`]);
    assert.equal(log.lines[0]?.['membershipCall'], 'MemberUpdate');
    assert.equal(log.lines[0]?.['peerUrl'], peerUrl);
    const taken = { ...correction, memberId: memberId(0) };
    assert.deepEqual(await act(t, taken), { kind: 'refused', refusal: 'already-listed' });
  });

  it('reports a rejection with its reason, and a missing response as a failure, without retrying', async (t) => {
    const { etcd, act } = anAgent();
    const promotion: Decision = { ...BECAUSE, kind: 'promote-self', memberId: memberId(1), leaderUrl };
    assert.deepEqual(await act(t, promotion), { kind: 'refused', refusal: 'not-a-learner' });
    etcd.freeze(0);
    assert.deepEqual(await act(t, promotion), { kind: 'failed', why: '4 DEADLINE_EXCEEDED' });
    assert.equal(etcd.calls.length, 2);
  });
});

describe('housekeeping', () => {
  it('flushes a change of voters to disk, and starts a hash comparison without waiting for it', async (t) => {
    const { etcd, act, compared } = anAgent();
    const clientUrls = [etcd.clientUrl(0), etcd.clientUrl(1)];
    const decision: Decision = { ...BECAUSE, kind: 'compare-hashes', membershipKey: 'a0,a1', clientUrls };
    assert.deepEqual(await act(t, decision), { kind: 'done' });
    assert.deepEqual(compared, [['a0,a1', ...clientUrls]]);
    const { names, ordinal } = anAgentConfig();
    assert.deepEqual(etcd.calls, [`flush ${clientUrlOf(names, ordinal)}`]);
  });

  it('defragments one member, and disarms alarms through the local etcd', async (t) => {
    const { etcd, act } = anAgent();
    const clientUrl = etcd.clientUrl(0);
    assert.deepEqual(await act(t, { ...BECAUSE, kind: 'defragment', clientUrl }), { kind: 'done' });
    assert.equal((await act(t, { ...BECAUSE, kind: 'disarm-space-alarm' })).kind, 'failed');
    assert.equal((await act(t, { ...BECAUSE, kind: 'disarm-corrupt-alarm' })).kind, 'failed');
    assert.deepEqual(etcd.calls, [
      `defragment ${clientUrl}`,
      'disarm NOSPACE http://demo-1.demo-peer.default.svc.cluster.local:2379',
      'disarm CORRUPT http://demo-1.demo-peer.default.svc.cluster.local:2379',
    ]);
  });
});

const { volumeId: _unused, ...MARKER } = aMarker();
const AT_LEADER = { leaderUrl: aFakeEtcd().clientUrl(0), memberId: memberId(1) };
const SWAP = { record: forming(), resourceVersion: '1' };

/** The fields of one decision of each mutating kind. */
const MUTATING: Readonly<Record<Exclude<Decision['kind'], 'wait' | 'stay-out' | 'settled'>, object>> = {
  'write-marker': { marker: MARKER },
  'set-data-aside': {},
  'stop-etcd': {},
  'take-in-data': { memberId: memberId(1), place: 'default.etcd' },
  'take-back-data': { memberId: memberId(1), place: 'quarantine/1-DataDiscarded' },
  'take-restored-data': { source: RESTORE },
  'prune-quarantine': { keep: 0 },
  'claim-seed': SWAP,
  'block-formation': SWAP,
  seal: SWAP,
  resume: RESUME,
  seed: SEED,
  'start-joined': { ...RESUME, initialCluster: [] },
  'join-as-learner': { peerUrl: 'http://demo-3:2380', voterUrl: AT_LEADER.leaderUrl },
  'remove-lost-identity': AT_LEADER,
  'promote-self': AT_LEADER,
  'remove-orphan': AT_LEADER,
  'correct-peer-url': { ...AT_LEADER, peerUrl: 'http://demo-1:2380' },
  'hand-over': { ...AT_LEADER, target: memberId(1) },
  'compare-hashes': { membershipKey: 'a0', clientUrls: [] },
  defragment: { clientUrl: AT_LEADER.leaderUrl },
  'raise-space-alarm': AT_LEADER,
  'disarm-space-alarm': {},
  'disarm-corrupt-alarm': {},
};

describe('with a view that is outdated because the process stalled (F66)', () => {
  for (const [kind, fields] of Object.entries(MUTATING)) {
    it(`${kind} is skipped`, async (t) => {
      const { clock, gate, etcd, cluster, volume, act, compared, stopped } = anAgent();
      gate.ask();
      volume.putMarker(aMarker());
      clock.advance(60_000);
      const decision = { ...BECAUSE, ...fields, kind } as Decision;
      assert.deepEqual(await act(t, decision), { kind: 'outdated', ageMs: 60_000 });
      const done = [
        ...gate.documents,
        ...etcd.calls,
        ...cluster.calls,
        ...volume.operations,
        ...compared,
        ...stopped,
      ];
      assert.deepEqual(done, []);
    });
  }
});

describe('a volume change for a restore', () => {
  const TAKE: Decision = { ...BECAUSE, kind: 'take-restored-data', source: RESTORE };

  it('installs the restored data once the download is complete', async (t) => {
    const { volume, act, fetched } = anAgent();
    assert.deepEqual(await act(t, TAKE), { kind: 'done' });
    assert.deepEqual([fetched, volume.operations], [[RESTORE.url], ['taken in restored']]);
  });

  it('fails with its own reason and changes nothing if space is insufficient', async (t) => {
    const { volume, deps } = anAgent();
    const fetchRestored: PerformDeps['fetchRestored'] = async () => ({ kind: 'no-room', why: 'It is full.' });
    assert.deepEqual(await perform({ ...deps, fetchRestored }, aMemberView(), TAKE, t.signal), {
      kind: 'failed',
      reason: 'RestoreLacksRoom',
      why: 'It is full.',
    });
    assert.deepEqual(volume.operations, []);
  });

  it('quarantines data for a generation, and moves it back', async (t) => {
    const { volume, act } = anAgent();
    volume.putMarker(aMarker());
    volume.putData(CLUSTER, memberId(1));
    const aside: Decision = { ...BECAUSE, kind: 'set-data-aside', reason: 'DataDiscarded', generation: 2 };
    await act(t, aside);
    const before = await volume.store.read(t.signal);
    const copy = before.kind === 'readable' ? before.discarded?.[0] : undefined;
    assert.equal(copy?.generation, 2);
    await act(t, { ...BECAUSE, kind: 'take-back-data', memberId: memberId(1), place: copy.place });
    const after = await volume.store.read(t.signal);
    assert.equal(after.kind === 'readable' && after.wal.kind, 'present');
  });
});

describe('a decision to do nothing', () => {
  it('does nothing', async (t) => {
    const { etcd, cluster, volume, act } = anAgent();
    for (const kind of ['wait', 'stay-out', 'settled'] as const) {
      assert.deepEqual(await act(t, { ...BECAUSE, kind }), { kind: 'done' });
    }
    assert.deepEqual([...etcd.calls, ...cluster.calls, ...volume.operations], []);
  });
});
