import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { PlantedBug } from '../operator/planted-bugs.ts';
import { runBatch, violationsIn } from '../operator/run-batch.ts';

const JOIN = 'agent/decide/migration/join-source.ts';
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
    edit: [MACHINE, 'listedSource?.length === 0', 'listedSource?.length <= 1'],
    breaks: 'completedMeansMoved',
    simulator: 'operator',
  },
  {
    name: 'a cluster is deleted without leaving the source',
    edit: ['operator/cluster/reconcile/teardown.ts', '  leaveSourceBeforeDeletion,\n', ''],
    breaks: 'abortLeavesSource',
    simulator: 'operator',
  },
];

describe('simulated migrations', { concurrency: 2 }, () => {
  for (const { simulator, ...bug } of BUGS) {
    it(`break ${bug.breaks} if ${bug.name}`, async (t) => {
      const results = await runBatch({ firstSeed: 1, runs: 150, migration: simulator, bug });
      assert.equal(results.at(-1)?.violation?.invariant, bug.breaks, violationsIn(results).join('\n'));
      t.diagnostic(`found in run ${results.length}`);
    });
  }
});
