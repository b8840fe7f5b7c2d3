/** Runs a real Prometheus that scrapes the targets of the shipped monitors and sends alerts to a fake Alertmanager. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { PROMETHEUS } from '../../../scripts/tools/go-tools.ts';
import type { Labels } from '../../../src/api/types/kubernetes.ts';
import { scrapeConfigs } from '../../support/shipped-monitors.ts';
import type { Testbed } from '../support/testbed.ts';
import { startAlertmanager } from './alertmanager.ts';

const RULES = join(import.meta.dirname, '..', '..', '..', 'manifests', 'monitoring', 'alerts.yaml');

export type Prometheus = {
  /** Resolves once an alert with these labels fires. */
  readonly untilFiring: (labels: Labels, timeoutMs: number) => Promise<void>;
  /** Resolves once no alert with these labels fires. */
  readonly untilResolved: (labels: Labels, timeoutMs: number) => Promise<void>;
  readonly stop: () => Promise<void>;
};

/** Starts Prometheus on this machine, which must be able to reach Pod IPs. Prometheus stores its data in `folder`. */
export async function startPrometheus({ t, kubectl, signal }: Testbed, folder: string): Promise<Prometheus> {
  mkdirSync(folder, { recursive: true });
  const program = await ensureGoTool(PROMETHEUS);
  const manager = await startAlertmanager(t);
  const kubeconfig = join(folder, 'kubeconfig');
  writeFileSync(kubeconfig, await kubectl.must(['config', 'view', '--raw', '--minify', '--flatten']), {
    mode: 0o600,
  });
  const config = join(folder, 'prometheus.json');
  writeFileSync(config, JSON.stringify(configFor(kubeconfig, manager.address), undefined, 2));
  const flags = [
    `--config.file=${config}`,
    `--storage.tsdb.path=${join(folder, 'data')}`,
    '--web.listen-address=127.0.0.1:0',
  ];
  const child = spawn(program, flags, { stdio: ['ignore', 'ignore', 'pipe'], signal });
  const exited = once(child, 'close').catch(() => undefined);
  child.stderr.pipe(createWriteStream(join(folder, 'prometheus.log')));
  void exited.then(() => manager.rejectWaits(`Prometheus has exited; its log is in ${folder}`));
  return {
    untilFiring: (labels, timeoutMs) => manager.until(labels, true, timeoutMs),
    untilResolved: (labels, timeoutMs) => manager.until(labels, false, timeoutMs),
    stop: async () => {
      child.kill('SIGTERM');
      await exited;
      rmSync(kubeconfig);
    },
  };
}

/** Returns a configuration with the default intervals of the Prometheus Operator. */
function configFor(kubeconfig: string, manager: string): object {
  return {
    global: { scrape_interval: '30s', evaluation_interval: '30s' },
    rule_files: [RULES],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [manager] }] }] },
    scrape_configs: scrapeConfigs(kubeconfig),
  };
}
