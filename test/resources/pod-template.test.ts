import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it } from 'node:test';
import { AGENT_CONTAINER } from '../../src/resources/agent-container.ts';
import { ETCD_CONTAINER } from '../../src/resources/etcd-container.ts';
import type { MemberPodTemplate } from '../../src/resources/pod-template.ts';
import { podTemplate } from '../../src/resources/pod-template.ts';
import { statefulSet } from '../../src/resources/stateful-set.ts';
import { aResolvedSpec, aStatefulSetOptions, FULL_SPEC } from './resolved-spec-fixture.ts';

/** If this hash changes, the next operator upgrade restarts every member of every cluster. */
const GOLDEN_HASH = '6550555c2f1f846e';

function hashOf(template: MemberPodTemplate): string {
  return createHash('sha256').update(JSON.stringify(template)).digest('hex').slice(0, 16);
}

function hashForSize(size: number): string {
  return hashOf(statefulSet(aResolvedSpec({ size }), aStatefulSetOptions({ replicas: size })).spec.template);
}

describe('the Pod template', () => {
  it('is the same for every size', () => {
    const hashes = [0, 1, 3, 5, 9].map(hashForSize);
    assert.deepEqual(hashes, Array(hashes.length).fill(GOLDEN_HASH));
  });

  it('does not change with settings that do not affect the Pods', () => {
    const before = hashOf(podTemplate(aResolvedSpec()));
    for (const spec of [
      { pause: true },
      { clientService: { type: 'LoadBalancer' } },
      { security: { networkPolicy: true } },
      { storage: { size: '50Gi', retentionPolicy: { whenScaled: 'Delete' } } },
      { maintenance: { defrag: { freeRatio: 0.5 } } },
      { recovery: { generation: 2, from: 'Survivor' } },
    ] as const) {
      assert.equal(hashOf(podTemplate(aResolvedSpec(spec))), before, JSON.stringify(spec));
    }
  });

  it('changes with the etcd options, so that they are rolled out one member at a time', () => {
    const template = podTemplate(aResolvedSpec({ etcd: { snapshotCount: 5000 } }));
    assert.notEqual(hashOf(template), GOLDEN_HASH);
  });

  it('starts the agent before etcd, as a native sidecar', () => {
    const { initContainers, containers } = podTemplate(aResolvedSpec()).spec;
    assert.deepEqual(
      initContainers.map(({ name, restartPolicy }) => [name, restartPolicy]),
      [[AGENT_CONTAINER, 'Always']],
    );
    assert.deepEqual(
      containers.map(({ name }) => name),
      [ETCD_CONTAINER],
    );
    assert.ok(initContainers[0]?.lifecycle?.postStart !== undefined);
    assert.equal(initContainers[0]?.startupProbe, undefined);
    assert.equal(initContainers[0]?.readinessProbe, undefined);
  });

  it('creates the pipe in an init container if native sidecars are unavailable', () => {
    const { initContainers, containers } = podTemplate(aResolvedSpec({}, { sidecarMode: 'ordinary' })).spec;
    assert.deepEqual(
      initContainers.map(({ name, restartPolicy }) => [name, restartPolicy]),
      [['gate', undefined]],
    );
    assert.deepEqual(
      containers.map(({ name }) => name),
      [AGENT_CONTAINER, ETCD_CONTAINER],
    );
    assert.deepEqual(containers[0]?.lifecycle, { preStop: { httpGet: { path: '/leave', port: 2382 } } });
  });

  it('mounts the token only in the agent container', () => {
    for (const sidecarMode of ['native', 'ordinary'] as const) {
      const { spec } = podTemplate(aResolvedSpec({}, { sidecarMode }));
      assert.equal(spec.automountServiceAccountToken, false);
      const holders = [...spec.initContainers, ...spec.containers].filter(({ volumeMounts }) =>
        volumeMounts?.some(({ name }) => name === 'api-access'),
      );
      assert.deepEqual(
        holders.map(({ name }) => name),
        [AGENT_CONTAINER],
      );
    }
  });

  it('mounts the directory of the pipe, never only the pipe', () => {
    const { spec } = podTemplate(aResolvedSpec());
    const mounts = [...spec.initContainers, ...spec.containers].flatMap(
      ({ volumeMounts = [] }) => volumeMounts,
    );
    const gates = mounts.filter(({ name }) => name === 'gate');
    assert.equal(gates.length, 2);
    assert.ok(gates.every((mount) => mount?.mountPath === '/run/quorate' && !('subPath' in mount)));
  });

  it('merges the configured security context over the default', () => {
    const { securityContext } = podTemplate(aResolvedSpec(FULL_SPEC)).spec;
    assert.deepEqual(securityContext, {
      runAsNonRoot: true,
      runAsUser: 1001,
      runAsGroup: 65_532,
      fsGroup: 1001,
      fsGroupChangePolicy: 'OnRootMismatch',
      seccompProfile: { type: 'RuntimeDefault' },
    });
  });

  it('passes through all other configured settings', () => {
    const configured = FULL_SPEC.podTemplate ?? {};
    const { spec, metadata } = podTemplate(aResolvedSpec(FULL_SPEC));
    assert.equal(spec.nodeSelector, configured.nodeSelector);
    assert.equal(spec.affinity, configured.affinity);
    assert.equal(spec.tolerations, configured.tolerations);
    assert.equal(spec.topologySpreadConstraints, configured.topologySpreadConstraints);
    assert.equal(spec.priorityClassName, configured.priorityClassName);
    assert.equal(spec.imagePullSecrets, configured.imagePullSecrets);
    assert.equal(spec.terminationGracePeriodSeconds, 120);
    assert.deepEqual(spec.containers[0]?.env?.slice(-1), configured.env);
    assert.equal(metadata.labels['team'], 'shop');
    assert.equal(metadata.annotations['example.com/scrape'], 'yes');
  });

  it("derives GOMEMLIMIT from etcd's memory limit, unless the user sets it", () => {
    const valuesOf = (env: { name: string; value: string }[]) =>
      podTemplate(aResolvedSpec({ podTemplate: { env } }))
        .spec.containers[0]?.env?.filter(({ name }) => name === 'GOMEMLIMIT')
        .map(({ value }) => value);
    assert.deepEqual(valuesOf([]), ['$(QUORATE_MEMORY_MIB)000000']);
    assert.deepEqual(valuesOf([{ name: 'GOMEMLIMIT', value: 'off' }]), ['off']);

    const env = [{ name: 'GOMEMLIMIT', valueFrom: { resourceFieldRef: { resource: 'limits.memory' } } }];
    const merged = podTemplate(
      aResolvedSpec({ podTemplate: { spec: { containers: [{ name: 'etcd', env }] } } }),
    );
    assert.deepEqual(
      merged.spec.containers[0]?.env?.filter(({ name }) => name === 'GOMEMLIMIT'),
      env,
    );
  });

  it('keeps the selector labels, even if the user overrides them', () => {
    const labels = { 'app.kubernetes.io/instance': 'other', team: 'shop' };
    const { metadata } = podTemplate(aResolvedSpec({ podTemplate: { metadata: { labels } } }));
    assert.equal(metadata.labels['app.kubernetes.io/instance'], 'demo');
    assert.equal(metadata.labels['team'], 'shop');
  });

  it('spreads the Pods across nodes and zones without blocking scheduling', () => {
    const { affinity, topologySpreadConstraints } = podTemplate(aResolvedSpec()).spec;
    const text = JSON.stringify([affinity, topologySpreadConstraints]);
    assert.match(text, /preferredDuringScheduling/);
    assert.doesNotMatch(text, /requiredDuringScheduling|DoNotSchedule/);
  });
});

it('etcd uses no proxy, even if the user lists other exceptions', () => {
  const env = [{ name: 'NO_PROXY', value: '10.0.0.0/8' }];
  const values = [{}, { env }, { spec: { containers: [{ name: 'etcd', env }] } }].map(
    (template) =>
      podTemplate(aResolvedSpec({ podTemplate: template })).spec.containers[0]?.env?.find(
        ({ name }) => name === 'NO_PROXY',
      )?.value,
  );
  assert.deepEqual(values, ['*', '10.0.0.0/8,*', '10.0.0.0/8,*']);
});
