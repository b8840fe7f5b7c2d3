/**
 * Compares the complete output of the builders with golden files. After an intended change, run `node --test
 * --test-update-snapshots test/resources/golden.test.ts` and review the diff.
 */
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { stringify } from 'yaml';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { clusterObjects } from '../../src/resources/cluster-objects.ts';
import { formationConfigMap, unformedRecord } from '../../src/resources/config-map.ts';
import type { ResourceSettings } from '../../src/resources/operator-wide-settings.ts';
import type { ResolvedTls } from '../../src/resources/tls-mode.ts';
import { aResolvedSpec, aStatefulSetOptions, FULL_SPEC, TLS } from './resolved-spec-fixture.ts';

const CASES: Readonly<Record<string, readonly [EtcdClusterSpec, Partial<ResourceSettings>?, ResolvedTls?]>> =
  {
    'the defaults': [{}],
    'every field': [FULL_SPEC],
    'an ordinary sidecar': [{}, { sidecarMode: 'ordinary', kubernetesMinor: 28 }],
    'ephemeral data': [{ size: 1, storage: { medium: 'Ephemeral', size: '2Gi' } }],
    'TLS on both sides': [{ security: { tls: {}, networkPolicy: true } }, {}, TLS],
    'transition to TLS with user-provided certificates': [
      { security: { tls: { certificateSecret: 'own', caSecret: 'own-ca' } } },
      {},
      {
        client: 'both',
        peer: 'prepared',
        trust: TLS.trust,
        isPeerNamed: false,
      },
    ],
    'an old etcd on an old Kubernetes': [
      { version: '3.5.9', repository: 'docker.io/bitnami/etcd' },
      { sidecarMode: 'ordinary', kubernetesMinor: 22, operator: undefined },
    ],
  };

/** Anchors and folded lines make a diff hard to read. */
const YAML_STYLE = { lineWidth: 0, aliasDuplicateObjects: false };

describe('the objects of a cluster', () => {
  for (const [title, [spec, settings, tls]] of Object.entries(CASES)) {
    it(`match the golden file: ${title}`, (context) => {
      const resolved = aResolvedSpec(spec, settings, {}, tls);
      const objects = [
        formationConfigMap(resolved, unformedRecord('its-uid', resolved.version)),
        ...clusterObjects(resolved, aStatefulSetOptions({ replicas: spec.size ?? 3 })),
      ];
      const path = join(import.meta.dirname, 'golden', `${title.replaceAll(' ', '-')}.yaml`);
      context.assert.fileSnapshot(objects, path, {
        serializers: [() => objects.map((object) => stringify(object, YAML_STYLE)).join('---\n')],
      });
    });
  }
});
