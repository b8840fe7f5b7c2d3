import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { membersToStop } from '../../../src/model/restore/members-to-stop.ts';
import type { Survivor } from '../../../src/model/surviving-member.ts';
import { formed } from '../../support/member-view-fixture.ts';
import { aRequest, RestoreRun } from './restore-driver.ts';

function aSurvivor(ordinal: number, index: bigint, isFenced = true): Survivor {
  return { name: `demo-${ordinal}`, ordinal, isFenced, last: { term: 2n, index } };
}

/** A cluster of five, so that two survivors are no quorum. */
function recovery(survivors: readonly Survivor[], survivor = 'Newest', cluster = {}): RestoreRun {
  const request = aRequest('recovery', { kind: 'Survivor', survivor, requiresQuorumLoss: true });
  return new RestoreRun(request, {
    size: 5,
    quorum: 'lost',
    quorumSize: 3,
    servedClusterIds: [],
    survivors,
    ...cluster,
  });
}

const TWO = [aSurvivor(0, 10n), aSurvivor(2, 12n)];

describe('a recovery from a survivor', () => {
  it('records the StatefulSet when it stops the survivors, and keeps the record if the StatefulSet is gone', () => {
    const workload = { version: '3.5.35', replicas: 5, tls: 'client=tls,peer=tls' };
    const run = recovery(TWO, 'Newest', { workload });
    assert.equal(run.settle(), 'Preparing start-job');
    assert.deepEqual(run.facts.stored.restores?.active?.workload, workload);
    run.settle({ workload: undefined } as never);
    run.serve();
    assert.ok(run.facts.stored.restores?.active?.cutover);
    assert.deepEqual(run.facts.stored.restores?.active?.workload, workload);
  });

  it('stops the survivors, and then seeds from the newest log', () => {
    const run = recovery([aSurvivor(0, 10n), aSurvivor(2, 11n, false)]);
    assert.equal(run.settle(), 'Fencing MembersStop');
    assert.deepEqual(run.facts.stored.hold?.members, ['demo-0', 'demo-2']);
    assert.notDeepEqual(membersToStop(run.facts), []);
    assert.equal(run.settle({ survivors: TWO }), 'Preparing start-job');
    run.serve();
    assert.deepEqual([run.facts.stored.source?.seed, run.facts.stored.hold], [2, undefined]);
  });

  it('uses the member that is named, without waiting for the others', () => {
    const run = recovery([aSurvivor(0, 10n), aSurvivor(2, 12n, false)], 'demo-0');
    run.serve();
    assert.equal(run.facts.stored.source?.seed, 0);
  });

  it('does not start while the quorum may still serve, or no survivor has reported its log', () => {
    assert.equal(recovery(TWO).settle({ quorum: 'unclear' }), 'Pending');
    assert.equal(recovery([]).settle(), 'Pending');
    assert.equal(recovery([{ ...aSurvivor(0, 1n), last: undefined }]).settle(), 'Pending');
  });

  const endings: Record<string, (run: RestoreRun) => string> = {
    Cancelled: (run) => run.cancel(),
    TimedOut: (run) => run.after(7 * 60),
    QuorumServes: (run) => run.settle({ quorum: 'serving' }),
    QuorumLeft: (run) => run.settle({ survivors: [...TWO, aSurvivor(3, 1n)] }),
    NewerSurvivor: (run) => {
      run.settle({ survivors: [...TWO, aSurvivor(3, 13n, false)] });
      return run.serve();
    },
  };
  for (const [reason, end] of Object.entries(endings)) {
    it(`releases the survivors, and changes nothing, when it ends with ${reason}`, () => {
      const run = recovery(TWO);
      run.settle();
      assert.equal(end(run), `Failed ${reason}`);
      assert.deepEqual([run.facts.stored.formation, run.facts.stored.hold], [formed(), undefined]);
    });
  }

  const rivals = { unreadable: { unreadable: 'EIO' }, longer: { term: 1n, index: 99n } };
  for (const [how, last] of Object.entries(rivals)) {
    it(`passes over a log that is ${how} only if the survivor is named`, () => {
      const survivors = [aSurvivor(0, 10n), { ...aSurvivor(2, 0n), last }];
      assert.equal(recovery(survivors).settle(), 'Failed NewerSurvivor');
      const late = recovery([aSurvivor(0, 10n)]);
      late.settle();
      late.settle({ survivors });
      assert.equal(late.serve(), 'Failed NewerSurvivor');
      const named = recovery(survivors, 'demo-0');
      named.serve();
      assert.equal(named.facts.stored.source?.seed, 0);
    });
  }

  it('fails if no log can be read', () => {
    assert.equal(
      recovery([{ ...aSurvivor(0, 1n), last: { unreadable: 'EIO' } }]).settle(),
      'Failed NoSurvivor',
    );
  });
});

it('a recovery from a backup does not replace a cluster that has a quorum', () => {
  assert.equal(
    new RestoreRun(aRequest('recovery', { requiresQuorumLoss: true })).settle(),
    'Failed QuorumServes',
  );
});
