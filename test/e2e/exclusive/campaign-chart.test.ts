/** Random values, upgrades, rollbacks and faults on releases of the etcd chart. See docs/contributing/testing.md. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { withFields } from '../../campaign/commits.ts';
import { drawChartCampaign } from '../../campaign/draw-chart-campaign.ts';
import { testCampaigns } from '../campaign/campaign-test.ts';
import { ChartRun } from '../campaign/chart-run.ts';
import { backupValues, NAME, openRelease } from '../support/helm-release.ts';
import { resourcesWith } from '../support/resources.ts';
import { applyS3Credentials } from '../support/s3-store.ts';

testCampaigns('a campaign of random Helm operations keeps every invariant', {
  draw: drawChartCampaign,
  cluster: NAME,
  saved: 'saved-chart',
  command: 'make campaign-chart',
  prepare: async (shared) => {
    const fixed = { backup: await backupValues(shared), resources: resourcesWith({}), image: {} };

    return async (own, target, { values, steps }) => {
      const testbed = { ...own, folder: join(own.folder, `${own.space.namespace}-helm`) };
      mkdirSync(testbed.folder);
      await applyS3Credentials(testbed.space);
      return new ChartRun(testbed, await openRelease(testbed), target, withFields(fixed, values), steps);
    };
  },
});
