import * as adapters from './adapter-mutants.ts';
import * as profiles from './fault-profiles.ts';
import { adapterBug, type HistoricBug, leaveBug } from './historic-bug.ts';
import * as leaves from './leave-mutants.ts';

/** Bugs in the handling of a terminating Pod. */
export const LEAVE_BUGS: readonly HistoricBug[] = [
  leaveBug(
    'leaves on every restart (F38)',
    ['noLeaveUnscaled', 'quorumKept'],
    profiles.RESTARTS,
    leaves.leavesOnRestart,
  ),
  leaveBug(
    'leaves when the API does not respond (F84)',
    ['noLeaveUnscaled', 'quorumKept'],
    profiles.RESTARTS,
    leaves.leavesWithoutIntent,
  ),
  leaveBug(
    'leaves at scale to zero (F43)',
    ['noLeaveUnscaled', 'quorumKept'],
    { kinds: ['scale', 'edit-and-back'], replicas: [3] },
    leaves.leavesAtZero,
  ),
  leaveBug(
    'leaves when the StatefulSet is deleted (F86)',
    ['noLeaveUnscaled', 'quorumKept'],
    { kinds: ['delete-set', 'delete-set', 'kill-etcd'], replicas: [3, 5] },
    leaves.leavesWithSet,
  ),
  leaveBug(
    'transfers leadership back and forth during shutdown',
    ['converges'],
    { kinds: ['delete-all-pods', 'delete-pod'], replicas: [3, 5] },
    leaves.transfersRepeatedly,
  ),
  leaveBug(
    'lets its Pod terminate although no remaining member is a voter (F41)',
    ['converges'],
    profiles.LAST_ONE_EMPTY,
    leaves.terminatesAsLastVoter,
  ),
  leaveBug(
    'stops waiting after half of the grace period (F41)',
    ['converges'],
    profiles.LAST_ONE_DOWN,
    leaves.halvesDeadline,
  ),
  leaveBug(
    'assumes a restart if the API does not respond for 3 s (F84)',
    ['converges'],
    profiles.LAST_ONE_WITHOUT_API,
    leaves.assumesRestart,
  ),
  adapterBug(
    'does not query members beyond the desired size for the member list',
    ['converges'],
    profiles.LAST_ONE_EMPTY,
    adapters.queriesOnlyDesired,
  ),
  adapterBug(
    'leaves before the other members have persisted its removal',
    ['converges'],
    profiles.LAST_ONE_KILLED,
    adapters.leavesUnflushed,
  ),
];
