import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { statusesOfVoters } from '../../../src/agent/observe/query-voters-for-membership.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';
import { aMember, aQuorum, memberId } from '../../support/member-view-fixture.ts';

describe('the status of the voters', () => {
  const etcd = aFakeEtcd(4);
  const at = (ordinal: number) => ({ clientUrls: [etcd.clientUrl(ordinal)] });

  it('is requested only from voters whose peer port responds', async (t) => {
    etcd.kill(2);
    const members = [
      aMember(0, at(0)),
      aMember(1, { ...at(1), contact: { kind: 'refuses' } }),
      aMember(2, at(2)),
      aMember(3, { ...at(3), isLearner: true }),
      aMember(5, { clientUrls: [] }),
    ];
    const statuses = await statusesOfVoters(etcd, aQuorum(members), false, t.signal);
    assert.deepEqual([...statuses.keys()], [memberId(0)]);
    assert.deepEqual(etcd.calls, [`status ${etcd.clientUrl(0)}`, `status ${etcd.clientUrl(2)}`]);
  });

  it('records a voter that did not confirm the end of its compaction', async (t) => {
    const flushCompaction = async () => ({ kind: 'unknown', why: 'too slow' }) as const;
    const deps = { maintenance: { ...etcd.maintenance, flushCompaction } };
    const statuses = await statusesOfVoters(deps, aQuorum([aMember(0, at(0))]), true, t.signal);
    assert.equal(statuses.get(memberId(0))?.flushError, 'too slow');
  });

  it('is empty without a quorum', async (t) => {
    const statuses = await statusesOfVoters(etcd, { kind: 'unasked' }, false, t.signal);
    assert.equal(statuses.size, 0);
  });
});
