import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { howToStop, membersToStop } from '../../../src/model/restore/members-to-stop.ts';
import { blocked, CLUSTER, formed, unformed } from '../../support/member-view-fixture.ts';
import { aRequest, RESTORED, RestoreRun, SERVING_JOB, someMembers } from './restore-driver.ts';

const STOPPED = {
  members: someMembers({ runs: 'nothing' }),
  servedClusterIds: [],
  quorum: 'unclear',
} as const;

function seeding(cluster = {}): RestoreRun {
  const run = new RestoreRun(aRequest('back'), cluster);
  assert.equal(run.serve(), 'Seeding MembersStop');
  assert.equal(run.settle(STOPPED), 'Seeding Seeding');
  return run;
}

describe('a Replace', () => {
  it('prepares the data and backs up the current data before it stops a member', () => {
    const run = new RestoreRun(aRequest('back'));
    run.isSafetyBackupRunning = true;
    assert.equal(run.settle(), 'Preparing start-job');
    assert.equal(run.serve(), 'BackingUp BackingUp');
    assert.deepEqual([run.facts.stored.formation, membersToStop(run.facts)], [formed(), []]);
    run.isSafetyBackupRunning = false;
    assert.equal(run.settle(), 'Seeding MembersStop');
    assert.equal(membersToStop(run.facts).length, 3);
  });

  it('records the StatefulSet that the data is built for', () => {
    const workload = { version: '3.5.35', replicas: 3, tls: 'client=tls,peer=tls' };
    assert.deepEqual(seeding({ workload }).facts.stored.restores?.active?.workload, workload);
  });

  it('completes only when all members serve the cluster ID that it produced', () => {
    const run = seeding();
    run.commit();
    assert.equal(run.settle({ servedClusterIds: [CLUSTER] }), 'Joining MembersJoin');
    assert.equal(run.settle({ servedClusterIds: [RESTORED], incomplete: 'demo-2' }), 'Joining QuorumServes');
    assert.equal(run.settle({ incomplete: undefined }), 'Completed Completed');
  });

  it('forgets the StatefulSet once a member serves, because edits then change it again', () => {
    const run = seeding({ workload: { version: '3.5.35', replicas: 3, tls: 'client=tls,peer=tls' } });
    run.commit();
    assert.equal(run.settle(), 'Joining MembersJoin');
    assert.ok(run.facts.stored.restores?.active?.workload);
    assert.equal(run.settle({ servedClusterIds: [RESTORED], incomplete: 'demo-2' }), 'Joining QuorumServes');
    assert.equal(run.facts.stored.restores?.active?.workload, undefined);
  });

  it('offers the data of a Job that was restarted, in the same generation', () => {
    const run = seeding();
    run.job = { kind: 'obsolete' };
    assert.equal(run.settle(), 'Seeding stop-job');
    run.job = { ...SERVING_JOB, url: 'http://10.0.0.10:2384' };
    run.settle();
    assert.partialDeepStrictEqual(run.facts.stored.source, { generation: 2, url: 'http://10.0.0.10:2384' });
  });

  it('pins the first selection, and never offers the data of another', () => {
    const run = new RestoreRun(aRequest('back'));
    const selection = { history: 'a1', snapshot: 'monday', revision: 7 };
    run.settle();
    run.job = { kind: 'working', progress: { reason: 'Downloading', message: '' }, selection };
    assert.equal(run.settle(), 'Preparing Downloading');
    for (const other of [{ ...selection, revision: 8 }, { ...selection, history: 'b2' }, undefined]) {
      run.job = { ...SERVING_JOB, selection: other };
      assert.equal(run.settle(), 'Preparing stop-job');
    }
    run.job = { ...SERVING_JOB, selection };
    assert.equal(run.settle(), 'Seeding MembersStop');
    run.job = { ...SERVING_JOB, url: 'http://10.0.0.10:2384', selection: { ...selection, revision: 8 } };
    assert.equal(run.settle(), 'Seeding stop-job');
    assert.partialDeepStrictEqual(run.facts.stored, {
      source: { url: SERVING_JOB.url },
      restores: { active: { selection } },
    });
  });

  const aborts: Record<string, (run: RestoreRun) => string> = {
    'it is cancelled': (run) => run.cancel(),
    'its time runs out': (run) => run.after(16),
    'its Job fails': (run) =>
      Object.assign(run, { job: { kind: 'failed', failure: { reason: 'JobFailed', message: '' } } }).settle(),
    'its object disappears': (run) => Object.assign(run, { requests: [] }).settle(),
  };
  for (const [cause, abort] of Object.entries(aborts)) {
    it(`rolls back before the commit if ${cause}`, () => {
      const run = seeding();
      assert.equal(abort(run), 'RollingBack TakingBack');
      assert.deepEqual(run.facts.stored.formation, formed({ generation: 3 }));
      assert.deepEqual(run.facts.stored.dataReturn, { generation: 3, fromGeneration: 1 });
      assert.equal(run.settle({ servedClusterIds: [CLUSTER] }), 'Failed TakenBack');
    });
  }

  it('ends its rollback without a quorum, and at size 0', () => {
    assert.equal(seeding({ quorum: 'lost' }).cancel(), 'Failed TakenBack');
    const hibernated = seeding();
    hibernated.settle({ size: 0, members: [] });
    hibernated.cancel();
    assert.equal(hibernated.after(4), 'Failed TakenBack');
  });

  it('is never rolled back after the commit', () => {
    for (const end of [(run: RestoreRun) => run.cancel(), (run: RestoreRun) => run.after(16)]) {
      const run = seeding();
      run.commit();
      run.settle();
      assert.equal(end(run), 'Failed NotServing');
      assert.partialDeepStrictEqual(run.facts.stored.formation, { clusterId: RESTORED, generation: 2 });
    }
  });

  it('waits for disk space before it stops a member, and a dry run reports that', () => {
    const full = { members: someMembers({ spareBytes: 10 }) };
    assert.equal(new RestoreRun(aRequest('back'), full).serve(), 'Preparing RestoreLacksRoom');
    assert.equal(
      new RestoreRun(aRequest('back', { isDryRun: true }), full).serve(),
      'Failed RestoreLacksRoom',
    );
  });

  it('does not assume that the data fits before any agent has reported', () => {
    const unreported = { members: someMembers({ runs: 'unknown', spareBytes: undefined }) };
    assert.equal(new RestoreRun(aRequest('back'), unreported).serve(), 'Preparing AgentsNotReady');
  });

  it('ends a dry run although the cluster is hibernated', () => {
    const run = new RestoreRun(aRequest('back', { isDryRun: true }), { size: 0, members: [] });
    assert.equal(run.serve(), 'DryRun DryRun');
  });

  it('changes nothing in a dry run', () => {
    const run = new RestoreRun(aRequest('back', { isDryRun: true }));
    assert.equal(run.serve(), 'DryRun DryRun');
    assert.deepEqual([run.facts.stored.formation, run.facts.stored.source], [formed(), undefined]);
  });

  it('starts above the revision of every earlier generation, even if no member reports one', () => {
    const run = seeding();
    run.commit();
    run.settle({ servedClusterIds: [RESTORED] });
    run.requests = [aRequest('second')];
    run.job = { kind: 'absent' };
    run.settle({ revision: 0, appliedIndex: 40 });
    assert.equal(run.facts.stored.restores?.active?.revisionFloor, SERVING_JOB.data.startRevision + 40);
  });

  it('never deletes a Pod with ephemeral data, even if its agent does not respond', () => {
    const run = new RestoreRun(aRequest('back'), {
      isEphemeral: true,
      members: someMembers({ canStopEtcd: true }),
    });
    run.serve();
    run.commit();
    run.settle({ members: someMembers() });
    assert.deepEqual(
      membersToStop(run.facts).map((member) => howToStop(member, run.facts)),
      Array(3).fill('signal-agent'),
    );
  });
});

describe('a New restore', () => {
  function offered(record = unformed()): RestoreRun {
    const run = new RestoreRun(aRequest('new', { kind: 'New' }), { ...STOPPED, members: [] });
    run.data = { record: formatFormationRecord(record) };
    run.serve();
    return run;
  }

  it('completes when the seed has committed its data', () => {
    const run = offered();
    run.commit();
    assert.equal(run.settle({ servedClusterIds: [RESTORED] }), 'Completed Completed');
  });

  it('fails if the cluster adopts old volumes instead', () => {
    const run = offered(blocked());
    assert.equal(run.settle(), 'Blocked FormationBlocked');
    run.commit(CLUSTER);
    assert.equal(run.settle({ servedClusterIds: [CLUSTER] }), 'Failed OtherData');
  });

  it('keeps the cluster from forming empty after it has failed', () => {
    const run = offered();
    assert.equal(run.after(61), 'Failed TimedOut');
    assert.equal(run.facts.stored.source?.generation, 1);
    assert.notEqual(run.facts.stored.source?.listSha256, SERVING_JOB.listSha256);
  });

  it('keeps a seed that already has the data from committing it after the restore has failed', () => {
    const run = offered();
    const seed = { ordinal: 0, podUid: 'pod', volumeId: 'volume', attempt: 1 };
    run.data = { ...run.data, record: formatFormationRecord({ ...unformed(), phase: 'Forming', seed }) };
    assert.equal(run.after(61), 'Failed TimedOut');
    const { formation, source } = run.facts.stored;
    assert.deepEqual([formation.phase, formation.generation, source?.generation], ['Unformed', 2, 2]);
  });
});
