import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createAgentMetrics } from '../../src/agent/agent-metrics.ts';
import { archiveMetricsOf, NO_ARCHIVE } from '../../src/jobs/continuous-backup/continuous-backup-state.ts';
import { createOperatorMetrics } from '../../src/operator/operator-metrics.ts';
import { scrapeText } from '../support/scrape-text.ts';
import { namesUnder } from './reference-tables.ts';
import { readText } from './source-files.ts';

const PAGE = readText('docs/reference/metrics.md');

function documentedUnder(heading: string): readonly string[] {
  return namesUnder(PAGE, heading)
    .map((name) => name.replace(/\{.*/, ''))
    .toSorted();
}

/** Returns the names of the metrics that quorate defines, without the standard process metrics. */
function namesIn(text: string): readonly string[] {
  return [...text.matchAll(/^# TYPE (\S+)/gm)]
    .map(([, name = '']) => name)
    .filter((name) => /^(etcd|quorate)_/.test(name))
    .toSorted();
}

describe('docs/reference/metrics.md', () => {
  it('lists exactly the metrics of the operator', async () => {
    assert.deepEqual(
      documentedUnder('## Operator metrics'),
      namesIn(await scrapeText(createOperatorMetrics(() => 0))),
    );
  });

  it('lists exactly the metrics of the agent', async () => {
    const metrics = createAgentMetrics();
    metrics.registerCertificateExpiry(() => []);
    assert.deepEqual(documentedUnder('## Agent metrics'), namesIn(await metrics.registry.metrics()));
  });

  it('lists exactly the metrics of the archive', () => {
    const text = archiveMetricsOf({ ...NO_ARCHIVE, newestRevision: 1n, newestAtMs: 0, confirmedAtMs: 0 }, 0);
    const names = [...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name = '']) => name);
    assert.deepEqual(documentedUnder('## Archive metrics'), names.toSorted());
  });
});
