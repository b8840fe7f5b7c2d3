import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdClusterStatus, MemberStatus } from '../../../../src/api/types/cluster-status.ts';
import {
  COUNTERS_WRITE_MS_MIN,
  MEMBERS_WRITE_MS_MIN,
  MESSAGES_WRITE_MS_MIN,
  statusChange,
} from '../../../../src/operator/cluster/status/throttle-status-writes.ts';
import fc from '../../../support/fast-check.ts';
import { anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { NOW_MS } from '../../../support/observed-objects-fixture.ts';
import { anyFormedCluster } from '../plan/arbitrary-formed-cluster.ts';

const fresh = anObservedCluster().status;
const written: EtcdClusterStatus = { ...fresh, lastUpdateTime: '2026-01-02T03:04:05Z' };

/** Returns the decision about `after`, `ms` milliseconds after the previous status was written. */
function changeAfter(ms: number, after: EtcdClusterStatus, before = written): string {
  const change = statusChange(before, after, NOW_MS + ms);
  return change.kind === 'later' ? `later ${change.afterMs}` : change.kind;
}

/** The same status with changes to the first member. */
function withMember(fields: Partial<MemberStatus>): EtcdClusterStatus {
  const [first = { name: 'demo-0' }, ...others] = fresh.members ?? [];
  return { ...fresh, members: [{ ...first, ...fields }, ...others] };
}

describe('a status', () => {
  it('is written the first time, with a timestamp', () => {
    assert.deepEqual(statusChange(undefined, fresh, NOW_MS), { kind: 'write', status: written });
  });

  it('is not written again while nothing changes', () => {
    assert.equal(changeAfter(0, fresh), 'none');
    assert.equal(changeAfter(10 * COUNTERS_WRITE_MS_MIN, fresh), 'none');
  });

  it('is written immediately when a field that users wait for changes', () => {
    const { clusterID: _, ...formless } = fresh;
    for (const after of [
      { ...fresh, phase: 'Scaling' as const },
      { ...fresh, observedGeneration: 2 },
      { ...fresh, conditions: fresh.conditions?.map((each) => ({ ...each, reason: 'Other' })) ?? [] },
      formless,
    ]) {
      assert.equal(changeAfter(1, after), 'write');
    }
  });

  it('is deferred briefly for member changes', () => {
    const { leader: _, ...leaderless } = fresh;
    for (const after of [
      { ...fresh, readyReplicas: 2 },
      withMember({ role: 'Voter' }),
      withMember({ reason: 'QuorumLost' }),
      { ...fresh, members: fresh.members?.slice(1) ?? [] },
      leaderless,
    ]) {
      assert.equal(changeAfter(100, after), `later ${MEMBERS_WRITE_MS_MIN - 100}`);
      assert.equal(changeAfter(MEMBERS_WRITE_MS_MIN, after), 'write');
    }
  });

  it('uses the exact time of the last write if it is known', () => {
    const after = { ...fresh, readyReplicas: 2 };
    assert.deepEqual(statusChange(written, after, NOW_MS + 900, NOW_MS + 800), {
      kind: 'later',
      afterMs: MEMBERS_WRITE_MS_MIN - 100,
    });
  });

  it('is deferred a little longer if only messages change', () => {
    for (const after of [
      { ...fresh, message: 'Another sentence.' },
      withMember({ message: '17 entries behind.' }),
      { ...fresh, conditions: fresh.conditions?.map((each) => ({ ...each, message: 'Other.' })) ?? [] },
    ]) {
      assert.equal(changeAfter(500, after), `later ${MESSAGES_WRITE_MS_MIN - 500}`);
      assert.equal(changeAfter(MESSAGES_WRITE_MS_MIN, after), 'write');
    }
  });

  it('is deferred for minutes if only counters change', () => {
    for (const after of [withMember({ raftIndex: '1' }), withMember({ dbSizeBytes: 1 })]) {
      assert.equal(changeAfter(1_000, after), `later ${COUNTERS_WRITE_MS_MIN - 1_000}`);
      assert.equal(changeAfter(COUNTERS_WRITE_MS_MIN, after), 'write');
    }
  });

  it('is never written only because of a new report time or lag', () => {
    const after = withMember({ observedAt: '2026-01-02T04:00:00Z', lagEntries: 7 });
    assert.equal(changeAfter(10 * COUNTERS_WRITE_MS_MIN, after), 'none');
  });

  it('includes the current counters whenever it is written', () => {
    const after = { ...withMember({ raftIndex: '1', observedAt: 'then' }), phase: 'Scaling' as const };
    const change = statusChange(written, after, NOW_MS);
    assert.deepEqual(change.kind === 'write' ? change.status.members : undefined, after.members);
  });

  it('is compared regardless of order and of the fields of other writers', () => {
    const others = {
      type: 'example.com/Audited',
      status: 'True',
      reason: 'Done',
      message: 'It is.',
      lastTransitionTime: '2026-01-01T00:00:00Z',
    } as const;
    const before = {
      lastBackupTime: '2026-01-01T00:00:00Z',
      ...written,
      members: fresh.members?.toReversed() ?? [],
      conditions: [others, ...(fresh.conditions?.toReversed() ?? [])],
    };
    assert.equal(changeAfter(0, fresh, before), 'none');
    for (const type of ['BackupReady', 'PredecessorFound']) {
      const conditions = [{ ...others, type }, ...(fresh.conditions ?? [])];
      assert.equal(changeAfter(0, fresh, { ...before, conditions }), 'write', `${type} no longer applies`);
    }
  });

  it('counts as old without a timestamp, and as new with a timestamp in the future', () => {
    const after = withMember({ raftIndex: '1' });
    assert.equal(changeAfter(0, after, fresh), 'write');
    assert.equal(changeAfter(-60_000, after), `later ${COUNTERS_WRITE_MS_MIN}`);
  });

  it('is written if the previous status is incomplete', () => {
    assert.equal(changeAfter(0, fresh, {}), 'write');
    assert.equal(changeAfter(0, {}, {}), 'none');
  });

  it('is equal to itself for every possible cluster', () => {
    fc.assert(
      fc.property(anyFormedCluster(), (cluster) => {
        const before = cluster.written();
        assert.equal(changeAfter(0, before.status, before.observed.cluster.status), 'none');
      }),
    );
  });
});
