/** Runs the commands of the runbooks and alerts against a real API server. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { it } from 'node:test';
import { ALERTS } from '../../scripts/monitoring/alerts.ts';
import { kubernetesBinDirectory } from '../../scripts/tools/kubernetes-binaries.ts';
import { createCluster, untilObject } from './cluster-handle.ts';
import { kubeconfigFor } from './operator-config.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const KUBECTL_DIRECTORY = kubernetesBinDirectory();
const PLUGIN_SOURCE = join(ROOT, 'src', 'plugin', 'main.ts');

/** These commands need a kubelet, the Prometheus Operator, cert-manager or the metrics server, which do not run here. */
const SKIPPED = /^kubectl (exec|logs|top)\b|podmonitors|certificates/;
/** These commands run as a server-side dry run, so that they change nothing. */
const MUTATING = /^kubectl (patch|delete|create)\b/;
/** These plugin commands need a running etcd, so the test checks only that they exist. */
const NEEDS_ETCD = /^kubectl etcd (shell|defrag|usage|replace)\b/;

const testbed = setUpOperatorTestbed();

/** Returns each distinct command of the runbooks and alerts, with its placeholders replaced. */
function collectCommands(namespace: string): readonly string[] {
  const runbooks = globSync('docs/runbooks/*.md', { cwd: ROOT }).map((path) =>
    readFileSync(join(ROOT, path), 'utf8'),
  );
  const fromRunbooks = runbooks.flatMap((runbook) =>
    [...runbook.matchAll(/`(kubectl [^`]+)`|^ {4,}(kubectl .+)$/gm)].map(
      ([, inline, line]) => inline ?? line ?? '',
    ),
  );
  const fromAlerts = ALERTS.flatMap(({ description }) =>
    [...description.matchAll(/`(kubectl [^`]+)`/g)].map(([, command = '']) =>
      command.replaceAll(/\{\{ \$labels\.(\w+) \}\}/g, (_, label: string) =>
        label === 'cluster' ? 'NAME' : label.toUpperCase(),
      ),
    ),
  );
  const placeholders: Readonly<Record<string, string>> = {
    NAMESPACE: namespace,
    NAME: 'demo',
    MEMBER: 'demo-2',
    BACKUP: 'nightly',
    RESTORE: 'rehearsal',
    VERSION: '3.6.17',
    NODE: 'node-9',
  };
  return [...new Set([...fromRunbooks, ...fromAlerts])].map((command) =>
    command.replaceAll(/\b[A-Z]+\b/g, (word) => placeholders[word] ?? word),
  );
}

/** Returns an environment in which kubectl uses `kubeconfig`, and runs the plugin from its sources. */
function prepareShell(kubeconfig: string): NodeJS.ProcessEnv {
  const home = dirname(kubeconfig);
  const launcher = `#!/bin/sh\nexec '${process.execPath}' '${PLUGIN_SOURCE}' "$@"\n`;
  writeFileSync(join(home, 'kubectl-etcd'), launcher, { mode: 0o755 });
  return { KUBECONFIG: kubeconfig, HOME: home, PATH: `${home}:${KUBECTL_DIRECTORY}:/usr/bin:/bin` };
}

async function assertCommandWorks(command: string, env: NodeJS.ProcessEnv): Promise<void> {
  const [subcommand] = NEEDS_ETCD.exec(command) ?? [];
  const dryRun = MUTATING.test(command) ? ' --dry-run=server' : '';
  const line = subcommand === undefined ? `${command}${dryRun}` : `${subcommand} --help`;
  const child = spawn('/bin/sh', ['-c', line], { env, stdio: ['ignore', 'pipe', 'pipe'] });
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ]);
  // `why` also exits with 1 if it finds a problem. It then prints the next command to run.
  const hasDiagnosed = command.startsWith('kubectl etcd why') && code === 1 && stdout.includes(' Next: ');
  assert.ok(code === 0 || hasDiagnosed, `${line}\n${stderr}`);
  // For an unknown subcommand, `--help` prints the general usage.
  assert.ok(subcommand === undefined || stdout.startsWith(`Usage: ${subcommand} `), `${line}\n${stdout}`);
}

it('every command in the runbooks and alerts works as written', async (t) => {
  const namespace = await testbed.namespace();
  startOperator(t, testbed);
  const cluster = await createCluster(testbed, namespace, 'demo', { size: 3 });
  const client = testbed.client();
  const backups = `/apis/etcd.etcd.io/v1alpha1/namespaces/${namespace}/etcdbackups`;
  const schedule = {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdBackup',
    metadata: { name: 'nightly' },
    spec: {
      clusterName: 'demo',
      storageType: 'Local',
      local: { claimName: 'backups' },
      schedule: '0 2 * * *',
    },
  };
  const created = await client.send('POST', backups, schedule);
  assert.equal(created.status, 201, JSON.stringify(created.body));
  const spec = { clusterName: 'demo', backupName: 'nightly', dryRun: true };
  const rehearsal = { ...schedule, kind: 'EtcdRestore', metadata: { name: 'rehearsal' }, spec };
  await client.send('POST', backups.replace('etcdbackups', 'etcdrestores'), rehearsal);
  await client.send('POST', '/api/v1/nodes', { metadata: { name: 'node-9' } });
  await cluster.untilSettled();
  const cronJobs = `/apis/batch/v1/namespaces/${namespace}/cronjobs`;
  await untilObject(client, cronJobs, 'a CronJob', (each) => each !== undefined);
  const env = prepareShell(await kubeconfigFor(t, testbed.server()));
  const commands = collectCommands(namespace).filter((command) => !SKIPPED.test(command));
  assert.ok(commands.length > 15);
  assert.ok(commands.includes(`kubectl etcd why demo -n ${namespace}`));
  for (const command of commands) {
    await assertCommandWorks(command, env);
  }
});
