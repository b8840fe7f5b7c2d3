import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { etcdResourcesOf } from '../../src/resources/container-resources.ts';
import { podTemplate } from '../../src/resources/pod-template.ts';
import { aResolvedSpec } from './resolved-spec-fixture.ts';

describe('the resources of etcd’s container', () => {
  const defaults = { requests: { cpu: '100m', memory: '128Mi' }, limits: { cpu: '1000m', memory: '1Gi' } };

  for (const [title, configured, expected] of [
    ['are the defaults if none are configured', undefined, defaults],
    ['are the defaults if a chart renders an empty object', {}, defaults],
    [
      'are the configured values, as strings',
      { requests: { cpu: 1, memory: '64Mi' }, limits: { cpu: 2, memory: '128Mi' } },
      { requests: { cpu: '1', memory: '64Mi' }, limits: { cpu: '2', memory: '128Mi' } },
    ],
    [
      'have no CPU limit if only a memory limit is configured',
      { requests: { cpu: '200m', memory: '512Mi' }, limits: { memory: '2Gi' } },
      { requests: { cpu: '200m', memory: '512Mi' }, limits: { memory: '2Gi' } },
    ],
    [
      'have no limits if only requests are configured',
      { requests: { cpu: '2' } },
      { requests: { cpu: '2' } },
    ],
    ['are empty if empty limits are configured', { limits: {} }, { limits: {} }],
    [
      'can include any resource name',
      { limits: { 'hugepages-2Mi': '4Mi', memory: '1Gi' } },
      { limits: { 'hugepages-2Mi': '4Mi', memory: '1Gi' } },
    ],
  ] as const) {
    it(title, () => {
      assert.deepEqual(etcdResourcesOf(configured), expected);
    });
  }
});

describe('the resources of the other containers', () => {
  const limitsOf = (spec: EtcdClusterSpec, sidecarMode: 'native' | 'ordinary' = 'native') => {
    const { initContainers, containers } = podTemplate(aResolvedSpec(spec, { sidecarMode })).spec;
    return Object.fromEntries(
      [...initContainers, ...containers]
        .filter(({ name }) => name !== 'etcd')
        .map(({ name, resources }) => [name, resources?.limits]),
    );
  };

  it('have no CPU limit, which would make etcd wait for its agent', () => {
    assert.deepEqual(limitsOf({}), { agent: { memory: '192Mi' } });
    assert.deepEqual(limitsOf({ resources: { limits: { memory: '2Gi' } } }), { agent: { memory: '192Mi' } });
  });

  it('have a CPU limit if etcd has one, because a ResourceQuota might require it', () => {
    const resources = { limits: { cpu: '500m', memory: '512Mi' } };
    assert.deepEqual(limitsOf({ resources }), { agent: { cpu: '500m', memory: '192Mi' } });
    assert.deepEqual(limitsOf({ resources }, 'ordinary'), {
      gate: { cpu: '500m', memory: '32Mi' },
      agent: { cpu: '500m', memory: '192Mi' },
    });
  });

  it('are the values configured for the agent', () => {
    const agent = { resources: { limits: { memory: '1Gi' } } };
    const resources = { limits: { cpu: '500m' } };
    assert.deepEqual(limitsOf({ agent, resources }, 'ordinary'), {
      gate: { memory: '1Gi' },
      agent: { memory: '1Gi' },
    });
  });
});
