import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { PlantedBug } from '../operator/planted-bugs.ts';
import { runBatch, violationsIn } from '../operator/run-batch.ts';

const JOIN = 'agent/decide/migration/join-source.ts';
const WAITS = 'model/migration/migration-waits.ts';
const RETIRE = 'agent/decide/migration/retire-source.ts';
const LOST = 'agent/decide/migration/detect-lost-source-data.ts';
const DELETION = 'operator/cluster/reconcile/reconcile-migration.ts';
const MACHINE = 'model/migration/migration-state-machine.ts';

const BUGS: readonly (PlantedBug & { readonly simulator: 'agents' | 'operator' })[] = [
  {
    name: 'members join while the backup runs',
    edit: [JOIN, "state === 'BackingUp'", 'false'],
    breaks: 'checksComeFirst',
    simulator: 'agents',
  },
  {
    name: 'the last learner is promoted without a confirmation',
    edit: [JOIN, '|| keepsMajority', '|| true'],
    breaks: 'sourceKeepsMajority',
    simulator: 'agents',
  },
  {
    name: 'a waiting learner keeps the slot that a lower ordinal needs',
    edit: [JOIN, '?? 0) > ordinal', '?? 0) > 99'],
    breaks: 'everyMigrationEnds',
    simulator: 'agents',
  },
  {
    name: 'an abort ends without waiting for the agents',
    edit: [MACHINE, 'waitFor(notOut(migration, facts)) ??', ''],
    breaks: 'abortLeavesSource',
    simulator: 'agents',
  },
  {
    name: 'a migration completes while a source member is listed',
    edit: [MACHINE, 'sourceIn(facts.listed).length === 0', 'sourceIn(facts.listed).length <= 1'],
    breaks: 'completedMeansMoved',
    simulator: 'operator',
  },
  {
    name: 'a cluster is deleted without leaving the source',
    edit: ['operator/cluster/reconcile/teardown.ts', "  ['migration', leaveSourceBeforeDeletion],\n", ''],
    breaks: 'sourceReachesQuorum',
    simulator: 'operator',
  },
  {
    name: 'a member that the source has never known counts as removed',
    edit: [LOST, 'wasRemoved === false', 'false'],
    breaks: 'newerLogSurvives',
    simulator: 'agents',
  },
  {
    name: 'a source that lists the member is not compared with its log',
    edit: [LOST, 'sourceEnd !== undefined && isAheadOf', 'false && isAheadOf'],
    breaks: 'newerLogSurvives',
    simulator: 'agents',
  },
  {
    name: 'a foreground deletion stops the members',
    edit: ['resources/object-metadata.ts', ', ...second]', ']'],
    breaks: 'everyMigrationEnds',
    simulator: 'operator',
  },
  {
    name: 'members stay listed when their namespace is deleted',
    edit: ['agent/decide/leave/decide-prestop-action.ts', 'isNamespaceDeleting === true', 'false'],
    breaks: 'sourceReachesQuorum',
    simulator: 'operator',
  },
  {
    name: 'a deletion after the cutover does not wait',
    edit: [DELETION, 'return neverJoins ||', 'return isCommitted({ state }) || neverJoins ||'],
    breaks: 'sourceReachesQuorum',
    simulator: 'operator',
  },
  {
    name: 'the StatefulSet defines the size',
    edit: [
      'operator/cluster/plan/plan-migration.ts',
      'return migrationOfCluster(observed)?.size ??',
      'return observed.statefulSet?.replicas ??',
    ],
    breaks: 'statusIsTrue',
    simulator: 'operator',
  },
  {
    name: 'a member that is not released is removed',
    edit: [RETIRE, 'isReleased && isQuiet', 'isQuiet && released.length > 0'],
    breaks: 'onlyReleasedMembersGo',
    simulator: 'agents',
  },
  {
    name: 'a failed probe counts as a stop',
    edit: [RETIRE, '(view.quietMs?.get(member.id) ?? 0) >= neededMs', 'true'],
    breaks: 'runningMembersStay',
    simulator: 'agents',
  },
  {
    name: 'the pause always reports a majority of the source',
    edit: [WAITS, 'responding >= quorumOf(voters)', 'true'],
    breaks: 'statusIsTrue',
    simulator: 'operator',
  },
  {
    name: 'a restore runs while the source votes',
    edit: ['cluster/cluster-state-for-restore.ts', '(hasFailed && hasData)', 'isCommitted(migration)'],
    breaks: 'completedMeansMoved',
    simulator: 'operator',
  },
  {
    name: 'the new members keep their votes in a source that has shrunk',
    edit: ['agent/decide/running/decide-while-etcd-runs.ts', 'returnMajority(view) ??', ''],
    breaks: 'sourceKeepsMajority',
    simulator: 'agents',
  },
];

describe('simulated migrations', { concurrency: 2 }, () => {
  for (const { simulator, ...bug } of BUGS) {
    it(`break ${bug.breaks} if ${bug.name}`, async (t) => {
      const results = await runBatch({ firstSeed: 1, runs: 400, migration: simulator, bug });
      assert.equal(results.at(-1)?.violation?.invariant, bug.breaks, violationsIn(results).join('\n'));
      t.diagnostic(`found in run ${results.length}`);
    });
  }
});
