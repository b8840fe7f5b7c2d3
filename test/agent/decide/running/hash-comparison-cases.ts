import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import { clientUrlOf } from '../../../../src/model/member-names-and-urls.ts';
import {
  anAnsweringAgent,
  aSelf,
  aSibling,
  dataVolume,
  memberId,
  NAMES,
  NOW_MS,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aLeadingView } from './leader-maintenance-tasks-cases.ts';

type Provenance = { readonly copiedAtIndex?: string; readonly verifiedAtIndex?: string };

/** Returns the result of a comparison in which only the voter `odd` differs. */
export function outvoting(odd: number) {
  const agreeing = [0, 1, 2].filter((each) => each !== odd).map((each) => clientUrlOf(NAMES, each));
  return { verdict: 'unequal', odd: clientUrlOf(NAMES, odd), agreeing, checkedAtMs: NOW_MS } as const;
}

/** Returns ordinals 0 and 2, whose agents report where their data came from. */
export function witnesses(first: Provenance = {}, last: Provenance = {}) {
  return [
    aSibling(0, { agent: anAnsweringAgent({ hasData: true, ...first }) }),
    aSibling(2, { agent: anAnsweringAgent({ hasData: true, ...last }) }),
  ];
}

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
    behaviour: 'reports a hash mismatch without a majority',
    view: aLeadingView({}, {}, { verdict: 'unequal', checkedAtMs: NOW_MS }),
    expected: 'wait HashMismatch',
  },
  {
    behaviour: 'removes a follower whose data differs from the majority',
    view: aLeadingView({ siblings: witnesses() }, {}, outvoting(2)),
    expected: 'remove-orphan HashMismatch',
  },
  {
    behaviour: 'compares again instead of removing a member on an old result',
    view: aLeadingView(
      { siblings: witnesses() },
      {},
      { ...outvoting(2), checkedAtMs: NOW_MS - TIMEOUTS_MS.hashRetry },
    ),
    expected: 'compare-hashes HashMismatch',
  },
  {
    behaviour: 'checks periodically whether a difference still exists',
    view: aLeadingView(
      {},
      {},
      { ...outvoting(2), hasDiffered: true, checkedAtMs: NOW_MS - TIMEOUTS_MS.hashRecheck },
    ),
    expected: 'compare-hashes HashMismatch',
  },
  {
    behaviour: 'reports a difference until a comparison disproves it',
    view: aLeadingView({}, {}, { verdict: 'under-way', hasDiffered: true }),
    expected: 'wait HashMismatch',
  },
  {
    behaviour: 'does not count a copy as a witness',
    view: aLeadingView(
      { siblings: witnesses({ copiedAtIndex: '90' }, { verifiedAtIndex: '89' }) },
      {},
      outvoting(2),
    ),
    expected: 'wait HashMismatch',
  },
  {
    behaviour: 'counts a copy as a witness if all voters have agreed since',
    view: aLeadingView(
      { siblings: witnesses({ copiedAtIndex: '90' }, { verifiedAtIndex: '90' }) },
      {},
      outvoting(2),
    ),
    expected: 'remove-orphan HashMismatch',
  },
  {
    behaviour: 'verifies a small copy even if the spec leaves hash checks to compactions',
    view: aLeadingView(
      {
        self: aSelf({ comparesHashes: false }),
        volume: dataVolume({ copied: { memberId: memberId(1), index: '90' } }),
      },
      { leaderId: memberId(0) },
      { membershipKey: '', checkedAtMs: 0 },
    ),
    expected: 'compare-hashes HashesUnverified',
  },
  {
    behaviour: 'does not count a witness whose agent does not respond',
    view: aLeadingView({}, {}, outvoting(2)),
    expected: 'wait HashMismatch',
  },
  {
    behaviour: 'compares again if the revisions of the voters contradict each other',
    view: aLeadingView({ self: aSelf({ comparesHashes: false }) }, {}, { isContradicted: true }),
    expected: 'compare-hashes HashesUnverified',
  },
  {
    behaviour: 'transfers leadership if its own data differs, so that the next leader removes it',
    view: aLeadingView({ siblings: witnesses() }, {}, outvoting(1)),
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
