/** Tests the Pods of a cluster in namespaces with a ResourceQuota or a LimitRange, on a real API server. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { serviceAccount } from '../../src/resources/agent-role.ts';
import type { ResourceSettings } from '../../src/resources/operator-wide-settings.ts';
import { statefulSet } from '../../src/resources/stateful-set.ts';
import { apply, podOf } from '../resources/apply-object.ts';
import { aResolvedSpec, aStatefulSetOptions } from '../resources/resolved-spec-fixture.ts';
import { type RealApiServer, startRealApiServer } from '../support/real-api-server.ts';
import { createRealApiClient, type RealApiClient, valueAt } from '../support/real-api-server-client.ts';
import { START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';

let server: RealApiServer;
let api: RealApiClient;
before(
  async () => {
    server = await startRealApiServer(AbortSignal.timeout(START_TIMEOUT_MS));
    api = createRealApiClient(server);
  },
  { timeout: START_TIMEOUT_MS },
);
after(async () => {
  await api[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

/**
 * Creates a namespace with a ResourceQuota or a LimitRange. No controller runs that would fill in the status of a
 * quota.
 */
async function createNamespace(name: string, plural: string, spec: object): Promise<string> {
  assert.equal((await api.send('POST', '/api/v1/namespaces', { metadata: { name } })).status, 201);
  const path = `/api/v1/namespaces/${name}/${plural}`;
  const { status, body } = await api.send('POST', path, { metadata: { name: 'team' }, spec });
  assert.equal(status, 201, String(valueAt(body, 'message')));
  return name;
}

async function createQuota(name: string, hard: Readonly<Record<string, string>>): Promise<string> {
  const namespace = await createNamespace(name, 'resourcequotas', { hard });
  const path = `/api/v1/namespaces/${name}/resourcequotas/team`;
  const { body } = await api.send('GET', path);
  const used = Object.fromEntries(Object.keys(hard).map((resource) => [resource, '0']));
  const counted = await api.send('PUT', `${path}/status`, { ...Object(body), status: { hard, used } });
  assert.equal(counted.status, 200, String(valueAt(counted.body, 'message')));
  return namespace;
}

/** Creates the Pods of a three-member cluster, and returns the message of the first rejection. */
async function firstRejection(
  namespace: string,
  spec: EtcdClusterSpec,
  settings: Partial<ResourceSettings> = {},
): Promise<string | undefined> {
  const resolved = aResolvedSpec(spec, settings, { namespace });
  await apply(api, serviceAccount(resolved));
  const { template } = statefulSet(resolved, aStatefulSetOptions()).spec;
  for (const ordinal of [0, 1, 2]) {
    const pod = podOf({ namespace, set: 'demo', ordinal, hasClaim: true }, template);
    const { status, body } = await api.send('POST', `/api/v1/namespaces/${namespace}/pods`, pod);
    if (status !== 201) {
      return String(valueAt(body, 'message'));
    }
  }
  return undefined;
}

const FULL = { requests: { cpu: '100m', memory: '256Mi' }, limits: { cpu: '500m', memory: '512Mi' } };
const TEAM = { 'requests.cpu': '4', 'requests.memory': '8Gi', 'limits.cpu': '8', 'limits.memory': '16Gi' };

describe('a ResourceQuota on limits', () => {
  for (const sidecarMode of ['native', 'ordinary'] as const) {
    it(`admits three members with explicit resources (${sidecarMode} sidecars)`, async () => {
      const namespace = await createQuota(`team-${sidecarMode}`, TEAM);
      assert.equal(await firstRejection(namespace, { resources: FULL }, { sidecarMode }), undefined);
    });
  }

  it('admits members that fit exactly if the agents’ resources are also set', async () => {
    const namespace = await createQuota('team-exact', { 'limits.cpu': '1200m', 'limits.memory': '2Gi' });
    const agent = { resources: { limits: { cpu: '100m', memory: '160Mi' } } };
    assert.equal(
      await firstRejection(namespace, { resources: { limits: { cpu: '300m', memory: '512Mi' } }, agent }),
      undefined,
    );
  });

  it('rejects a cluster without limits, and names the containers that lack them', async () => {
    const namespace = await createQuota('team-none', TEAM);
    const rejection = await firstRejection(namespace, {
      resources: { requests: { cpu: '100m', memory: '256Mi' } },
    });
    assert.match(rejection ?? '', /must specify limits\.cpu for: agent,etcd/);
  });
});

describe('a LimitRange', () => {
  it('fills in the limits that are not set', async () => {
    const limits = [
      { type: 'Container', default: { cpu: '2', memory: '1Gi' }, defaultRequest: { cpu: '50m' } },
    ];
    const namespace = await createNamespace('ranged', 'limitranges', { limits });
    assert.equal(await firstRejection(namespace, { resources: { requests: { cpu: '100m' } } }), undefined);
    const { body } = await api.send('GET', `/api/v1/namespaces/${namespace}/pods/demo-0`);
    assert.deepEqual(valueAt(body, 'spec.containers.0.resources'), {
      limits: { cpu: '2', memory: '1Gi' },
      requests: { cpu: '100m', memory: '1Gi' },
    });
  });

  it('is satisfied if the agents’ resources are also set', async () => {
    const limits = [
      { type: 'Container', min: { cpu: '100m', memory: '128Mi' }, maxLimitRequestRatio: { cpu: '2' } },
    ];
    const namespace = await createNamespace('bounded', 'limitranges', { limits });
    const even = { resources: { limits: { cpu: '200m', memory: '256Mi' } } };
    assert.match((await firstRejection(namespace, even)) ?? '', /minimum cpu usage per Container is 100m/);
    assert.equal(await firstRejection(namespace, { ...even, agent: even }), undefined);
  });
});
