/** The ConfigMaps here are as commit c71bb81 wrote them. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { CLUSTER, formed, unformed } from '../../support/member-view-fixture.ts';
import { aRequest, RESTORED, RestoreRun, SERVING_JOB, someMembers } from './restore-driver.ts';

const { url, listSha256 } = SERVING_JOB;
const replaces = { clusterId: CLUSTER, generation: 1, at: '2026-03-01T11:59:00.000Z' };
const restore = JSON.stringify({ generation: 2, by: 'uid-back', url, listSha256, bytes: 1_000, replaces });
const CUT_OVER = {
  record: formatFormationRecord({ ...unformed(), phase: 'Unformed', generation: 2, discarding: true }),
  restore,
};

function upgraded(data: Record<string, string>, request = aRequest('back')): RestoreRun {
  const run = new RestoreRun(request, {
    members: someMembers({ runs: 'nothing' }),
    servedClusterIds: [],
    quorum: 'unclear',
  });
  // A Job of format 1 does not report a cluster ID.
  const { clusterId: _unknown, ...prepared } = SERVING_JOB.data;
  return Object.assign(run, { data, job: { ...SERVING_JOB, data: prepared } });
}

describe('a restore of format 1', () => {
  it('completes after its cutover, and its keys stay as they were', () => {
    const run = upgraded(CUT_OVER);
    assert.equal(run.settle(), 'Seeding Seeding');
    run.commit();
    assert.equal(run.settle({ servedClusterIds: [RESTORED] }), 'Completed Completed');
    assert.equal(run.data['restore'], restore);
  });

  it('is rolled back if it was abandoned between the old and the new data', () => {
    const result = { outcome: 'Failed', reason: 'JobFailed', at: replaces.at } as const;
    const run = upgraded(CUT_OVER, aRequest('back', { result }));
    assert.equal(run.settle(), 'Failed TakenBack');
    assert.deepEqual(run.facts.stored.formation, formed({ generation: 3 }));
  });

  it('ends a rollback that waited for a quorum', () => {
    const data = {
      record: formatFormationRecord(formed({ generation: 3 })),
      restore,
      return: '{"generation":3,"fromGeneration":1}',
    };
    assert.equal(upgraded(data).settle(), 'Failed TakenBack');
  });

  it('keeps the survivors of a recovery fenced, and releases them if that recovery is gone', () => {
    const data = {
      record: formatFormationRecord(formed()),
      hold: '{"generation":1,"by":"uid-back","members":["demo-0"]}',
    };
    const running = upgraded(
      data,
      aRequest('back', { kind: 'Survivor', survivor: 'Newest', requiresQuorumLoss: true }),
    );
    assert.equal(running.settle(), 'Fencing MembersStop');
    assert.deepEqual(running.facts.stored.hold?.members, ['demo-0']);
    const gone = Object.assign(upgraded(data), { requests: [] });
    gone.settle();
    assert.equal(gone.facts.stored.hold, undefined);
  });

  it('does not run again when its finished object is re-created after the upgrade', () => {
    const result = { outcome: 'Completed', reason: 'Completed', at: replaces.at } as const;
    const run = upgraded(
      { record: formatFormationRecord(formed({ generation: 2 })), restore },
      aRequest('back', { result }),
    );
    run.settle();
    run.requests = [aRequest('back', { uid: 'again' })];
    assert.equal(run.settle(), 'Completed Completed');
    assert.ok((run.facts.stored.restores?.revisionFloor ?? 0) > 1e9);
  });
});
