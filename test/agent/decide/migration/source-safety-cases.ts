import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { unknown } from '../../../../src/model/known-or-unknown-value.ts';
import {
  aMember,
  aMemberView,
  aQuorum,
  aSelf,
  dataVolume,
  id,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aSourceMember, aVoter, inState, LEADING, SOURCE, STOPPED } from './migration-cases.ts';

const RELEASED = inState('Retiring', 6, { released: ['http://old-0:2380'] });

function retiring(quietMs: number, fields: Partial<MemberView> = {}): MemberView {
  const view = aVoter('Retiring', [...LEADING, aSourceMember(0, STOPPED)]);
  return { ...view, quietMs: new Map([[id('b0'), quietMs]]), ...fields };
}

/** Returns the view of a member with data at the gate, which the source does not list. */
function unlisted(fields: Partial<MemberView>): MemberView {
  return aMemberView({ ...inState('Paused'), volume: dataVolume(), voters: aQuorum(SOURCE), ...fields });
}

const AHEAD = { logEnd: { term: 0n, index: 10n ** 9n, commit: 10n ** 9n } };

export const SOURCE_SAFETY_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'stops etcd on ephemeral storage after the source has lost data',
    view: retiring(0, { ...inState('Paused', 6, { lost: 'x' }), self: aSelf({ canStopEtcd: true }) }),
    expected: 'stop-etcd SourceDataLost',
  },
  {
    behaviour: 'does not remove a stopped source member that is not released',
    view: retiring(60_000),
    expected: 'settled Serving',
  },
  {
    behaviour: 'does not remove a released member that the leader hears from',
    view: retiring(0, RELEASED),
    expected: 'settled Serving',
  },
  {
    behaviour: 'removes a released member that the leader no longer hears from',
    view: retiring(60_000, RELEASED),
    expected: 'remove-orphan SourceMemberStopped',
  },
  {
    behaviour: 'does no housekeeping while the state of the migration is unknown',
    view: retiring(0, { self: aSelf({ isMigrating: true }), record: unknown('the API server is down') }),
    expected: 'settled Serving',
  },
  {
    behaviour: 'gives up a vote in a source that has shrunk',
    view: aVoter('Paused', [...SOURCE.slice(1), aMember(0), aMember(1)]),
    expected: 'remove-orphan LeavingSource',
  },
  {
    behaviour: 'quarantines its data if the source has recorded its removal',
    view: unlisted({ wasRemoved: true }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: 'keeps its data until the source confirms its removal',
    view: unlisted({}),
    expected: 'wait SourceUnverified',
  },
  {
    behaviour: 'keeps its data if the source has never known it',
    view: unlisted({ wasRemoved: false }),
    expected: 'wait SourceDataLost',
  },
  {
    behaviour: 'keeps its data if a source that has removed it is behind',
    view: unlisted({ wasRemoved: true, ...AHEAD, sourceEnd: { term: 9n, index: 5n } }),
    expected: 'wait SourceDataLost',
  },
  {
    behaviour: 'does not count an uncommitted end of its log from an earlier term',
    view: unlisted({ wasRemoved: true, logEnd: { ...AHEAD.logEnd, commit: 1n } }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: 'keeps its data after another agent has found the loss',
    view: unlisted({ ...inState('Paused', 6, { lost: 'x' }), wasRemoved: true }),
    expected: 'wait SourceDataLost',
  },
];
