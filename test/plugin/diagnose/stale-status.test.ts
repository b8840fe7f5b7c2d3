import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { stalenessOf } from '../../../src/plugin/diagnose/stale-status.ts';
import { anExamination, anInspectedPod, NOW_MS } from '../../support/examination-fixture.ts';

const signOf = (parts: Parameters<typeof anExamination>[0], more: object = {}): string | undefined =>
  stalenessOf({ ...anExamination(parts), ...more }, NOW_MS)?.sign;

describe('a status', () => {
  it('is current regardless of its age if nothing has changed since', () => {
    assert.equal(signOf({}), undefined);
  });

  it('is stale if a spec change has not been reconciled for a minute', () => {
    const status = { observedGeneration: 0 };
    const [late, early] = [NOW_MS - 90_000, NOW_MS - 5_000];
    assert.match(signOf({ status }, { specChangedAtMs: late }) ?? '', /spec was changed/);
    assert.equal(signOf({ status }, { specChangedAtMs: early }), undefined);
  });

  it('is stale if it still shows a member as ready that became unready', () => {
    const pods = [anInspectedPod(0), anInspectedPod(1, { ready: false, readySinceMs: NOW_MS - 120_000 })];
    const staleness = stalenessOf(anExamination({ pods }), NOW_MS);
    assert.equal(staleness?.sinceMs, NOW_MS - 120_000);
    assert.match(staleness.sign, /^demo-1 .*unready/);
  });
});
