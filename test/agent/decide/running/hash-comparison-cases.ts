import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import { clientUrlOf } from '../../../../src/model/member-names-and-urls.ts';
import { aSelf, NAMES, NOW_MS } from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aLeadingView } from './leader-maintenance-tasks-cases.ts';

export const HASH_COMPARISON_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'compares the voters’ hashes after the voters changed',
    view: aLeadingView({}, {}, { membershipKey: 'a0,a1' }),
    expected: 'compare-hashes HashesUnverified',
  },
  {
    behaviour: 'compares the voters’ hashes once after it becomes the leader',
    view: aLeadingView({}, {}, { membershipKey: '', verdict: 'unknown' }),
    expected: 'compare-hashes HashesUnverified',
  },
  {
    behaviour: 'leaves hash checks to compactions if the spec says so',
    view: aLeadingView({ self: aSelf({ comparesHashes: false }) }, {}, { membershipKey: 'a0,a1' }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'keeps serving while the voters’ hashes are compared',
    view: aLeadingView({}, {}, { verdict: 'under-way', checkedAtMs: 0 }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'compares again if the voters change during a comparison',
    view: aLeadingView({}, {}, { membershipKey: 'a0,a1', verdict: 'under-way' }),
    expected: 'compare-hashes HashesUnverified',
  },
  {
    behaviour: 'reports a hash mismatch until the voters change',
    view: aLeadingView({}, {}, { verdict: 'unequal', checkedAtMs: 0 }),
    expected: 'wait HashMismatch',
  },
  {
    behaviour: 'removes a follower whose data differs from the majority',
    view: aLeadingView({}, {}, { verdict: 'unequal', odd: clientUrlOf(NAMES, 2), checkedAtMs: 0 }),
    expected: 'remove-orphan HashMismatch',
  },
  {
    behaviour: 'transfers leadership if its own data differs, so that the next leader removes it',
    view: aLeadingView({}, {}, { verdict: 'unequal', odd: clientUrlOf(NAMES, 1), checkedAtMs: 0 }),
    expected: 'hand-over HashMismatch',
  },
  {
    behaviour: 'waits before it retries a failed hash comparison',
    view: aLeadingView(
      {},
      {},
      {
        verdict: 'unknown',
        checkedAtMs: NOW_MS - TIMEOUTS_MS.hashRetry + 1,
      },
    ),
    expected: 'settled Serving',
  },
  {
    behaviour: 'retries a failed hash comparison',
    view: aLeadingView({}, {}, { verdict: 'unknown', checkedAtMs: NOW_MS - TIMEOUTS_MS.hashRetry }),
    expected: 'compare-hashes HashesUnverified',
  },
];
