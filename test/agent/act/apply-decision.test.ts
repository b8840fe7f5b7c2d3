import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { GateState } from '../../../src/adapters/etcd/startup-gate-interface.ts';
import {
  type ApplyDecisionDeps,
  abortOnEtcdRestart,
  applyDecision,
} from '../../../src/agent/act/apply-decision.ts';
import type { Decision, DecisionOf } from '../../../src/model/agent-decision.ts';
import { parseFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { clientUrlOf } from '../../../src/model/member-names-and-urls.ts';
import { anAgentConfig } from '../../support/agent-config-fixture.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';
import {
  aMarker,
  aMemberView,
  CLUSTER,
  forming,
  memberId,
  RESTORE,
} from '../../support/member-view-fixture.ts';
import { anAgent, BECAUSE, RESUME, SEED } from './apply-decision-fixture.ts';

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
    assert.deepEqual(
      await act(t, { ...BECAUSE, kind: 'remove-orphan', memberId: memberId(2), voterUrl: leaderUrl }),
      {
        kind: 'done',
      },
    );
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
    const decision: Decision = {
      ...BECAUSE,
      kind: 'compare-hashes',
      membershipKey: 'a0,a1',
      clientUrls,
      raftIndex: 9n,
    };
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
  'test-start': {},
  'install-snapshot': { file: '1.snap.db' },
  'delete-temporary-files': {},
  'commit-removal': { memberId: memberId(1) },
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
  'remove-orphan': { memberId: AT_LEADER.memberId, voterUrl: AT_LEADER.leaderUrl },
  'correct-peer-url': { ...AT_LEADER, peerUrl: 'http://demo-1:2380' },
  'hand-over': { ...AT_LEADER, target: memberId(1) },
  'compare-hashes': { membershipKey: 'a0', clientUrls: [] },
  defragment: { clientUrl: AT_LEADER.leaderUrl },
  'raise-space-alarm': AT_LEADER,
  'trigger-snapshot': { entries: 1 },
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
    const fetchRestored: ApplyDecisionDeps['fetchRestored'] = async () => ({
      kind: 'no-room',
      why: 'It is full.',
    });
    assert.deepEqual(await applyDecision({ ...deps, fetchRestored }, aMemberView(), TAKE, t.signal), {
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

const IDLE: GateState = { kind: 'idle' };
const ASKED: GateState = { kind: 'asked', sinceMs: 0 };

it('aborts long-running work as soon as etcd waits for its configuration', async (t) => {
  const states = [IDLE, IDLE, ASKED];
  const deps = { gate: { state: () => states.shift() ?? ASKED }, clock: { pause: async () => undefined } };
  const result = await abortOnEtcdRestart(deps, t.signal, async (scope) => {
    const { promise, resolve } = Promise.withResolvers<string>();
    scope.addEventListener('abort', () => resolve('aborted'));
    return promise;
  });
  assert.equal(result, 'aborted');
  assert.equal(states.length, 0);
});

it('returns the result of work that finishes, and stops polling the gate', async (t) => {
  let polls = 0;
  const gate = {
    state: () => {
      polls += 1;
      return IDLE;
    },
  };
  const pause = (_ms: number, scope: AbortSignal): Promise<void> =>
    new Promise((resolve) => scope.addEventListener('abort', () => resolve()));
  assert.equal(await abortOnEtcdRestart({ gate, clock: { pause } }, t.signal, async () => 'done'), 'done');
  assert.equal(polls, 1);
});
