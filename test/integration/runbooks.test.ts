/** The commands of the runbooks, and of the alerts themselves, as somebody types them at night. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { it } from 'node:test';
import { ALERTS } from '../../scripts/monitoring/alerts.ts';
import { kubernetesBinDirectory } from '../../scripts/tools/kubernetes-binaries.ts';
import { kubeconfigFor } from './operator-config.ts';
import { anOperatorGround, createCluster, startOperator, untilObject } from './operator-kit.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const KUBECTL = kubernetesBinDirectory();

/** No kubelet runs here, and neither the Prometheus operator, cert-manager nor the metrics server. */
const NEED_OTHERS = /^kubectl (exec|logs|top)\b|podmonitors|certificates/;
/** They are judged by the server, and change nothing. */
const CHANGES = /^kubectl (patch|delete|create)\b/;

const ground = anOperatorGround();

/** Every command, once, with the names of these objects in it. */
function commandsFor(namespace: string): readonly string[] {
  const pages = globSync('docs/runbooks/*.md', { cwd: ROOT }).map((path) =>
    readFileSync(join(ROOT, path), 'utf8'),
  );
  const typed = pages.flatMap((page) =>
    [...page.matchAll(/`(kubectl [^`]+)`|^ {4,}(kubectl .+)$/gm)].map(
      ([, inline, line]) => inline ?? line ?? '',
    ),
  );
  const said = ALERTS.flatMap(({ description }) =>
    [...description.matchAll(/`(kubectl [^`]+)`/g)].map(([, command = '']) =>
      command.replaceAll(/\{\{ \$labels\.(\w+) \}\}/g, (_, label: string) =>
        label === 'cluster' ? 'NAME' : label.toUpperCase(),
      ),
    ),
  );
  const names = { NAMESPACE: namespace, NAME: 'demo', BACKUP: 'nightly', VERSION: '3.6.17', NODE: 'node-9' };
  return [...new Set([...typed, ...said])].map((command) =>
    command.replaceAll(
      /\b(NAMESPACE|NAME|BACKUP|VERSION|NODE)\b/g,
      (word) => new Map(Object.entries(names)).get(word) ?? word,
    ),
  );
}

it('every command works as it is typed', async (t) => {
  const namespace = await ground.namespace();
  startOperator(t, ground);
  const cluster = await createCluster(ground, namespace, 'demo', { size: 3 });
  const client = ground.client();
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
  const made = await client.send('POST', backups, schedule);
  assert.equal(made.status, 201, JSON.stringify(made.body));
  await client.send('POST', '/api/v1/nodes', { metadata: { name: 'node-9' } });
  await cluster.right();
  const cronJobs = `/apis/batch/v1/namespaces/${namespace}/cronjobs`;
  await untilObject(client, cronJobs, 'a CronJob', (each) => each !== undefined);
  const kubeconfig = await kubeconfigFor(t, ground.server());
  const home = dirname(kubeconfig);
  const plugin = `#!/bin/sh\nexec '${process.execPath}' '${join(ROOT, 'dist/bin/kubectl-etcd.cjs')}' "$@"\n`;
  writeFileSync(join(home, 'kubectl-etcd'), plugin, { mode: 0o755 });
  const env = { KUBECONFIG: kubeconfig, HOME: home, PATH: `${home}:${KUBECTL}:/usr/bin:/bin` };
  const commands = commandsFor(namespace).filter((command) => !NEED_OTHERS.test(command));
  assert.ok(commands.length > 15);
  for (const command of commands) {
    const line = CHANGES.test(command) ? `${command} --dry-run=server` : command;
    const child = spawn('/bin/sh', ['-c', line], { env, stdio: ['ignore', 'ignore', 'pipe'] });
    const [complaint, [code]] = await Promise.all([text(child.stderr), once(child, 'close')]);
    // `why` exits with 1 if it finds a problem, and writes to stderr only if it fails.
    const hasDiagnosed = command.startsWith('kubectl etcd why') && code === 1 && complaint === '';
    assert.ok(code === 0 || hasDiagnosed, `${line}\n${complaint}`);
  }
});
