/**
 * Mistakes that real operators, charts and agents have made, each put into the shipped functions or the
 * shell. The simulator must catch every one. Numbers are those of the failure catalogue.
 */
import { RULES } from '../../src/agent/decide/rules.ts';
import { BUGS_OF_LEAVING } from './bugs-of-leaving.ts';
import { BUGS_OF_RESTORES } from './bugs-of-restores.ts';
import { deciding, type HistoricBug, ruling, shellOf } from './historic-bug.ts';
import * as decides from './mutants-of-decide.ts';
import * as oldData from './mutants-of-old-data.ts';
import * as shells from './mutants-of-shell.ts';
import { SHIPPED_CODE } from './run-plan.ts';
import * as themes from './themes.ts';

export const HISTORIC_BUGS: readonly HistoricBug[] = [
  deciding(
    'starts a new cluster after its disk is lost (F6, F10, F14)',
    ['newOnlyBySeed'],
    themes.DISKS,
    decides.newAfterLoss,
  ),
  deciding(
    'ordinal 0 is the seed whatever the record says (F10)',
    ['newOnlyBySeed'],
    themes.DISKS,
    decides.seedHardWired,
  ),
  deciding(
    'joins under its old ID after its disk is lost (F11, F12)',
    ['noEmptyUnderOldId'],
    themes.DISKS,
    decides.oldIdentity,
  ),
  deciding(
    'takes an absent record for a cluster never formed (F9)',
    ['newOnlyBySeed', 'oneClusterId'],
    themes.FORMING,
    decides.absentIsUnformed,
  ),
  deciding(
    'takes over the seed of another ordinal (F8)',
    ['newOnlyBySeed'],
    { kinds: ['crash-node', 'pause-agent', 'kill-agent'], replicas: [3], withinMs: 2_500, ordinals: [0] },
    decides.takesOverSeed,
  ),
  deciding(
    'starts the log of a seed that was killed as it made it (etcd-io/etcd#12578)',
    ['converges'],
    { kinds: ['kill-etcd'], replicas: [3], withinMs: 2_500, ordinals: [0] },
    decides.startsBlankLog,
  ),
  deciding(
    'uses one token for every incarnation (F18, F73)',
    ['newOnlyBySeed', 'oneClusterId'],
    themes.FORMING,
    decides.oneToken,
  ),
  deciding(
    'seeds again on a marker that saw the cluster formed',
    ['newOnlyBySeed'],
    themes.OLD_ANSWERS,
    decides.forgetsFormation,
  ),
  shellOf(
    'swaps the record without comparing (F8)',
    ['newOnlyBySeed', 'oneClusterId'],
    themes.TWO_SEEDS,
    shells.swapsBlindly,
  ),
  deciding(
    'starts the data of a removed member (F17)',
    ['noForeignStart'],
    themes.SCALING,
    decides.resumesRemoved,
  ),
  deciding(
    'wipes its data when nobody answers (F75)',
    ['quorumLostNoChange', 'noLastCopyLost'],
    themes.RESTARTS,
    decides.wipesAlone,
  ),
  deciding(
    'wipes its data when a restart takes long (F19)',
    ['quorumLostNoChange', 'noLastCopyLost'],
    themes.RESTARTS,
    decides.wipesImpatiently,
  ),
  deciding(
    'gives up sound data after starts that were killed for memory',
    ['noLastCopyLost'],
    { kinds: ['starve-etcd'], replicas: [3], lastReplicas: [3] },
    decides.blamesData,
  ),
  deciding(
    'deletes copies of its data before it is a voter again (F19)',
    ['noLastCopyLost'],
    { ...themes.SCALING, kinds: ['scale', 'edit-and-back', 'damage-data'] },
    decides.prunesEarly,
  ),
  shellOf('adds voters instead of learners (F22, F26)', ['promotedAlive'], themes.SCALING, shells.addsVoters),
  deciding(
    'promotes learners from outside, dead or alive (F29)',
    ['promotedAlive', 'quorumKept', 'converges'],
    {
      kinds: ['deaf', 'deaf', 'lose-disk', 'kill-etcd', 'pause-etcd', 'scale'],
      replicas: [3],
      ordinals: [0, 1, 2],
    },
    decides.promotesOthers,
  ),
  deciding(
    'promotes by ratio, not by how far behind (F30)',
    ['promotedAlive'],
    { kinds: ['slow', 'lose-disk', 'lose-disk', 'slow'], replicas: [3], writeWeight: 700, ordinals: [1, 2] },
    decides.promotesLagging,
  ),
  deciding(
    'promotes a member that no voter can dial (F59)',
    ['promotedAlive'],
    { kinds: ['deaf', 'lose-disk', 'deaf', 'scale'], replicas: [3] },
    decides.promotesUnreached,
  ),
  shellOf(
    'takes any etcd under its name for the member that is dialled (F34, F35)',
    ['promotedAlive'],
    themes.DEAF_AND_ASTRAY,
    shells.takesAnyEtcdForIt,
  ),
  deciding(
    'starts although a name leads astray (F34)',
    ['noEmptyUnderOldId', 'converges'],
    themes.ASTRAY,
    decides.skipsPreflight,
  ),
  shellOf(
    'believes the list of a single member (F25, F35)',
    ['noForeignStart', 'noLastCopyLost', 'quorumLostNoChange'],
    themes.OLD_LIST,
    shells.believesAnybody,
  ),
  shellOf(
    "believes another cluster's answer (F35)",
    ['oneClusterId', 'noLastCopyLost', 'noForeignStart', 'quorumLostNoChange'],
    { kinds: ['foreign-answers', 'kill-etcd', 'foreign-answers', 'delete-pod'], replicas: [3] },
    shells.believesAnyCluster,
  ),
  shellOf(
    'repeats a call that timed out without looking (F23)',
    ['quorumKept'],
    { kinds: ['lost-answers', 'scale', 'kill-leader', 'lose-disk'] },
    shells.repeatsCalls,
  ),
  ruling('acts on what it saw before it was stopped (F66)', ['noLastCopyLost'], 'as planned', {
    isOutdated: () => false,
  }),
  {
    name: 'seeds on what it saw before it was stopped (F66)',
    breaks: ['newOnlyBySeed'],
    theme: themes.STANDSTILLS,
    by: {
      ...SHIPPED_CODE,
      code: { ...RULES, isOutdated: () => false },
      judges: ['newOnlyBySeed'],
    },
  },
  ruling('destroys on a single look (F66)', ['noLastCopyLost'], themes.SCALING, {
    handlingOf: (decision) => RULES.handlingOf(decision, decision),
  }),
  ...BUGS_OF_LEAVING,
  ...BUGS_OF_RESTORES,
  deciding(
    'joins again after it was scaled away (F40)',
    ['noLeaveUnscaled'],
    themes.SCALING,
    decides.rejoins,
  ),
  deciding(
    'removes a member that merely does not answer (F27)',
    ['noLeaveUnscaled', 'quorumKept'],
    { kinds: ['isolate', 'kill-etcd', 'pause-etcd', 'crash-node'], replicas: [3, 5] },
    decides.removesUnreachable,
  ),
  deciding(
    'shrinks a hibernating cluster (F43)',
    ['noLeaveUnscaled', 'quorumKept'],
    { kinds: ['scale', 'force-delete'], replicas: [3], sizes: [0, 3] },
    decides.shrinksAtZero,
  ),
  deciding(
    'joins for a Pod that was deleted (F16)',
    ['noLeaveUnscaled'],
    themes.SUCCESSOR,
    decides.joinsForNobody,
  ),
  deciding(
    'starts what an earlier cluster of its name left (F18)',
    ['noForeignStart'],
    themes.REMADE,
    oldData.adoptsUnasked,
  ),
  deciding(
    'puts old data away before a human has decided (F18)',
    ['noLastCopyLost'],
    themes.REMADE,
    oldData.discardsUnasked,
  ),
  deciding(
    'forms a new cluster while the Pod with the old data is late (F18)',
    ['noLastCopyLost'],
    {
      kinds: ['kill-agent', 'pause-agent', 'delete-pod'],
      replicas: [3],
      withinMs: 2_500,
      ordinals: [2],
      human: 'adopt',
      plain: { ordinal: 2, place: 'data', record: 'Unformed' },
    },
    oldData.seedsUnheard,
  ),
  deciding(
    'believes the marker of an earlier cluster while the API is away (F18, F84)',
    ['noForeignStart'],
    themes.REMADE,
    oldData.trustsOldMarkers,
  ),
  deciding(
    'starts etcd beside the data it is to adopt',
    ['noEmptyUnderOldId'],
    {
      kinds: ['kill-agent'],
      replicas: [3],
      human: 'adopt',
      plain: { ordinal: 0, place: 'default.etcd', record: 'Blocked' },
    },
    oldData.resumesWhereItLies,
  ),
  deciding(
    'updates its peer URL at every start, as a learner too (F33)',
    ['promotedAlive'],
    { kinds: ['lose-disk', 'scale'], replicas: [3], version: '3.6.11' },
    oldData.updatesUrlAlways,
  ),
  deciding(
    'asks the leader alone, which holds a peer for inactive (etcd-io/etcd#14523)',
    ['converges'],
    themes.INACTIVE_PEER,
    decides.asksLeaderAlone,
  ),
  deciding(
    'claims to serve while it knows no leader',
    ['statusObserved'],
    themes.RESTARTS,
    decides.claimsToServe,
  ),
  {
    name: 'votes under its old ID beside a member that lags (F11)',
    breaks: ['writesSurvive'],
    theme: themes.STALE_QUORUM,
    by: {
      ...SHIPPED_CODE,
      code: { ...RULES, decide: decides.oldIdentityAnyway },
      judges: ['writesSurvive'],
    },
  },
];
