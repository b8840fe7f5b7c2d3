import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { stalenessOf } from '../../../src/plugin/diagnose/stale-status.ts';
import { anExamination, aSeenPod, NOW_MS } from '../../support/an-observation.ts';

const signOf = (parts: Parameters<typeof anExamination>[0], more: object = {}): string | undefined =>
  stalenessOf({ ...anExamination(parts), ...more }, NOW_MS)?.sign;

describe('a status', () => {
  it('is up to date however old it is, while nothing has happened since', () => {
    assert.equal(signOf({}), undefined);
  });

  it('is stale from when a change of the spec was not followed, after a minute', () => {
    const status = { observedGeneration: 0 };
    const [late, early] = [NOW_MS - 90_000, NOW_MS - 5_000];
    assert.match(signOf({ status }, { specChangedAtMs: late }) ?? '', /spec was changed/);
    assert.equal(signOf({ status }, { specChangedAtMs: early }), undefined);
  });

  it('is stale from when a member ceased to be ready and the status says it is', () => {
    const pods = [aSeenPod(0), aSeenPod(1, { ready: false, readySinceMs: NOW_MS - 120_000 })];
    assert.deepEqual(stalenessOf(anExamination({ pods }), NOW_MS), {
      sinceMs: NOW_MS - 120_000,
      sign: 'demo-1 ceased to be ready, and the status says otherwise',
    });
  });
});
