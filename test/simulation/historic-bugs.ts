/**
 * Bugs that real operators, charts and agents have had, each injected into the production rules or adapters. The
 * simulator must catch all of them. The numbers refer to the failure catalog.
 */
import { RULES } from '../../src/agent/decide/decision-functions.ts';
import * as adapters from './adapter-mutants.ts';
import * as decides from './decision-mutants.ts';
import * as profiles from './fault-profiles.ts';
import { adapterBug, decisionBug, type HistoricBug, rulesBug } from './historic-bug.ts';
import { LEAVE_BUGS } from './leave-bugs.ts';
import * as oldData from './old-data-mutants.ts';
import { RESTORE_BUGS } from './restore-bugs.ts';
import { PRODUCTION_CODE } from './run-plan.ts';

export const HISTORIC_BUGS: readonly HistoricBug[] = [
  decisionBug(
    'starts a new cluster after its disk is lost (F6, F10, F14)',
    ['newOnlyBySeed'],
    profiles.DISKS,
    decides.newAfterLoss,
  ),
  decisionBug(
    'makes ordinal 0 the seed regardless of the formation record (F10)',
    ['newOnlyBySeed'],
    profiles.DISKS,
    decides.seedHardWired,
  ),
  decisionBug(
    'joins under its old ID after its disk is lost (F11, F12)',
    ['noEmptyUnderOldId'],
    profiles.DISKS,
    decides.reusesOldId,
  ),
  decisionBug(
    'treats a missing formation record as an unformed cluster (F9)',
    ['newOnlyBySeed', 'oneClusterId'],
    profiles.FORMING,
    decides.absentIsUnformed,
  ),
  decisionBug(
    'takes over the seed role from another ordinal (F8)',
    ['newOnlyBySeed'],
    { kinds: ['crash-node', 'pause-agent', 'kill-agent'], replicas: [3], withinMs: 2_500, ordinals: [0] },
    decides.takesOverSeed,
  ),
  decisionBug(
    'starts etcd on the blank WAL of a seed that was killed while creating it (etcd-io/etcd#12578)',
    ['converges'],
    { kinds: ['kill-etcd'], replicas: [3], withinMs: 2_500, ordinals: [0] },
    decides.startsBlankLog,
  ),
  decisionBug(
    'uses one token for every incarnation (F18, F73)',
    ['newOnlyBySeed', 'oneClusterId'],
    profiles.FORMING,
    decides.oneToken,
  ),
  decisionBug(
    'seeds again although its marker shows that the cluster was formed',
    ['newOnlyBySeed'],
    profiles.STALE_READS,
    decides.forgetsFormation,
  ),
  adapterBug(
    'updates the formation record without compare-and-swap (F8)',
    ['newOnlyBySeed', 'oneClusterId'],
    profiles.TWO_SEEDS,
    adapters.swapsBlindly,
  ),
  decisionBug(
    'starts the data of a removed member (F17)',
    ['noForeignStart'],
    profiles.SCALING,
    decides.resumesRemoved,
  ),
  decisionBug(
    'wipes its data when no peer responds (F75)',
    ['quorumLostNoChange', 'noLastCopyLost'],
    profiles.RESTARTS,
    decides.wipesAlone,
  ),
  decisionBug(
    'wipes its data when a restart takes long (F19)',
    ['quorumLostNoChange', 'noLastCopyLost'],
    profiles.RESTARTS,
    decides.wipesOnRestart,
  ),
  decisionBug(
    'quarantines intact data after etcd was OOM-killed at startup',
    ['outsideCauseCostsNothing'],
    { kinds: ['starve-etcd'], replicas: [3], lastReplicas: [3] },
    decides.blamesData,
  ),
  decisionBug(
    'quarantines intact data although etcd also fails on an empty directory',
    ['outsideCauseCostsNothing'],
    { kinds: ['break-setup'], replicas: [3], lastReplicas: [3] },
    decides.skipsTestStart,
  ),
  decisionBug(
    'deletes copies of its data before it is a voter again (F19)',
    ['noLastCopyLost'],
    { ...profiles.SCALING, kinds: ['scale', 'edit-and-back', 'damage-data'] },
    decides.prunesEarly,
  ),
  adapterBug(
    'adds voters instead of learners (F22, F26)',
    ['promotedAlive'],
    profiles.SCALING,
    adapters.addsVoters,
  ),
  decisionBug(
    'promotes other learners, whether or not they are alive (F29)',
    ['promotedAlive', 'quorumKept', 'converges'],
    {
      kinds: ['deaf', 'deaf', 'lose-disk', 'kill-etcd', 'pause-etcd', 'scale'],
      replicas: [3],
      ordinals: [0, 1, 2],
    },
    decides.promotesOthers,
  ),
  decisionBug(
    'promotes by index ratio instead of by absolute lag (F30)',
    ['promotedAlive'],
    { kinds: ['slow', 'lose-disk', 'lose-disk', 'slow'], replicas: [3], writeWeight: 700, ordinals: [1, 2] },
    decides.promotesLagging,
  ),
  decisionBug(
    'promotes a member that no voter can dial (F59)',
    ['promotedAlive'],
    { kinds: ['deaf', 'lose-disk', 'deaf', 'scale'], replicas: [3] },
    decides.promotesUnreached,
  ),
  adapterBug(
    'accepts any etcd at the name of a member as proof that the member is reachable (F34, F35)',
    ['promotedAlive'],
    profiles.UNREACHABLE_AND_MISDIRECTED,
    adapters.acceptsAnyEtcd,
  ),
  decisionBug(
    'starts although the name of a peer resolves to the wrong address (F34)',
    ['noEmptyUnderOldId', 'converges'],
    profiles.MISDIRECTED_NAME,
    decides.skipsPreflight,
  ),
  adapterBug(
    'trusts the member list of a single member (F25, F35)',
    ['noForeignStart', 'noLastCopyLost', 'quorumLostNoChange'],
    profiles.OLD_LIST,
    adapters.trustsLocalLists,
  ),
  adapterBug(
    'trusts the response of another cluster (F35)',
    ['oneClusterId', 'noLastCopyLost', 'noForeignStart', 'quorumLostNoChange'],
    { kinds: ['foreign-answers', 'kill-etcd', 'foreign-answers', 'delete-pod'], replicas: [3] },
    adapters.trustsAnyCluster,
  ),
  adapterBug(
    'repeats a timed-out call without observing again (F23)',
    ['quorumKept'],
    { kinds: ['lost-answers', 'scale', 'kill-leader', 'lose-disk'] },
    adapters.repeatsCalls,
  ),
  rulesBug('acts on an observation from before it was paused (F66)', ['noLastCopyLost'], 'as planned', {
    isOutdated: () => false,
  }),
  {
    name: 'seeds on an observation from before it was paused (F66)',
    breaks: ['newOnlyBySeed'],
    profile: profiles.STANDSTILLS,
    by: {
      ...PRODUCTION_CODE,
      code: { ...RULES, isOutdated: () => false },
      checkedInvariants: ['newOnlyBySeed'],
    },
  },
  rulesBug(
    'takes a destructive action after a single observation (F66)',
    ['noLastCopyLost'],
    profiles.SCALING,
    {
      handlingOf: (decision) => RULES.handlingOf(decision, decision),
    },
  ),
  ...LEAVE_BUGS,
  ...RESTORE_BUGS,
  decisionBug(
    'rejoins after it was removed by a scale-down (F40)',
    ['noLeaveUnscaled'],
    profiles.SCALING,
    decides.rejoins,
  ),
  decisionBug(
    'removes a member only because it does not respond (F27)',
    ['noLeaveUnscaled', 'quorumKept'],
    { kinds: ['isolate', 'kill-etcd', 'pause-etcd', 'crash-node'], replicas: [3, 5] },
    decides.removesUnreachable,
  ),
  decisionBug(
    'shrinks a hibernating cluster (F43)',
    ['noLeaveUnscaled', 'quorumKept'],
    { kinds: ['scale', 'force-delete'], replicas: [3], sizes: [0, 3] },
    decides.shrinksAtZero,
  ),
  decisionBug(
    'joins for a Pod that was deleted (F16)',
    ['noLeaveUnscaled'],
    profiles.SUCCESSOR,
    decides.joinsWithoutPod,
  ),
  decisionBug(
    'starts the data of a deleted cluster of the same name (F18)',
    ['noForeignStart'],
    profiles.RECREATED,
    oldData.adoptsUnasked,
  ),
  decisionBug(
    'quarantines old data before the user has decided (F18)',
    ['noLastCopyLost'],
    profiles.RECREATED,
    oldData.discardsUnasked,
  ),
  decisionBug(
    'forms a new cluster while the Pod with the old data is late (F18)',
    ['noLastCopyLost'],
    {
      kinds: ['kill-agent', 'pause-agent', 'delete-pod'],
      replicas: [3],
      withinMs: 2_500,
      ordinals: [2],
      userChoice: 'adopt',
      unmanaged: { ordinal: 2, place: 'data', record: 'Unformed' },
    },
    oldData.seedsWithoutReports,
  ),
  decisionBug(
    'trusts the marker of a deleted cluster while the API is unavailable (F18, F84)',
    ['noForeignStart'],
    profiles.RECREATED,
    oldData.trustsOldMarkers,
  ),
  decisionBug(
    'starts etcd before moving the adopted data into the data directory',
    ['noEmptyUnderOldId'],
    {
      kinds: ['kill-agent'],
      replicas: [3],
      userChoice: 'adopt',
      unmanaged: { ordinal: 0, place: 'default.etcd', record: 'Blocked' },
    },
    oldData.resumesWithoutMoving,
  ),
  decisionBug(
    'updates its peer URL at every start, even as a learner (F33)',
    ['promotedAlive'],
    { kinds: ['lose-disk', 'scale'], replicas: [3], version: '3.6.11' },
    oldData.updatesUrlAlways,
  ),
  decisionBug(
    'sends changes only to the leader, which considers a peer inactive (etcd-io/etcd#14523)',
    ['converges'],
    profiles.INACTIVE_PEER,
    decides.asksLeaderAlone,
  ),
  decisionBug(
    'reports that it serves while it has no leader',
    ['statusObserved'],
    profiles.RESTARTS,
    decides.claimsToServe,
  ),
  {
    name: 'votes under its old ID together with a lagging member (F11)',
    breaks: ['writesSurvive'],
    profile: profiles.STALE_QUORUM,
    by: {
      ...PRODUCTION_CODE,
      code: { ...RULES, decide: decides.reusesOldIdWithoutQuorum },
      checkedInvariants: ['writesSurvive'],
    },
  },
];
