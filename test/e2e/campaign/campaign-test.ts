/** Runs the campaigns that the environment selects, and saves the steps and the objects of each one that fails. */

import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorText } from '../../../src/runtime/error-text.ts';
import { formatCampaign, type Steps } from '../../campaign/draw-campaign.ts';
import { readCampaigns, savedFiles } from '../../campaign/saved-campaigns.ts';
import { e2eTest } from '../support/e2e-test.ts';
import type { Testbed } from '../support/testbed.ts';
import { KubeTarget } from './kube-target.ts';

const { CAMPAIGN_SEED, CAMPAIGN_SEEDS, CAMPAIGN_STEPS, CAMPAIGN_AT_ONCE, QUORATE_E2E_KUBE } = process.env;

/** With more campaigns on two cores, the agents' requests time out when many Pods start at once. */
const AT_ONCE = Number(CAMPAIGN_AT_ONCE || 2);

type Run = { readonly operations: number; run(): Promise<void> };

type Options<C> = {
  readonly draw: (seed: number) => C;
  /** The name of the StatefulSet. */
  readonly cluster: string;
  /** The directory in `test/campaign` whose campaigns run if there is no seed. */
  readonly saved: string;
  /** The command that replays a file. */
  readonly command: string;
  /** Creates what all campaigns share. The testbed of a campaign has its own namespace. */
  readonly prepare: (
    testbed: Testbed,
    cleanUp: AsyncDisposableStack,
  ) => Promise<(own: Testbed, target: KubeTarget, campaign: C) => Promise<Run>>;
};

type Result = { readonly operations: number; readonly failure?: string };

export function testCampaigns<C extends Steps>(title: string, options: Options<C>): void {
  const seeds = Array.from(
    { length: Number(CAMPAIGN_SEEDS || 1) },
    (_, index) => Number(CAMPAIGN_SEED) + index,
  );
  const campaigns =
    CAMPAIGN_SEED && !CAMPAIGN_STEPS
      ? seeds.map((seed) => [`seed-${seed}`, options.draw(seed)] as const)
      : readCampaigns<C>(CAMPAIGN_STEPS ? CAMPAIGN_STEPS.split(' ') : savedFiles(options.saved));
  const limits = {
    minutes: 60 * Math.ceil(campaigns.length / AT_ONCE),
    namespaces: 2 * campaigns.length,
    skip: QUORATE_E2E_KUBE === undefined ? 'needs the test cluster of scripts/kube' : undefined,
  };

  e2eTest(title, limits, async (testbed) => {
    await using cleanUp = new AsyncDisposableStack();
    const open = await options.prepare(testbed, cleanUp);
    const results: Result[] = [];
    const queue = campaigns.entries();
    const work = async (): Promise<void> => {
      for (const [index, [name, campaign]] of queue) {
        const own = { ...testbed, space: testbed.spaces[2 * index] ?? assert.fail() };
        results.push(
          await runOne(own, { ...options, name, campaign }, (target) => open(own, target, campaign)),
        );
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));

    const failures = results.flatMap(({ failure }) => failure ?? []);
    const operations = results.reduce((sum, result) => sum + result.operations, 0);
    testbed.note(
      `${operations} operations in ${results.length} campaigns, ${failures.length} of which failed`,
    );
    assert.ok(failures.length === 0, failures.join('\n\n'));
  });
}

async function runOne(
  testbed: Testbed,
  { name, campaign, command, cluster }: Record<'name' | 'command' | 'cluster', string> & { campaign: Steps },
  open: (target: KubeTarget) => Promise<Run>,
): Promise<Result> {
  const { space, spaces } = testbed;
  const file = join(testbed.facts.artefacts, name);
  const log = (line: string): void => appendFileSync(`${file}.log`, `${new Date().toISOString()} ${line}\n`);
  const target = new KubeTarget(testbed, cluster, spaces[spaces.indexOf(space) + 1] ?? assert.fail(), log);
  const run = await open(target);
  const stop = new AbortController();
  const clients = target.clients.run(campaign.seed, stop.signal);

  try {
    log(`namespace ${space.namespace}, ${JSON.stringify({ ...campaign, steps: undefined })}`);
    await run.run().finally(() => stop.abort());
    await clients;
    await target.verifyHistory();
    testbed.note(`${name}: ${run.operations} operations passed`);
    await target.stop();
    return { operations: run.operations };
  } catch (error) {
    stop.abort();
    log(error instanceof Error && !('invariant' in error) ? String(error.stack) : errorText(error));
    testbed.note(`${name} failed after ${run.operations} operations: ${errorText(error)}`);
    writeFileSync(`${file}.json`, formatCampaign(campaign));
    writeFileSync(`${file}.yaml`, await target.stop());
    const replay = `The steps are:\n${formatCampaign(campaign)}\nReplay them: ${command} STEPS=${file}.json`;
    return {
      operations: run.operations,
      failure: `${name} failed (see ${file}.log). ${errorText(error)}\n${replay}`,
    };
  }
}
