import { type HistoricBug, leaving, shellOf } from './historic-bug.ts';
import * as leaves from './mutants-of-leave.ts';
import * as adapters from './mutants-of-shell.ts';
import * as profiles from './themes.ts';

/** Bugs in the handling of a terminating Pod. */
export const BUGS_OF_LEAVING: readonly HistoricBug[] = [
  leaving(
    'leaves on every restart (F38)',
    ['noLeaveUnscaled', 'quorumKept'],
    profiles.RESTARTS,
    leaves.leavesOnRestart,
  ),
  leaving(
    'leaves when the API does not respond (F84)',
    ['noLeaveUnscaled', 'quorumKept'],
    profiles.RESTARTS,
    leaves.leavesUnasked,
  ),
  leaving(
    'leaves at scale to zero (F43)',
    ['noLeaveUnscaled', 'quorumKept'],
    { kinds: ['scale', 'edit-and-back'], replicas: [3] },
    leaves.leavesAtZero,
  ),
  leaving(
    'leaves when the StatefulSet is deleted (F86)',
    ['noLeaveUnscaled', 'quorumKept'],
    { kinds: ['delete-set', 'delete-set', 'kill-etcd'], replicas: [3, 5] },
    leaves.leavesWithSet,
  ),
  leaving(
    'transfers leadership back and forth during shutdown',
    ['converges'],
    { kinds: ['delete-all-pods', 'delete-pod'], replicas: [3, 5] },
    leaves.handsToAndFro,
  ),
  leaving(
    'lets its Pod terminate although no remaining member is a voter (F41)',
    ['converges'],
    profiles.LAST_ONE_EMPTY,
    leaves.letsGoAsLastVoter,
  ),
  leaving(
    'stops waiting after half of the grace period (F41)',
    ['converges'],
    profiles.LAST_ONE_DOWN,
    leaves.givesUpHalfWay,
  ),
  leaving(
    'assumes a restart if the API does not respond for 3 s (F84)',
    ['converges'],
    profiles.LAST_ONE_UNHEARD,
    leaves.staysUntold,
  ),
  shellOf(
    'does not query members beyond the desired size for the member list',
    ['converges'],
    profiles.LAST_ONE_EMPTY,
    adapters.asksOnlyWanted,
  ),
  shellOf(
    'leaves before the other members have persisted its removal',
    ['converges'],
    profiles.LAST_ONE_UNTOLD,
    adapters.leavesUnflushed,
  ),
];
