import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { acceptOrRejectRequest } from '../../../src/model/restore/accept-or-reject-request.ts';
import { readStoredState } from '../../../src/model/restore/config-map-state.ts';
import type { RestoreRequest } from '../../../src/model/restore/state-machine-types.ts';
import { CLUSTER } from '../../support/member-view-fixture.ts';
import { aRequest, RestoreRun, someMembers } from './restore-driver.ts';

function verdictOn(run: RestoreRun, request: RestoreRequest): string {
  const admission = acceptOrRejectRequest(
    request,
    run.facts.stored.restores ?? { history: [], revisionFloor: 0 },
    run.facts,
  );
  return admission.kind === 'pending' ? admission.progress.reason : admission.kind;
}

describe('a request for a restore', () => {
  const obstacles = {
    ClusterHibernated: [{ size: 0 }],
    AgentsNotReady: [
      { members: someMembers({ canRestore: false }) },
      { isEphemeral: true },
      { size: 0, isStatefulSetMissing: true as const },
    ],
  };
  for (const [reason, clusters] of Object.entries(obstacles)) {
    it(`waits with ${reason}, for a day at most`, () => {
      for (const cluster of clusters) {
        const run = new RestoreRun(aRequest('back'), cluster);
        assert.equal(verdictOn(run, aRequest('back')), reason);
        assert.equal(run.after(23 * 60), 'Pending');
        assert.equal(run.after(2 * 60), 'Failed TimedOut');
      }
    });
  }

  it('waits for the restore that is running', () => {
    const run = new RestoreRun(aRequest('first'));
    run.settle();
    assert.equal(verdictOn(run, aRequest('second')), 'AnotherRestore');
  });

  it('stays cancelled when its object is re-created, unless the name or the spec is new', () => {
    const run = new RestoreRun(aRequest('back'));
    assert.equal(run.cancel(), 'Failed Cancelled');
    assert.equal(verdictOn(run, aRequest('back', { uid: 'again' })), 'repeated');
    assert.equal(verdictOn(run, aRequest('back', { uid: 'again', specDigest: 'other' })), 'decided');
    assert.equal(verdictOn(run, aRequest('other')), 'decided');
  });

  it('fails if another cluster has taken over, even if the members are stopped', () => {
    for (const size of [0, 3]) {
      assert.equal(
        new RestoreRun(aRequest('back'), { isSuperseded: true, size }).settle(),
        'Failed ClusterSuperseded',
      );
    }
  });

  it('fails if it names another cluster ID', () => {
    assert.equal(
      new RestoreRun(aRequest('back', { expectedClusterId: 'ff' })).settle(),
      'Failed ClusterIDMismatch',
    );
    assert.equal(
      new RestoreRun(aRequest('back', { expectedClusterId: `00${CLUSTER}` })).settle(),
      'Preparing start-job',
    );
  });

  it('needs a cluster ID once the bounded history has dropped a result', () => {
    const run = new RestoreRun(aRequest('back'));
    for (let number = 0; number <= 200; number++) {
      run.requests = [aRequest(`cancelled-${number}`)];
      run.cancel();
    }
    assert.ok((run.data['restores']?.length ?? 0) < 50_000);
    run.requests = [aRequest('cancelled-0', { uid: 'again' })];
    assert.equal(run.settle(), 'Failed HistoryUnknown');
    run.requests = [aRequest('fenced', { expectedClusterId: CLUSTER })];
    assert.equal(run.settle(), 'Preparing start-job');
  });
});

it('a restore record of a newer format is not used', () => {
  const { data } = new RestoreRun(aRequest('back'));
  const restores = JSON.stringify({ format: 3, history: [], revisionFloor: 0 });
  assert.match(JSON.stringify(readStoredState({ ...data, restores })), /a newer release wrote it/);
});
