/** Runs `kubectl etcd` for a release of the etcd chart against a real API server that has no CRDs and no kubelet. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { it } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { ETCD_CHART } from '../../scripts/generate-etcd-chart.ts';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../scripts/tools/go-tools.ts';
import { startRealApiServer } from '../support/real-api-server.ts';
import { createRealApiClient } from '../support/real-api-server-client.ts';
import { runProgram } from '../support/run-program.ts';
import { kubeconfigFor } from './operator-config.ts';

const ROOT = join(import.meta.dirname, '..', '..');

it('status and why find a release and its Jobs without the CRDs', async (t) => {
  await using server = await startRealApiServer(t.signal, process.env, { accounts: ['tenant', 'root'] });
  await using client = createRealApiClient(server);
  const create = async (path: string, object: object): Promise<void> => {
    const { status, body } = await client.send('POST', path, object);
    assert.equal(status, 201, JSON.stringify(body));
  };
  // The API server answers a request for EtcdClusters with 403 for the first user, and with 404 for the second.
  const roles = { tenant: 'system:aggregate-to-view', root: 'cluster-admin' };
  for (const [name, role] of Object.entries(roles)) {
    await create('/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings', {
      metadata: { name },
      roleRef: { kind: 'ClusterRole', name: role },
      subjects: [{ kind: 'User', name }],
    });
  }
  const type = async (user: string, ...args: string[]): Promise<string> => {
    const kubeconfig = await kubeconfigFor(t, server, server.tokenOf(user));
    const flags = ['--kubeconfig', kubeconfig, '-n', 'default'];
    const { stdout, stderr } = await runProgram(join(ROOT, 'src', 'plugin', 'main.ts'), [...args, ...flags]);
    return stdout + stderr;
  };
  const template = ['template', 'shop', join(ROOT, ETCD_CHART), '--namespace=default'];
  const rendered = execFileSync(await ensureGoTool(HELM), template, { encoding: 'utf8' });
  const objects = parseAllDocuments(rendered).flatMap((document) => document.toJSON() ?? []);
  const find = (kind: string, name: string) =>
    objects.find((object) => object.kind === kind && object.metadata.name === name);

  assert.match(await type('root', 'status'), /the CRD for EtcdCluster .* is not installed/);
  await create('/apis/batch/v1/namespaces/default/jobs', find('Job', 'shop-etcd-prepare'));
  assert.match(await type('tenant', 'why', 'shop-etcd'), /^Job shop-etcd-prepare has not finished.*no Pod/s);

  await create('/apis/apps/v1/namespaces/default/statefulsets', find('StatefulSet', 'shop-etcd'));
  for (const user of Object.keys(roles)) {
    assert.match(await type(user, 'status'), /^shop-etcd +Creating +0\/3/m);
  }
  const setup = objects.find(({ kind, metadata }) => kind === 'Job' && metadata.name.includes('-setup-'));
  for (const name of [setup.metadata.name, 'shop-etcd-setup-stale']) {
    await create('/apis/batch/v1/namespaces/default/jobs', { ...setup, metadata: { name } });
  }
  const jobs = (await type('tenant', 'why', 'shop-etcd')).match(/(?<=Job )shop-etcd-setup-\w+/g);
  assert.deepEqual(jobs, [setup.metadata.name], 'a leftover setup Job is ignored');
  assert.match(await type('tenant', 'why', 'shop'), /not found.*shop-etcd/);

  const path = `/apis/batch/v1/namespaces/default/jobs/${setup.metadata.name}`;
  const job = Object((await client.send('GET', path)).body);
  const ended = await client.send('PUT', path, {
    ...job,
    spec: { ...job.spec, completions: 0, parallelism: 0 },
  });
  assert.equal(ended.status, 200, JSON.stringify(ended.body));
  assert.doesNotMatch(
    await type('tenant', 'why', 'shop-etcd'),
    /Job shop-etcd-setup/,
    'a Job that has completed itself is not reported while its Pod terminates',
  );
});
