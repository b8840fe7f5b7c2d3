/** Runs `kubectl etcd` against a real API server. No operator runs, so the test writes the status of each cluster. */
import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { parse } from 'yaml';
import { valueAt } from '../support/real-api-server-client.ts';
import { API } from './custom-resources.ts';
import { NAMESPACE, setUpPluginTestbed } from './plugin-fixture.ts';

const testbed = setUpPluginTestbed();
const NAMESPACE_PATH = `${API}/namespaces/${NAMESPACE}`;
const MERGE = { contentType: 'application/merge-patch+json' };

type ObjectRef = { readonly kind: string; readonly plural: string; readonly name: string };

async function createWithStatus(
  { kind, plural, name }: ObjectRef,
  spec: object,
  status: object,
): Promise<void> {
  const object = {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind,
    metadata: { name, namespace: NAMESPACE },
    spec,
  };
  const made = await testbed.client().send('POST', `${NAMESPACE_PATH}/${plural}`, object);
  assert.equal(made.status, 201, String(valueAt(made.body, 'message')));
  const patched = await testbed
    .client()
    .send('PATCH', `${NAMESPACE_PATH}/${plural}/${name}/status`, { status }, MERGE);
  assert.equal(patched.status, 200, String(valueAt(patched.body, 'message')));
}

const lost = {
  type: 'QuorumLost',
  status: 'True',
  reason: 'QuorumLost',
  message:
    'No member responds. Lost members: broken-0 (volume is empty). Surviving members: broken-2 (term 4, entry 8).',
  lastTransitionTime: '2026-03-01T12:00:00Z',
};

describe('kubectl etcd on a real API server', () => {
  before(async () => {
    const common = {
      size: 1,
      version: 'v3.6.16',
      targetVersion: 'v3.6.16',
      generation: 1,
      observedGeneration: 1,
    };
    const cluster = { kind: 'EtcdCluster', plural: 'etcdclusters' };
    await createWithStatus({ ...cluster, name: 'demo' }, { size: 1 }, { ...common, phase: 'Running' });
    await createWithStatus(
      { ...cluster, name: 'broken' },
      { size: 3 },
      { ...common, phase: 'Failed', conditions: [lost] },
    );
    const spec = { clusterName: 'demo', storageType: 'Local', local: { claimName: 'backups' } };
    const status = { phase: 'Completed', completionTime: '2026-03-01T12:00:00Z', etcdRevision: 7 };
    await createWithStatus({ kind: 'EtcdBackup', plural: 'etcdbackups', name: 'first' }, spec, status);
  });

  it('shows the status and the diagnosis of clusters to a user with the view role', async (t) => {
    const listed = await testbed.type(t, 'viewer', 'status');
    assert.deepEqual([listed.code, listed.stdout.split('\n').length], [0, 4]);
    assert.match(listed.stdout, /^broken +Failed +0\/3 /m);
    const { code, stdout } = await testbed.type(t, 'viewer', 'why', 'broken', '-o', 'yaml');
    assert.equal(code, 1);
    assert.match(String(valueAt(parse(stdout), 'troubles.0.remedy')), /^kubectl .* describe etcd broken$/);
  });

  it('suggests a similar name, and tells a user without access which role to request', async (t) => {
    const near = await testbed.type(t, 'viewer', 'members', 'dmeo');
    assert.deepEqual([near.code, near.stdout], [1, '']);
    assert.match(near.stderr, /"dmeo".* namespace on-call\b.* demo\?/);
    const stranger = await testbed.type(t, 'stranger', 'status');
    assert.match(stranger.stderr, /list etcdclusters .*on-call.* view role/);
  });

  it('denies every change to a user with the view role before anything starts', async (t) => {
    for (const args of [
      ['backup', 'demo'],
      ['recover', 'broken', '--yes'],
      ['restore', 'demo', '--dry-run'],
    ]) {
      const { code, stdout, stderr } = await testbed.type(t, 'viewer', ...args);
      assert.deepEqual([code, stdout], [1, ''], args.join(' '));
      assert.match(stderr, /(create|patch) etcd\w+ in namespace on-call\b.* edit role/);
    }
  });

  it('creates a backup with the settings of the last backup', async (t) => {
    const { code, stdout } = await testbed.type(t, 'editor', 'backup', 'demo', '--no-wait', '-o', 'json');
    assert.equal(code, 0);
    const made = await testbed
      .client()
      .send('GET', `${NAMESPACE_PATH}/etcdbackups/${JSON.parse(stdout).name}`);
    assert.deepEqual(valueAt(made.body, 'spec.local'), { claimName: 'backups' });
  });

  it('validates a restore with a server-side dry run, prints it, and does not create it', async (t) => {
    const { code, stdout } = await testbed.type(t, 'editor', 'restore', 'demo', '--dry-run', '-o', 'yaml');
    assert.equal(code, 0);
    assert.partialDeepStrictEqual(parse(stdout), { kind: 'EtcdRestore', spec: { clusterName: 'demo' } });
    const all = await testbed.client().send('GET', `${NAMESPACE_PATH}/etcdrestores`);
    assert.deepEqual(valueAt(all.body, 'items'), []);
  });

  it('requests a recovery to the next generation, and changes nothing else in the spec', async (t) => {
    const { code, stderr } = await testbed.type(t, 'editor', 'recover', 'broken', '--yes', '--no-wait');
    assert.equal(code, 0, stderr);
    assert.ok(stderr.includes(lost.message), stderr);
    const { body } = await testbed.client().send('GET', `${NAMESPACE_PATH}/etcdclusters/broken`);
    assert.deepEqual(valueAt(body, 'spec.recovery'), { generation: 2, from: 'Survivor' });
    assert.equal(valueAt(body, 'spec.size'), 3);
  });
});
