/** A cluster has lost its quorum: a restore takes the data of a member that is left. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { LogEnd } from '../../../src/model/last-entry.ts';
import type { Survivor } from '../../../src/operator/members/survivors.ts';
import type { ObservedRestore, ObservedTarget } from '../../../src/operator/restores/observed-restore.ts';
import { planRestore } from '../../../src/operator/restores/plan-restore.ts';
import { formed } from '../../support/a-member-view.ts';

const NOW_MS = Date.parse('2026-03-01T12:00:00Z');
const DATA = {
  url: 'http://10.0.0.9:2384',
  listSha256: 'a'.repeat(64),
  bytes: 64_000_000,
  member: 'demo-2',
};
const OLDER = { term: 3n, index: 900n };
const NEWER = { term: 4n, index: 812n };

function left(ordinal: number, last: LogEnd | undefined, isHeld = true): Survivor {
  return { name: `demo-${ordinal}`, ordinal, maxLearners: 3, isHeld, last };
}

function lost(changes: Partial<ObservedTarget> = {}): ObservedTarget {
  return {
    record: formed(),
    restore: undefined,
    returned: undefined,
    hold: undefined,
    survivors: [left(1, OLDER, false), left(2, NEWER, false)],
    outdatedPods: [],
    unablePods: [],
    isWhole: false,
    hasQuorum: false,
    // Of five members.
    quorum: 3,
    readyPods: [],
    isServed: false,
    whyNoCertificates: undefined,
    madeBy: undefined,
    ...changes,
  };
}

const HOLD = { generation: 1, by: 'uid-back', members: ['demo-1', 'demo-2'] };
const HELD = lost({ hold: HOLD, survivors: [left(1, OLDER), left(2, NEWER)] });

function observed(changes: Partial<ObservedRestore> = {}): ObservedRestore {
  return {
    nowMs: NOW_MS,
    namespace: 'shop',
    name: 'back',
    uid: 'uid-back',
    generation: 1,
    isDeleted: false,
    isHeld: true,
    spec: { clusterName: 'demo', survivor: 'Newest', restoreType: 'Replace' },
    invalid: undefined,
    status: {},
    job: undefined,
    backupProblem: undefined,
    cluster: lost(),
    heldOthers: [],
    ...changes,
  };
}

function told(changes: Partial<ObservedRestore>): readonly (string | undefined)[] {
  const plan = planRestore(observed(changes));
  assert.ok(plan.kind === 'report', plan.kind);
  const [said] = plan.status.conditions ?? [];
  return [plan.status.phase, said?.reason, said?.message];
}

describe('a recovery from a lost quorum', () => {
  it('is kept as an object before any member is asked to wait', () => {
    assert.deepEqual(planRestore(observed({ isHeld: false })), { kind: 'hold' });
    assert.deepEqual(planRestore(observed()), { kind: 'write-record', record: undefined, hold: HOLD });
  });

  it('changes nothing while a quorum serves, nobody is left, or an agent cannot say what it has', () => {
    assert.deepEqual(told({ cluster: lost({ hasQuorum: true }) }).slice(0, 2), ['Failed', 'QuorumServes']);
    assert.deepEqual(told({ cluster: lost({ survivors: [] }) }).slice(0, 2), ['Pending', 'NobodyHeard']);
    const [phase, reason, message] = told({ cluster: lost({ survivors: [left(1, undefined, false)] }) });
    assert.deepEqual([phase, reason], ['Pending', 'AgentsNotReady']);
    assert.match(message ?? '', /`kubectl --namespace shop delete pod demo-1`/);
  });

  it('restarts whoever runs on, and waits for all whom it has heard', () => {
    const one = { ...HELD, survivors: [left(1, OLDER), left(2, NEWER, false)] };
    assert.deepEqual(planRestore(observed({ cluster: one })), { kind: 'restart-pods', pods: ['demo-2'] });
    const silent = { ...HELD, survivors: [left(1, OLDER)] };
    const [, reason, message] = told({ cluster: silent });
    assert.equal(reason, 'MembersStop');
    assert.match(message ?? '', /Waiting for demo-2,/);
  });

  it('names the newest log and its reason before anything is made of it', () => {
    const [phase, reason, message = ''] = told({ cluster: HELD });
    assert.deepEqual([phase, reason], ['Restoring', 'SurvivorChosen']);
    assert.match(
      message,
      /^demo-2 has the newest log.* demo-1 \(term 3, entry 900\), demo-2 \(term 4, entry 812\)\.$/,
    );
    const said = { type: 'Ready', status: 'False', reason: 'SurvivorChosen', message } as const;
    const conditions = [{ ...said, lastTransitionTime: '' }];
    const status = { phase: 'Restoring', conditions } as const;
    assert.deepEqual(planRestore(observed({ cluster: HELD, status })), { kind: 'make-data' });
  });

  it('takes the member that is named, whatever the others have or say', () => {
    const spec = { ...observed().spec, survivor: 'demo-1' };
    const cluster = { ...HELD, quorum: 1, survivors: [left(1, OLDER)] };
    assert.match(told({ spec, cluster })[2] ?? '', /^demo-1 is named in the spec/);
  });

  it('ends where no log can be read', () => {
    const cluster = { ...HELD, survivors: [left(1, { unreadable: 'EIO' }), left(2, { unreadable: 'EIO' })] };
    assert.deepEqual(told({ cluster }).slice(0, 2), ['Failed', 'NoSurvivor']);
  });

  it('has the member begin whose data it is, and is served by it alone', () => {
    const status = { phase: 'Restoring', data: DATA } as const;
    const plan = planRestore(observed({ cluster: HELD, status }));
    assert.ok(plan.kind === 'write-record' && plan.restore !== undefined);
    assert.deepEqual([plan.restore.seed, plan.afterBackup], [2, false]);
    const record = { ...formed(), generation: 2 };
    const cluster = { ...HELD, record, restore: plan.restore, isServed: true };
    assert.deepEqual(told({ cluster, status }).slice(0, 2), ['Joining', 'QuorumServes']);
  });

  it('gives up at every step once a quorum serves, or is back, and waits while one may serve', () => {
    const steps = [
      { cluster: lost() },
      { cluster: HELD },
      { cluster: HELD, status: { phase: 'Restoring', data: DATA } as const },
    ];
    for (const step of steps) {
      const { cluster } = step;
      assert.deepEqual(told({ ...step, cluster: { ...cluster, hasQuorum: true } }).slice(0, 2), [
        'Failed',
        'QuorumServes',
      ]);
      assert.deepEqual(told({ ...step, cluster: { ...cluster, readyPods: ['demo-0'] } }).slice(0, 2), [
        'Pending',
        'MembersReady',
      ]);
      const survivors = [left(0, OLDER), left(1, OLDER), left(2, NEWER)];
      assert.deepEqual(told({ ...step, cluster: { ...cluster, survivors } }).slice(0, 2), [
        'Failed',
        'QuorumLeft',
      ]);
      const rolledBack = survivors.map((each, at) => (at < 2 ? { ...each, rolledBackFrom: 900n } : each));
      const plan = planRestore(observed({ ...step, cluster: { ...cluster, survivors: rolledBack } }));
      assert.ok(plan.kind !== 'report' || plan.status.phase !== 'Failed', 'old copies are no quorum');
    }
  });

  it('gives up before it loses what a member has that came back with a newer log', () => {
    const status = { phase: 'Restoring', data: { ...DATA, member: 'demo-1' } } as const;
    const cluster = { ...HELD, hold: { ...HOLD, members: ['demo-1'] } };
    const [phase, reason, message] = told({ cluster, status });
    assert.deepEqual([phase, reason], ['Failed', 'NewerSurvivor']);
    assert.match(
      message ?? '',
      /demo-2 \(term 4, entry 812\).*`kubectl --namespace shop delete etcdrestore back`/,
    );
    const spec = { ...observed().spec, survivor: 'demo-1' };
    assert.equal(planRestore(observed({ cluster, status, spec })).kind, 'write-record');
    const unsaid = { ...cluster, survivors: [left(1, OLDER), left(2, undefined)] };
    assert.deepEqual(told({ cluster: unsaid, status }).slice(0, 2), ['Pending', 'AgentsNotReady']);
    const older = { ...cluster, survivors: [left(1, NEWER), left(2, OLDER)] };
    assert.equal(planRestore(observed({ cluster: older, status })).kind, 'write-record');
  });

  it('follows another one that was declared at the same time', () => {
    const heldOthers = [{ name: 'first', uid: 'uid-first' }];
    const cluster = lost({ hold: { ...HOLD, by: 'uid-first' } });
    assert.deepEqual(told({ cluster, heldOthers }).slice(0, 2), ['Pending', 'AnotherRestore']);
    assert.equal(planRestore(observed({ cluster })).kind, 'write-record', 'once that is gone');
    const restore = { generation: 1, url: DATA.url, listSha256: DATA.listSha256, by: 'uid-first' };
    assert.deepEqual(told({ cluster: lost({ restore }), heldOthers }).slice(0, 2), [
      'Pending',
      'AnotherRestore',
    ]);
  });

  it('lets the members go on when it fails or is deleted before', () => {
    const goOn = { kind: 'write-record', record: undefined, hold: 'none' };
    assert.deepEqual(planRestore(observed({ cluster: HELD, status: { phase: 'Failed' } })), goOn);
    assert.deepEqual(planRestore(observed({ cluster: HELD, isDeleted: true })), goOn);
    assert.deepEqual(planRestore(observed({ isDeleted: true })), { kind: 'let-go' });
  });
});
