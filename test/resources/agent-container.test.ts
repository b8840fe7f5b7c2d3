import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as v from 'valibot';
import type { EnvVar } from '../../src/adapters/kube/kubernetes-models.ts';
import { readAgentConfig } from '../../src/agent/config.ts';
import { peerUrlOf } from '../../src/model/member-names-and-urls.ts';
import { agentEnvironment } from '../../src/resources/agent-container.ts';
import { formationConfigMap, unformedRecord } from '../../src/resources/config-map.ts';
import { etcdContainer } from '../../src/resources/etcd-container.ts';
import type { ResolvedSpec } from '../../src/resources/resolved-spec.ts';
import { aResolvedSpec, FULL_SPEC } from './resolved-spec-fixture.ts';

const DOWNWARD: Readonly<Record<string, string>> = {
  'metadata.namespace': 'shop',
  'metadata.name': 'demo-2',
  'metadata.uid': 'pod-uid',
  'status.podIPs': '10.124.1.7',
  'limits.cpu': '1000',
  'limits.memory': '1073741824',
};

const sourceSchema = v.union([
  v.strictObject({ fieldRef: v.strictObject({ fieldPath: v.string() }) }),
  v.strictObject({ resourceFieldRef: v.object({ containerName: v.literal('etcd'), resource: v.string() }) }),
]);

/** Returns the environment as the kubelet resolves it for the Pod `demo-2`. */
function resolveEnvironment(resolved: ResolvedSpec): Readonly<Record<string, string>> {
  const entries = agentEnvironment(resolved).map((each) => [each.name, textOf(each)]);
  return { ...Object.fromEntries(entries), KUBERNETES_SERVICE_HOST: '10.96.0.1' };
}

function textOf({ value, valueFrom }: EnvVar): string | undefined {
  if (valueFrom === undefined) {
    return value;
  }
  const source = v.parse(sourceSchema, valueFrom);
  return DOWNWARD['fieldRef' in source ? source.fieldRef.fieldPath : source.resourceFieldRef.resource];
}

describe('the agent’s environment', () => {
  it('is valid for the agent, and has no unknown variables', () => {
    for (const resolved of [aResolvedSpec(), aResolvedSpec(FULL_SPEC), aResolvedSpec({ version: '3.5.9' })]) {
      const finding = readAgentConfig(resolveEnvironment(resolved));
      assert.deepEqual(finding.ok ? [] : finding.problems, []);
    }
  });

  it('matches the names, ports and paths of the other objects', () => {
    const resolved = aResolvedSpec(FULL_SPEC);
    const finding = readAgentConfig(resolveEnvironment(resolved));
    assert.ok(finding.ok);
    const { config } = finding;
    assert.equal(
      config.recordConfigMap,
      formationConfigMap(resolved, unformedRecord('u', resolved.version)).metadata.name,
    );
    assert.equal(peerUrlOf(config.names, 2), 'http://demo-2.demo-peer.shop.svc.cluster.local:2380');
    const etcd = etcdContainer(resolved);
    assert.deepEqual(
      etcd.ports?.map(({ containerPort }) => containerPort),
      [config.names.clientPort, config.names.peerPort, config.metricsPort],
    );
    assert.deepEqual(etcd.command, ['etcd', `--config-file=${config.gate}`]);
    assert.deepEqual(etcd.lifecycle?.preStop, { httpGet: { path: '/leave', port: config.agentPort } });
    assert.ok(etcd.volumeMounts?.some(({ mountPath }) => mountPath === config.volume));
    assert.equal(config.graceSeconds, 120);
    assert.equal(config.etcdOptions.quotaBackendBytes, 4 * 1024 ** 3);
    assert.deepEqual(config.etcdOptions.extraArgs, { 'log-level': 'warn', 'max-request-bytes': '3145728' });
  });

  it('has no duplicate variables', () => {
    const names = agentEnvironment(aResolvedSpec()).map(({ name }) => name);
    assert.equal(new Set(names).size, names.length);
  });
});
