import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Performed } from '../../../src/agent/act/action-result.ts';
import { createMembershipCalls } from '../../../src/agent/act/membership-calls.ts';
import { type PerformDeps, perform } from '../../../src/agent/act/perform.ts';
import { createAgentMetrics } from '../../../src/agent/agent-metrics.ts';
import { RULES } from '../../../src/agent/decide/rules.ts';
import type { Decision, DecisionOf } from '../../../src/model/decision.ts';
import { parseFormationRecord } from '../../../src/model/formation-record.ts';
import type { Marker } from '../../../src/model/marker.ts';
import type { MemberView } from '../../../src/model/member-view.ts';
import { clientUrlOf, peerUrlOf } from '../../../src/model/naming.ts';
import { quotaFitting } from '../../../src/model/space-budget.ts';
import type { Volume } from '../../../src/model/volume.ts';
import { aManualClock } from '../../support/a-clock.ts';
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
} from '../../support/a-member-view.ts';
import { anAgentConfig } from '../../support/an-agent-config.ts';
import { captureLog } from '../../support/captured-log.ts';
import { aFakeClusterApi } from '../../support/fake-cluster-api.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';
import { aFakeGate } from '../../support/fake-gate.ts';
import { aFakeVolume } from '../../support/fake-volume-store.ts';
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
  ): Promise<Performed> => perform(deps, view, decision, t.signal);
  return { deps, clock, gate, etcd, cluster, volume, log, act, compared, stopped, fetched };
}

function readable(marker: Marker): Extract<Volume, { kind: 'readable' }> {
  const volume = dataVolume(marker);
  assert.ok(volume.kind === 'readable');
  return volume;
}

describe('letting etcd start', () => {
  it('writes to the volume that it may vote, before the gate is answered', async (t) => {
    const { gate, volume, act } = anAgent();
    gate.ask();
    volume.putMarker(aMarker({ released: false }));
    const answer = gate.answer;
    gate.answer = (document) => {
      volume.story.push('gate answered');
      return answer(document);
    };
    const volumeSeen = emptyVolume({ clusterId: null, released: false });
    assert.deepEqual(await act(t, SEED, aMemberView({ volume: volumeSeen })), { kind: 'answered-gate' });
    assert.deepEqual(volume.story, ['marker released', 'gate answered']);
  });

  it('keeps everything else the marker said', async (t) => {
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

  it('keeps a note on the log, but not for an etcd that may prove it wrong', async (t) => {
    const noteAfter = async (logCleanFor: number, released: boolean): Promise<unknown> => {
      const { gate, volume, act } = anAgent();
      gate.ask();
      const marker = aMarker({ released, logCleanFor });
      volume.putMarker(marker);
      const seen = dataVolume({ released, logCleanFor });
      assert.deepEqual(await act(t, RESUME, aMemberView({ volume: seen })), { kind: 'answered-gate' });
      const now = await volume.store.read(t.signal);
      return now.kind === 'readable' && now.marker.kind === 'present' && now.marker.marker.logCleanFor;
    };
    assert.equal(await noteAfter(6, false), 6);
    assert.equal(await noteAfter(6, true), 6);
    assert.equal(await noteAfter(7, false), undefined);
    assert.equal(await noteAfter(7, true), undefined);
  });

  it('notes the quota that it gives etcd on a volume which does not hold the one that is wanted', async (t) => {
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

  it('gives etcd the number of entries to a snapshot that was decided on', async (t) => {
    const { gate, act } = anAgent();
    gate.ask();
    await act(t, { ...RESUME, snapshotCount: 11 }, aMemberView({ volume: dataVolume() }));
    assert.equal(JSON.parse(gate.documents[0] ?? '')['snapshot-count'], 11);
  });

  it('does not answer the gate when the volume refuses the marker', async (t) => {
    const { gate, volume, act } = anAgent();
    gate.ask();
    volume.fill();
    const performed = await act(t, SEED, aMemberView({ volume: emptyVolume({ released: false }) }));
    assert.ok(performed.kind === 'failed');
    assert.match(performed.why, /ENOSPC.*free or enlarge it/);
    assert.equal(gate.state().kind, 'asked', 'etcd goes on waiting');
    assert.deepEqual(gate.documents, []);
  });

  it('writes nothing for a member that has started before', async (t) => {
    const { gate, volume, act } = anAgent();
    gate.ask();
    volume.fill();
    assert.deepEqual(await act(t, RESUME, aMemberView({ volume: dataVolume() })), { kind: 'answered-gate' });
    assert.deepEqual(volume.story, []);
  });

  it('is nothing that has happened when etcd gave up waiting', async (t) => {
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
    it(`gives etcd the configuration of its member to ${kind}`, async (t) => {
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
  it('writes the marker, sets data aside, prunes what was set aside', async (t) => {
    const { volume, act } = anAgent();
    const { volumeId: _unused, ...marker } = aMarker();
    volume.putData(CLUSTER, memberId(1));
    assert.deepEqual(await act(t, { ...BECAUSE, kind: 'write-marker', marker }), { kind: 'done' });
    assert.deepEqual(await act(t, { ...BECAUSE, reason: 'RemovedData', kind: 'set-data-aside' }), {
      kind: 'done',
    });
    assert.deepEqual(await act(t, { ...BECAUSE, kind: 'prune-quarantine', keep: 0 }), { kind: 'done' });
    assert.deepEqual(volume.story, ['marker', 'aside RemovedData', 'pruned 1']);
  });

  it('says in the log where data went', async (t) => {
    const { log, act } = anAgent();
    await act(t, { ...BECAUSE, reason: 'ForeignData', kind: 'set-data-aside' });
    assert.deepEqual(log.lines, [
      { level: 'warn', place: 'quarantine/1-ForeignData', msg: 'data set aside' },
    ]);
  });

  it('sets aside and takes in what a plain etcd left, where the decision found it', async (t) => {
    const { volume, log, act } = anAgent();
    const place = 'default.etcd';
    volume.putData(CLUSTER, memberId(1), place);
    assert.deepEqual(await act(t, { ...BECAUSE, kind: 'take-in-data', memberId: memberId(1), place }), {
      kind: 'done',
    });
    assert.deepEqual(log.lines, [{ level: 'warn', place, msg: 'data of a plain etcd moved to data/' }]);
    volume.putData(CLUSTER, memberId(2), 'other.etcd');
    await act(t, { ...BECAUSE, reason: 'ForeignData', kind: 'set-data-aside', place: 'other.etcd' });
    const left = await volume.store.read(t.signal);
    assert.deepEqual(left.kind === 'readable' && left.wal, {
      kind: 'present',
      clusterId: CLUSTER,
      memberId: memberId(1),
    });
  });

  it('fails, and throws nothing, when the volume is gone', async (t) => {
    const { volume, act } = anAgent();
    volume.takeAway();
    const performed = await act(t, { ...BECAUSE, kind: 'set-data-aside' });
    assert.ok(performed.kind === 'failed');
    assert.match(performed.why, /VOLUME_UNWRITABLE|refused a write/);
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

  it('has failed, and is not made again blindly, on a conflict or without an acknowledgement', async (t) => {
    const { cluster, act } = anAgent();
    assert.equal((await act(t, claim('0'))).kind, 'failed');
    cluster.fail('lose-acks');
    assert.equal((await act(t, claim('1'))).kind, 'failed');
    assert.deepEqual(cluster.calls, ['swapRecord Forming', 'swapRecord Forming']);
  });
});

describe('a change of the membership', () => {
  const leaderUrl = aFakeEtcd().clientUrl(0);

  it('is one call to the leader, counted in the log', async (t) => {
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

  it('corrects a peer URL by one MemberUpdate', async (t) => {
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

  it('that etcd refuses says why, and one without an answer has failed; neither is made again', async (t) => {
    const { etcd, act } = anAgent();
    const promotion: Decision = { ...BECAUSE, kind: 'promote-self', memberId: memberId(1), leaderUrl };
    assert.deepEqual(await act(t, promotion), { kind: 'refused', refusal: 'not-a-learner' });
    etcd.freeze(0);
    assert.deepEqual(await act(t, promotion), { kind: 'failed', why: '4 DEADLINE_EXCEEDED' });
    assert.equal(etcd.calls.length, 2);
  });
});

describe('housekeeping', () => {
  it('has a change of the voters on disk, begins to compare hashes, and does not wait for that', async (t) => {
    const { etcd, act, compared } = anAgent();
    const clientUrls = [etcd.clientUrl(0), etcd.clientUrl(1)];
    const decision: Decision = { ...BECAUSE, kind: 'compare-hashes', membershipKey: 'a0,a1', clientUrls };
    assert.deepEqual(await act(t, decision), { kind: 'done' });
    assert.deepEqual(compared, [['a0,a1', ...clientUrls]]);
    const { names, ordinal } = anAgentConfig();
    assert.deepEqual(etcd.calls, [`flush ${clientUrlOf(names, ordinal)}`]);
  });

  it('defragments one member and lifts the alarm through its own etcd', async (t) => {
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

/** One decision of each kind that changes anything. */
const CHANGING: Readonly<Record<Exclude<Decision['kind'], 'wait' | 'stay-out' | 'settled'>, object>> = {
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

describe('on a view that is old, since the process stood still (F66)', () => {
  for (const [kind, fields] of Object.entries(CHANGING)) {
    it(`${kind} is not done`, async (t) => {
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
        ...volume.story,
        ...compared,
        ...stopped,
      ];
      assert.deepEqual(done, []);
    });
  }
});

describe('a change of the volume for a restore', () => {
  const TAKE: Decision = { ...BECAUSE, kind: 'take-restored-data', source: RESTORE };

  it('makes the data of a backup the member’s once all of it is there', async (t) => {
    const { volume, act, fetched } = anAgent();
    assert.deepEqual(await act(t, TAKE), { kind: 'done' });
    assert.deepEqual([fetched, volume.story], [[RESTORE.url], ['taken in restored']]);
  });

  it('fails under a reason of its own where there is no room, and touches nothing', async (t) => {
    const { volume, deps } = anAgent();
    const fetchRestored: PerformDeps['fetchRestored'] = async () => ({ kind: 'no-room', why: 'It is full.' });
    assert.deepEqual(await perform({ ...deps, fetchRestored }, aMemberView(), TAKE, t.signal), {
      kind: 'failed',
      reason: 'RestoreLacksRoom',
      why: 'It is full.',
    });
    assert.deepEqual(volume.story, []);
  });

  it('sets data aside for a generation, and takes it back', async (t) => {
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
    assert.deepEqual([...etcd.calls, ...cluster.calls, ...volume.story], []);
  });
});
