/** Runs seeds in a separate thread, which has virtual timers and may have a bug planted in its modules. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { parentPort, workerData } from 'node:worker_threads';
import type { Campaign } from '../../campaign/draw-campaign.ts';
import type { Story } from '../chart/actions.ts';
import type { ChartBug } from '../chart/planted-bugs.ts';
import type { MigrationStory } from '../migration/stories.ts';
import type { Focus } from './create-run.ts';
import type { PlantedBug } from './planted-bugs.ts';
import type { RunResult } from './run-stage.ts';

export type Batch = {
  readonly firstSeed: number;
  readonly runs: number;

  /** Runs migrations in one of the two simulators, or one fixed sequence, instead of restores. */
  readonly migration?: 'agents' | 'operator' | MigrationStory;
  /** Runs a release of the etcd chart instead. The runs take these stories in turn. */
  readonly stories?: readonly Story[];
  /** Runs these campaigns instead. */
  readonly campaigns?: readonly Campaign[];
  readonly bug?: PlantedBug | ChartBug;
  readonly focus?: Focus;
};
export type SeedResult = RunResult & { readonly seed: number };

const { firstSeed, runs, migration, stories, campaigns, bug, focus }: Batch = workerData;
for (const [file, text, replacement] of bug === undefined ? [] : 'edits' in bug ? bug.edits : [bug.edit]) {
  assert.ok(existsSync(new URL(`../../../src/${file}`, import.meta.url)), `src/${file} does not exist`);
  registerHooks({
    load: (url, context, nextLoad) => {
      const loaded = nextLoad(url, context);
      if (!url.endsWith(`/src/${file}`)) {
        return loaded;
      }
      const source = String(loaded.source);
      assert.ok(source.includes(text), `src/${file} no longer contains "${text}"`);
      return { ...loaded, source: source.replace(text, replacement) };
    },
  });
}
const { runStage } = await import('./run-stage.ts');
const { runAgentMigration } = await import('../migration/run-agents.ts');
const { runOperatorMigration } = await import('../migration/run-operator.ts');
const { runRelease } = await import('../chart/run-release.ts');
const { runMigrationStory } = await import('../migration/stories.ts');
const { simulateCampaign } = await import('./simulate-campaign.ts');
const runMigration = migration === 'agents' ? runAgentMigration : runOperatorMigration;
function run(seed: number): Promise<Omit<RunResult, 'commits'>> {
  const campaign = campaigns?.[seed - firstSeed];
  if (campaign !== undefined) {
    return simulateCampaign(campaign);
  }
  if (migration !== undefined && migration !== 'agents' && migration !== 'operator') {
    return runMigrationStory(seed, migration);
  }
  if (stories !== undefined) {
    return runRelease(seed, stories[(seed - firstSeed) % stories.length]);
  }
  return migration === undefined
    ? runStage(seed, focus ?? (bug && 'focus' in bug ? bug.focus : {}))
    : runMigration(seed);
}
const results: SeedResult[] = [];
for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
  const result = await run(seed);
  results.push({ commits: 0, ...result, seed });
  if (bug !== undefined && result.violation?.invariant === bug.breaks) {
    break;
  }
}
parentPort?.postMessage(results);
