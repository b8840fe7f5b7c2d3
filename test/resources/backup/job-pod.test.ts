import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as v from 'valibot';
import type { ResourceRequirements } from '../../../src/api/types/kubernetes.ts';
import type { PodTemplateSpec } from '../../../src/api/types/pod-template-spec.ts';
import { type JobPod, podOf } from '../../../src/resources/backup/job-pod.ts';
import { RESTORE_RESOURCES } from '../../../src/resources/container-resources.ts';
import { someSettings } from '../resolved-spec-fixture.ts';

const podSchema = v.object({
  spec: v.looseObject({
    initContainers: v.array(v.looseObject({ name: v.string(), resources: v.unknown() })),
    containers: v.array(v.looseObject({ name: v.string(), resources: v.unknown() })),
  }),
});

function aPod(podTemplate: PodTemplateSpec = {}, stated: Partial<JobPod['configuredResources']> = {}) {
  const pod: JobPod = {
    task: 'restore',
    labels: {},
    serviceAccount: 'demo',
    environment: [],
    volumes: [],
    defaultResources: RESTORE_RESOURCES,
    configuredResources: { own: undefined, etcd: undefined, ...stated },
    etcdImage: 'quay.io/coreos/etcd:v3.6.16',
    podTemplate,
    templates: [],
    settings: someSettings(),
  };
  return v.parse(podSchema, podOf(pod, 'Never')).spec;
}

function resourcesIn({ initContainers, containers }: ReturnType<typeof aPod>): readonly unknown[] {
  return [...initContainers, ...containers].map(({ resources }) => resources);
}

describe('the Pod of a Job', () => {
  it('inherits the placement and security settings of the members, from named fields and from the patch', () => {
    const spec = aPod({
      nodeSelector: { disk: 'nvme' },
      spec: {
        nodeSelector: { zone: 'a' },
        runtimeClassName: 'kata',
        securityContext: { $patch: 'delete' },
        hostAliases: [{ ip: '192.0.2.7', hostnames: ['store.example'] }],
        containers: [{ name: 'proxy', image: 'proxy' }],
        volumes: [{ name: 'proxy', emptyDir: {} }],
      },
    });
    assert.deepEqual(spec['nodeSelector'], { disk: 'nvme', zone: 'a' });
    assert.equal(spec['runtimeClassName'], 'kata');
    assert.deepEqual(spec['securityContext'], {});
    assert.deepEqual(spec['hostAliases'], [{ ip: '192.0.2.7', hostnames: ['store.example'] }]);
    assert.deepEqual(
      spec.containers.map(({ name }) => name),
      ['restore'],
    );
  });

  it('has the configured resources in every container', () => {
    const own: ResourceRequirements = { limits: { cpu: '1', memory: '2Gi' } };
    assert.deepEqual(resourcesIn(aPod({}, { own })), [own, own, own]);
  });

  it('has CPU limits only if etcd has a CPU limit', () => {
    const limited = resourcesIn(aPod({}, { etcd: { limits: { cpu: 2 } } }));
    assert.equal(limited.length, 3);
    assert.ok(limited.every((resources) => JSON.stringify(resources).includes('"limits":{"cpu":"500m"')));
    assert.ok(!JSON.stringify(resourcesIn(aPod())).includes('500m'));
  });
});
