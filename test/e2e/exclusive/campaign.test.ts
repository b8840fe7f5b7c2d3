/** Random edits, reverts, backups, restores, pauses and faults. See docs/contributing/testing.md. */

import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorText } from '../../../src/runtime/error-text.ts';
import { type Campaign, drawCampaign, formatCampaign } from '../../campaign/draw-campaign.ts';
import { PRIORITY_CLASS, STORAGE_CLASSES } from '../../campaign/field-generators.ts';
import { CampaignRun } from '../../campaign/run-campaign.ts';
import { readCampaigns } from '../../campaign/saved-campaigns.ts';
import { KubeTarget } from '../campaign/kube-target.ts';
import { e2eTest } from '../support/e2e-test.ts';
import type { Testbed } from '../support/testbed.ts';

const { CAMPAIGN_SEED, CAMPAIGN_SEEDS, CAMPAIGN_STEPS, CAMPAIGN_AT_ONCE, QUORATE_E2E_KUBE } = process.env;
const seeds = Array.from(
  { length: Number(CAMPAIGN_SEEDS || 1) },
  (_, index) => Number(CAMPAIGN_SEED) + index,
);
const campaigns =
  CAMPAIGN_SEED && !CAMPAIGN_STEPS
    ? seeds.map((seed) => [`seed-${seed}`, drawCampaign(seed)] as const)
    : readCampaigns(CAMPAIGN_STEPS?.split(' '));

/** With more campaigns on two cores, the agents' requests time out when many Pods start at once. */
const AT_ONCE = Number(CAMPAIGN_AT_ONCE || 2);

e2eTest(
  'a campaign of random operations keeps every invariant',
  {
    minutes: 60 * Math.ceil(campaigns.length / AT_ONCE),
    namespaces: 2 * campaigns.length,
    skip: QUORATE_E2E_KUBE === undefined ? 'needs the test cluster of scripts/kube' : undefined,
  },
  async (testbed) => {
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: CLASSES });
    await testbed.kubectl.must(['apply', '--filename=-'], { input });

    const results: Result[] = [];
    const queue = campaigns.entries();
    const work = async (): Promise<void> => {
      for (const [index, [name, campaign]] of queue) {
        results.push(await runOnTestbed(testbed, name, campaign, index));
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    await testbed.kubectl.must(['delete', '--filename=-'], { input });

    const failures = results.flatMap(({ failure }) => failure ?? []);
    const operations = results.reduce((sum, result) => sum + result.operations, 0);
    testbed.note(
      `${operations} operations in ${results.length} campaigns, ${failures.length} of which failed`,
    );
    assert.ok(failures.length === 0, failures.join('\n\n'));
  },
);

const CLASSES = [
  ...STORAGE_CLASSES.map((name) => ({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name },
    provisioner: 'quorate.test/local',
    volumeBindingMode: 'WaitForFirstConsumer',
    allowVolumeExpansion: true,
  })),
  { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name: PRIORITY_CLASS }, value: 1 },
];

type Result = { readonly operations: number; readonly failure?: string };

async function runOnTestbed(
  testbed: Testbed,
  name: string,
  campaign: Campaign,
  index: number,
): Promise<Result> {
  const [space, twin] = testbed.spaces.slice(2 * index);
  assert.ok(space !== undefined && twin !== undefined);
  const file = join(testbed.facts.artefacts, name);
  const log = (line: string): void => appendFileSync(`${file}.log`, `${new Date().toISOString()} ${line}\n`);
  const target = new KubeTarget(testbed, space, twin, log);
  const run = new CampaignRun(campaign, target);
  const stop = new AbortController();
  const clients = target.clients.run(campaign.seed, stop.signal);

  try {
    log(`namespace ${space.namespace}, spec ${JSON.stringify(campaign.spec)}`);
    await target.prepare();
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
    const replay = `The steps are:\n${formatCampaign(campaign)}\nReplay them: make campaign STEPS=${file}.json`;
    return {
      operations: run.operations,
      failure: `${name} failed (see ${file}.log). ${errorText(error)}\n${replay}`,
    };
  }
}
