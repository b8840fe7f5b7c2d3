/** Tests the objects of a cluster on a real API server: idempotent apply, Pod admission and the agent's permissions. */

import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import * as v from 'valibot';
import { createHttpKubernetesClient } from '../../src/agent/kubernetes/http-kubernetes-client.ts';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { clusterObjects } from '../../src/resources/cluster-objects.ts';
import { formationConfigMap, unformedRecord } from '../../src/resources/config-map.ts';
import type { ResourceSettings } from '../../src/resources/operator-wide-settings.ts';
import type { ResolvedSpec } from '../../src/resources/resolved-spec.ts';
import { type StatefulSetOptions, statefulSet } from '../../src/resources/stateful-set.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { createHttpClient } from '../../src/runtime/http-client.ts';
import { apply, createPod, pathOfObject } from '../resources/apply-object.ts';
import { aResolvedSpec, aStatefulSetOptions, FULL_SPEC } from '../resources/resolved-spec-fixture.ts';
import { type RealApiServer, startRealApiServer } from '../support/real-api-server.ts';
import { createRealApiClient, type RealApiClient, valueAt } from '../support/real-api-server-client.ts';
import { START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';

const CASES: Readonly<Record<string, readonly [EtcdClusterSpec, Partial<ResourceSettings>?]>> = {
  defaults: [{}],
  full: [FULL_SPEC],
  ordinary: [{}, { sidecarMode: 'ordinary', kubernetesMinor: 28 }],
  ephemeral: [{ size: 1, storage: { medium: 'Ephemeral', size: '2Gi' } }],
  old: [{ version: '3.5.9' }, { sidecarMode: 'ordinary', kubernetesMinor: 22 }],
};

const templatesSchema = v.array(v.looseObject({}));

let server: RealApiServer;
let api: RealApiClient;
before(
  async () => {
    server = await startRealApiServer(AbortSignal.timeout(START_TIMEOUT_MS));
    api = createRealApiClient(server);
    const important = { metadata: { name: 'important' }, value: 1000 };
    await api.send('POST', '/apis/scheduling.k8s.io/v1/priorityclasses', important);
  },
  { timeout: START_TIMEOUT_MS },
);
after(async () => {
  await api[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

/** Creates a namespace that enforces the `restricted` Pod Security level. */
async function createNamespace(name: string): Promise<string> {
  const levels = ['enforce', 'warn'].map((mode) => [`pod-security.kubernetes.io/${mode}`, 'restricted']);
  const metadata = { name, labels: Object.fromEntries(levels) };
  const { status } = await api.send('POST', '/api/v1/namespaces', { metadata });
  assert.equal(status, 201);
  return name;
}

async function resolveInNewNamespace(
  name: string,
  spec: EtcdClusterSpec = {},
  settings: Partial<ResourceSettings> = {},
) {
  return aResolvedSpec(spec, settings, { name, namespace: await createNamespace(`of-${name}`) });
}

async function applyAll(
  resolved: ResolvedSpec,
  options: StatefulSetOptions,
): Promise<ReadonlyMap<string, unknown>> {
  const versions = new Map<string, unknown>();
  for (const object of clusterObjects(resolved, options)) {
    const live = await apply(api, object);
    versions.set(`${object.kind} ${object.metadata.name}`, valueAt(live, 'metadata.resourceVersion'));
  }
  return versions;
}

for (const [name, [spec, settings]] of Object.entries(CASES)) {
  describe(`a cluster of the kind "${name}"`, () => {
    let resolved: ResolvedSpec;
    before(async () => {
      resolved = await resolveInNewNamespace(name, spec, settings);
    });

    it('is applied, and a second apply changes nothing', async () => {
      const first = await applyAll(resolved, aStatefulSetOptions());
      assert.ok([...first.values()].every((version) => typeof version === 'string'));
      assert.deepEqual(await applyAll(resolved, aStatefulSetOptions()), first);
    });

    it('has Pods that are admitted at the restricted Pod Security level', async () => {
      const { template, volumeClaimTemplates } = statefulSet(resolved, aStatefulSetOptions()).spec;
      const hasClaim = volumeClaimTemplates !== undefined;
      const pod = await createPod(api, `of-${name}`, name, template, hasClaim);
      assert.equal(valueAt(pod, 'spec.containers.0.securityContext.readOnlyRootFilesystem'), true);
      const mode = resolved.settings.sidecarMode === 'native' ? 'Always' : undefined;
      assert.equal(valueAt(pod, 'spec.initContainers.0.restartPolicy'), mode);
    });

    it('changes its size and nothing else', async () => {
      const before = await apply(api, statefulSet(resolved, aStatefulSetOptions()));
      for (const replicas of [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]) {
        const live = await apply(api, statefulSet(resolved, aStatefulSetOptions({ replicas })));
        assert.equal(valueAt(live, 'spec.replicas'), replicas);
        assert.deepEqual(valueAt(live, 'spec.template'), valueAt(before, 'spec.template'));
      }
    });
  });
}

describe('a change of an existing cluster', () => {
  it('is accepted for every mutable field of the spec, including the volume size', async () => {
    const before = await resolveInNewNamespace('changed');
    await applyAll(before, aStatefulSetOptions());
    const { body } = await api.send('GET', pathOfObject(statefulSet(before, aStatefulSetOptions())));
    const claimTemplates = v.parse(templatesSchema, valueAt(body, 'spec.volumeClaimTemplates'));
    const storage = { ...FULL_SPEC.storage, size: '50Gi' };
    const next = aResolvedSpec({ ...FULL_SPEC, storage }, {}, { name: 'changed', namespace: 'of-changed' });
    const first = await applyAll(next, aStatefulSetOptions({ claimTemplates }));
    assert.deepEqual(await applyAll(next, aStatefulSetOptions({ claimTemplates })), first);
    const live = (await api.send('GET', pathOfObject(statefulSet(next, aStatefulSetOptions())))).body;
    assert.deepEqual(valueAt(live, 'spec.volumeClaimTemplates'), claimTemplates);
    assert.equal(valueAt(live, 'spec.template.spec.containers.0.image'), next.image);
  });

  it('can switch the Service to every type and back', async () => {
    await createNamespace('of-exposed');
    for (const type of ['ClusterIP', 'NodePort', 'LoadBalancer', 'ClusterIP'] as const) {
      const resolved = aResolvedSpec(
        { clientService: { type } },
        {},
        { name: 'exposed', namespace: 'of-exposed' },
      );
      const versions = await applyAll(resolved, aStatefulSetOptions());
      assert.deepEqual(await applyAll(resolved, aStatefulSetOptions()), versions);
    }
  });
});

describe('the agent’s permissions', () => {
  it('allow every call that the agent makes', async () => {
    const resolved = await resolveInNewNamespace('asked');
    await applyAll(resolved, aStatefulSetOptions());
    const record = unformedRecord('its-uid', resolved.version);
    const created = formationConfigMap(resolved, record);
    const path = pathOfObject(created);
    assert.equal((await api.send('POST', path.slice(0, path.lastIndexOf('/')), created)).status, 201);
    const { template } = statefulSet(resolved, aStatefulSetOptions()).spec;
    await createPod(api, 'of-asked', 'asked', template, true);
    const agent = await openAgentApi(resolved);

    const { signal } = new AbortController();
    const [set, found, pod, absent] = await Promise.all([
      agent.readStatefulSet(signal),
      agent.readRecord(signal),
      agent.readPod('asked-0', signal),
      agent.readPod('asked-8', signal),
    ]);
    assert.ok(set.known && set.value.replicas === 3);
    assert.ok(found.known && found.value !== 'absent');
    assert.deepEqual(found.value.record, record);
    assert.ok(pod.known && pod.value.kind === 'present');
    assert.ok(absent.known && absent.value.kind === 'absent');
    const { resourceVersion } = found.value;
    const seed = { ordinal: 0, podUid: 'p', volumeId: 'v', attempt: 1 };
    const next = { ...record, phase: 'Forming', seed } as const;
    assert.equal((await agent.swapRecord(next, resourceVersion, signal)).kind, 'written');
    assert.equal((await agent.swapRecord(next, resourceVersion, signal)).kind, 'conflict');
  });

  it('allow nothing else', async () => {
    const resolved = await resolveInNewNamespace('bounded');
    await applyAll(resolved, aStatefulSetOptions());
    const reviews = [
      ['get', '', 'pods', 'bounded-8', true],
      ['get', '', 'pods', 'bounded-9', false],
      ['get', '', 'pods', 'other-0', false],
      ['list', '', 'pods', '', false],
      ['delete', '', 'pods', 'bounded-0', false],
      ['update', '', 'configmaps', 'bounded-config', false],
      ['create', '', 'configmaps', '', false],
      ['delete', '', 'configmaps', 'bounded-formation', false],
      ['update', 'apps', 'statefulsets', 'bounded', false],
      ['get', '', 'secrets', 'bounded', false],
      ['get', 'etcd.etcd.io', 'etcdclusters', 'bounded', false],
    ] as const;
    for (const [verb, group, resource, name, allowed] of reviews) {
      const namespace = 'of-bounded';
      const { body } = await api.send('POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', {
        apiVersion: 'authorization.k8s.io/v1',
        kind: 'SubjectAccessReview',
        spec: {
          user: `system:serviceaccount:${namespace}:bounded-agent`,
          resourceAttributes: { verb, group, resource, name, namespace },
        },
      });
      assert.equal(valueAt(body, 'status.allowed'), allowed, `${verb} ${resource} ${name}`);
    }
  });
});

/** Returns the agent's own API client, with only a token of its ServiceAccount. */
async function openAgentApi({ names, namespace = '' }: ResolvedSpec) {
  const account = `/api/v1/namespaces/${namespace}/serviceaccounts/${names.agent}/token`;
  const { body } = await api.send('POST', account, {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'TokenRequest',
    spec: { expirationSeconds: 600 },
  });
  const token = v.parse(v.string(), valueAt(body, 'status.token'));
  return createHttpKubernetesClient({
    http: createHttpClient(),
    clock: systemClock,
    apiUrl: server.url,
    readAccess: async () => ({ token, ca: server.ca }),
    namespace,
    statefulSet: names.cluster,
    recordConfigMap: names.formation,
  });
}
