/**
 * Tests settings that users bring from other etcd charts and operators. A real API server must accept each spec and all
 * objects built from it, in a namespace with the `restricted` Pod Security level.
 */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { EtcdCluster } from '../../src/api/types/etcd-cluster.ts';
import { clusterObjects } from '../../src/resources/cluster-objects.ts';
import { statefulSet } from '../../src/resources/stateful-set.ts';
import { apply, createPod } from '../resources/apply-object.ts';
import { aResolvedSpec, aStatefulSetOptions } from '../resources/resolved-spec-fixture.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import {
  type ServerWithKinds,
  START_TIMEOUT_MS,
  startServerWithKinds,
} from '../support/real-api-server-kinds.ts';
import { anObject, create, messageOf } from './custom-resources.ts';

const NAMESPACE = 'habits';
const RESTRICTED = { 'pod-security.kubernetes.io/enforce': 'restricted' };

let server: ServerWithKinds;
before(
  async () => {
    server = await startServerWithKinds([]);
    const metadata = { name: NAMESPACE, labels: RESTRICTED };
    assert.equal((await server.client.send('POST', '/api/v1/namespaces', { metadata })).status, 201);
  },
  { timeout: START_TIMEOUT_MS },
);
after(() => server[Symbol.asyncDispose]());

/** The settings that Pod Security requires of every container. */
const SAFE = { securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } } };

/** For each title, the spec and the expected fields of the Pod. */
const CASES: Readonly<Record<string, readonly [spec: object, expected: Readonly<Record<string, unknown>>]>> =
  {
    'a chart that renders every value, even if it is empty': [
      {
        resources: {},
        agent: { resources: {} },
        storage: { size: '8Gi', storageClassName: '' },
        clientService: { type: 'ClusterIP', annotations: {}, loadBalancerSourceRanges: [] },
        security: { tls: { enabled: false, extraSANs: [] } },
        ipFamilies: [],
        podTemplate: {
          metadata: { labels: {}, annotations: {} },
          nodeSelector: {},
          tolerations: [],
          topologySpreadConstraints: [],
          imagePullSecrets: [],
          priorityClassName: '',
          securityContext: {},
          env: [],
          spec: { hostAliases: [], initContainers: [], containers: [], volumes: [] },
        },
      },
      { 'containers.0.resources.limits': { cpu: '1', memory: '1Gi' } },
    ],
    'extra volumes, variables, init containers and sidecars': [
      {
        size: 3,
        image: 'registry.example:5000/bitnami/etcd:3.6.16-debian-12-r0',
        resources: { requests: { cpu: '250m', memory: '256Mi' }, limits: { memory: '384Mi' } },
        etcd: {
          autoCompactionMode: 'periodic',
          autoCompactionRetention: '10',
          extraArgs: { 'log-level': 'info' },
        },
        podTemplate: {
          spec: {
            initContainers: [
              { name: 'certs', image: 'registry.example/os-shell', command: ['true'], ...SAFE },
            ],
            containers: [
              {
                name: 'etcd',
                env: [{ name: 'TZ', value: 'Europe/Berlin' }],
                volumeMounts: [{ name: 'extra', mountPath: '/extra' }],
              },
              {
                name: 'exporter',
                image: 'registry.example/exporter',
                ports: [{ containerPort: 9100 }],
                ...SAFE,
              },
            ],
            volumes: [{ name: 'extra', secret: { secretName: 'extra' } }],
          },
        },
      },
      {
        'containers.1.name': 'exporter',
        'containers.0.image': 'registry.example:5000/bitnami/etcd:3.6.16-debian-12-r0',
        'containers.0.resources': { requests: { cpu: '250m', memory: '256Mi' }, limits: { memory: '384Mi' } },
        'containers.0.env.0': { name: 'TZ', value: 'Europe/Berlin' },
      },
    ],
    'a Pod template in the style of other operators': [
      {
        size: 3,
        version: 'v3.5.35',
        storage: { medium: 'Ephemeral', size: '1Gi' },
        podTemplate: {
          metadata: { annotations: { 'example.com/inject': 'false' } },
          spec: {
            serviceAccountName: 'default',
            affinity: {
              podAntiAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: [
                  {
                    topologyKey: 'kubernetes.io/hostname',
                    labelSelector: { matchLabels: { 'app.kubernetes.io/name': 'etcd' } },
                  },
                ],
              },
            },
            topologySpreadConstraints: [{ topologyKey: 'topology.kubernetes.io/zone', maxSkew: 2 }],
            containers: [
              {
                name: 'etcd',
                resources: { requests: { cpu: '200m' } },
                livenessProbe: { timeoutSeconds: 30 },
              },
            ],
            readinessGates: [],
          },
        },
      },
      {
        serviceAccountName: 'default',
        'topologySpreadConstraints.0.maxSkew': 2,
        'containers.0.resources.requests': { cpu: '200m', memory: '128Mi' },
        'containers.0.livenessProbe.timeoutSeconds': 30,
      },
    ],
    'OpenShift, which assigns user IDs from the range of the namespace': [
      {
        podTemplate: {
          spec: {
            securityContext: {
              $patch: 'replace',
              runAsNonRoot: true,
              seccompProfile: { type: 'RuntimeDefault' },
            },
          },
        },
      },
      { securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } } },
    ],
  };

describe('a cluster with settings from other charts', () => {
  for (const [index, [title, [spec, expected]]] of Object.entries(CASES).entries()) {
    it(title, async () => {
      const name = `habit-${index}`;
      const object = anObject('EtcdCluster', { metadata: { name, namespace: NAMESPACE }, spec });
      const made = await create(server.client, object, '?fieldValidation=Strict');
      assert.equal(made.status, 201, messageOf(made));
      const stored = (made.body as EtcdCluster).spec;
      const resolved = aResolvedSpec(stored, {}, { name, namespace: NAMESPACE });
      for (const each of clusterObjects(resolved, aStatefulSetOptions())) {
        await apply(server.client, each);
      }
      const { template, volumeClaimTemplates } = statefulSet(resolved, aStatefulSetOptions()).spec;
      const pod = await createPod(
        server.client,
        NAMESPACE,
        name,
        template,
        volumeClaimTemplates !== undefined,
      );
      for (const [path, value] of Object.entries(expected)) {
        assert.deepEqual(valueAt(pod, `spec.${path}`), value, path);
      }
    });
  }
});
