/** Random edits, reverts, backups, restores, pauses and faults. See docs/contributing/testing.md. */

import { drawCampaign } from '../../campaign/draw-campaign.ts';
import { PRIORITY_CLASS, STORAGE_CLASSES } from '../../campaign/field-generators.ts';
import { CampaignRun } from '../../campaign/run-campaign.ts';
import { testCampaigns } from '../campaign/campaign-test.ts';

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

testCampaigns('a campaign of random operations keeps every invariant', {
  draw: drawCampaign,
  cluster: 'demo',
  saved: 'saved',
  command: 'make campaign',
  prepare: async ({ kubectl }, cleanUp) => {
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: CLASSES });
    await kubectl.must(['apply', '--filename=-'], { input });
    cleanUp.defer(async () => void (await kubectl.must(['delete', '--filename=-'], { input })));

    return async (_, target, campaign) => {
      await target.prepare();
      return new CampaignRun(campaign, target);
    };
  },
});
