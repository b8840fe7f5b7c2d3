/**
 * Checks with Prometheus' own relabeling that the PodMonitor finds every etcd, agent and archive, and sets the labels
 * that the alerts need.
 */
import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import * as v from 'valibot';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { PROMTOOL } from '../../scripts/tools/go-tools.ts';
import type { Labels } from '../../src/api/types/kubernetes.ts';
import { archiveDeployment } from '../../src/resources/backup/schedule-workloads.ts';
import { podTemplate } from '../../src/resources/pod-template.ts';
import { aResolvedBackup } from '../resources/backup/resolved-backup-fixture.ts';
import { aResolvedSpec } from '../resources/resolved-spec-fixture.ts';
import { promtool } from '../support/promtool.ts';
import { podRelabelings } from '../support/shipped-monitors.ts';

/** Only the first build of promtool takes this long. */
const BUILD_TIMEOUT_MS = 20 * 60_000;

const templateSchema = v.object({ metadata: v.object({ labels: v.record(v.string(), v.string()) }) });
const targetsSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.array(v.object({ labels: v.nullish(v.record(v.string(), v.string())) })),
);

/** Returns the labels that Prometheus' Kubernetes service discovery gives a Pod. */
function discovered(name: string, labels: Labels): Labels {
  const known = Object.entries(labels).map(([label, value]) => [
    `__meta_kubernetes_pod_label_${label.replaceAll(/[^a-zA-Z0-9_]/g, '_')}`,
    value,
  ]);
  return { ...Object.fromEntries(known), __meta_kubernetes_pod_name: name };
}

/** Returns the target labels for each endpoint of the PodMonitor, for a Pod whose `metrics` port is at `address`. */
async function scraped(
  address: string,
  pod: Labels,
  signal: AbortSignal,
): Promise<readonly (Labels | undefined)[]> {
  const jobs = podRelabelings().map((relabel_configs, index) => ({
    job_name: `${index}`,
    static_configs: [{ targets: [address], labels: pod }],
    relabel_configs,
  }));
  const files = { 'prometheus.yaml': JSON.stringify({ scrape_configs: jobs }) };
  return Promise.all(
    jobs.map(async ({ job_name }) => {
      const more = [job_name, '--timeout=1s'];
      const output = await promtool(['check', 'service-discovery'], files, signal, more);
      const labels = v.parse(targetsSchema, output)[0]?.labels;
      const shown = Object.entries(labels ?? {}).filter(([label]) => !label.startsWith('__'));
      return shown.length === 0 ? undefined : Object.fromEntries(shown);
    }),
  );
}

describe('the PodMonitor', () => {
  before(() => ensureGoTool(PROMTOOL), { timeout: BUILD_TIMEOUT_MS });

  it('scrapes etcd and the agent of a member, over IPv4 and IPv6', async (t) => {
    const pod = discovered('demo-1', podTemplate(aResolvedSpec({}, {}, { name: 'demo' })).metadata.labels);
    const names = { cluster: 'demo', etcd_cluster: 'demo', member: 'demo-1' };
    for (const host of ['10.0.0.1', '[fd00::1]']) {
      assert.deepEqual(await scraped(`${host}:2381`, pod, t.signal), [
        { ...names, instance: `${host}:2381`, job: 'quorate-member' },
        { ...names, instance: `${host}:2386`, job: 'quorate-agent' },
      ]);
    }
  });

  it('ignores the Pods of another etcd chart', async (t) => {
    const pod = discovered('etcd-0', {
      'app.kubernetes.io/name': 'etcd',
      'app.kubernetes.io/component': 'etcd',
    });
    assert.deepEqual(await scraped('10.0.0.1:2381', pod, t.signal), [undefined, undefined]);
  });

  it('scrapes the archive of a schedule once, labeled with the name of the schedule', async (t) => {
    const { template } = archiveDeployment(aResolvedBackup()).spec;
    const pod = discovered('nightly-archive-x', v.parse(templateSchema, template).metadata.labels);
    assert.deepEqual(await scraped('10.0.0.1:2385', pod, t.signal), [
      {
        cluster: 'demo',
        etcd_cluster: 'demo',
        backup: 'nightly',
        instance: '10.0.0.1:2385',
        job: 'quorate-archive',
      },
      undefined,
    ]);
  });
});
