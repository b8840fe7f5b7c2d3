import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { parseFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { agentRole } from '../../src/resources/agent-role.ts';
import type { AppliedObject } from '../../src/resources/applied-object-types.ts';
import { clusterObjects, surplusObjects } from '../../src/resources/cluster-objects.ts';
import { formationConfigMap, unformedRecord } from '../../src/resources/config-map.ts';
import { selectorLabelsOf, selectorTextOf } from '../../src/resources/labels.ts';
import { claimNameOf } from '../../src/resources/object-names.ts';
import { resolveSpec } from '../../src/resources/resolve-spec.ts';
import type { ResolvedSpec } from '../../src/resources/resolved-spec.ts';
import { clientService, peerService } from '../../src/resources/services.ts';
import { statefulSet } from '../../src/resources/stateful-set.ts';
import type { AnyObject } from '../support/any-object.ts';
import fc from '../support/fast-check.ts';
import { aResolvedSpec, aStatefulSetOptions, FULL_SPEC } from './resolved-spec-fixture.ts';
import { anyIdentity, anySettings, anySpec } from './spec-arbitraries.ts';

function kindsOf(objects: readonly AppliedObject[]): readonly string[] {
  return objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`);
}

describe('the objects of a cluster', () => {
  it('have the type that the operator’s client applies', () => {
    const objects: readonly AnyObject[] = clusterObjects(aResolvedSpec(), aStatefulSetOptions());
    const set: AnyObject = statefulSet(aResolvedSpec(), aStatefulSetOptions());
    assert.deepEqual(objects.at(-1), set);
  });

  it('are in dependency order', () => {
    assert.deepEqual(kindsOf(clusterObjects(aResolvedSpec(), aStatefulSetOptions())), [
      'ServiceAccount demo-agent',
      'Role demo-agent',
      'RoleBinding demo-agent',
      'ConfigMap demo-config',
      'Service demo-peer',
      'Service demo-client',
      'PodDisruptionBudget demo',
      'StatefulSet demo',
    ]);
  });

  it('include optional objects if they are enabled, and list them as surplus otherwise', () => {
    const optional = ['NetworkPolicy demo', 'NetworkPolicy demo.jobs', 'CronJob demo-defrag'];
    const maintenance = { defrag: { schedule: '@weekly' } };
    const [enabled, disabled] = [aResolvedSpec({ ...FULL_SPEC, maintenance }), aResolvedSpec()];
    const kinds = kindsOf(clusterObjects(enabled, aStatefulSetOptions()));
    assert.deepEqual(
      optional.filter((kind) => !kinds.includes(kind)),
      [],
    );
    assert.deepEqual(surplusObjects(enabled), []);
    assert.deepEqual(kindsOf(surplusObjects(disabled)), optional);
  });

  it('are owned by the EtcdCluster, and have no owner without an operator', () => {
    for (const { metadata } of clusterObjects(aResolvedSpec(FULL_SPEC), aStatefulSetOptions())) {
      assert.deepEqual(
        metadata.ownerReferences?.map(({ kind, name, controller }) => [kind, name, controller]),
        [['EtcdCluster', 'demo', true]],
      );
      assert.equal(metadata.labels['app.kubernetes.io/managed-by'], 'quorate');
    }
    for (const { metadata } of clusterObjects(
      aResolvedSpec({}, {}, { uid: undefined }),
      aStatefulSetOptions(),
    )) {
      assert.equal('ownerReferences' in metadata, false);
      assert.equal('app.kubernetes.io/managed-by' in metadata.labels, false);
    }
  });

  it('are in the cluster’s namespace, or have no namespace if none is set', () => {
    const namespaces = clusterObjects(aResolvedSpec(), aStatefulSetOptions()).map(
      ({ metadata }) => metadata.namespace,
    );
    assert.deepEqual(new Set(namespaces), new Set(['shop']));
    const anywhere = clusterObjects(aResolvedSpec({}, {}, { namespace: undefined }), aStatefulSetOptions());
    assert.ok(anywhere.every(({ metadata }) => !('namespace' in metadata)));
  });
});

describe('the formation record', () => {
  it('starts as Unformed, with the learner limit of the etcd version', () => {
    for (const [version, maxLearners] of [
      ['3.5.35', 1],
      ['3.6.16', 8],
    ] as const) {
      const resolved = aResolvedSpec({ version });
      const { data } = formationConfigMap(resolved, unformedRecord('its-uid', resolved.version));
      assert.deepEqual(parseFormationRecord(data['record'] ?? ''), {
        phase: 'Unformed',
        clusterUid: 'its-uid',
        generation: 1,
        maxLearners,
      });
    }
  });

  it('is not among the objects that every reconciliation applies', () => {
    const names = kindsOf(clusterObjects(aResolvedSpec(FULL_SPEC), aStatefulSetOptions()));
    assert.ok(!names.includes('ConfigMap demo-formation'));
  });
});

describe('the agent’s role', () => {
  it('is restricted to named objects, and cannot list or watch', () => {
    const { rules } = agentRole(aResolvedSpec());
    assert.ok(rules.every(({ resourceNames = [] }) => resourceNames.length > 0));
    const verbs = rules.flatMap((rule) => rule.verbs.map((verb) => `${verb} ${rule.resources}`));
    assert.deepEqual(verbs, ['get statefulsets', 'get configmaps', 'update configmaps', 'get pods']);
  });

  it('allows Pod eviction only with scheduled defragmentation and persistent volumes', () => {
    const maintenance = { defrag: { schedule: '@weekly' } };
    const evicts = (spec: EtcdClusterSpec): boolean =>
      agentRole(aResolvedSpec(spec)).rules.some(({ resources }) => resources?.includes('pods/eviction'));
    assert.equal(evicts({ maintenance }), true);
    assert.equal(evicts({}), false);
    assert.equal(evicts({ maintenance, storage: { medium: 'Ephemeral', size: '1Gi' } }), false);
  });

  it('is the same for every size', () => {
    const rules = [0, 1, 9].map((size) => JSON.stringify(agentRole(aResolvedSpec({ size })).rules));
    assert.equal(new Set(rules).size, 1);
    assert.match(rules[0] ?? '', /demo-8/);
  });
});

describe('the Services', () => {
  it('publish unready members to peers, but not to clients', () => {
    const { spec: peers } = peerService(aResolvedSpec());
    const { spec: clients } = clientService(aResolvedSpec());
    assert.deepEqual([peers.clusterIP, peers.publishNotReadyAddresses], ['None', true]);
    assert.equal('publishNotReadyAddresses' in clients, false);
    assert.deepEqual(
      clients.ports?.map(({ port }) => port),
      [2379],
    );
  });

  it('apply the configured type and annotations to the client Service only', () => {
    const resolved = aResolvedSpec(FULL_SPEC);
    assert.equal(clientService(resolved).spec.type, 'NodePort');
    assert.deepEqual(clientService(resolved).metadata.annotations, {
      'example.com/dns': 'etcd.shop.example',
    });
    assert.equal(peerService(resolved).metadata.annotations, undefined);
  });

  it('have the configured node port, load balancer class and source ranges', () => {
    const loadBalancerSourceRanges = ['192.0.2.0/24'];
    const { spec } = clientService(
      aResolvedSpec({
        clientService: {
          type: 'LoadBalancer',
          nodePort: 32379,
          loadBalancerClass: 'example.com/internal',
          loadBalancerSourceRanges,
        },
      }),
    );
    assert.equal(spec.ports?.[0]?.nodePort, 32379);
    assert.equal(spec.loadBalancerClass, 'example.com/internal');
    assert.deepEqual(spec.loadBalancerSourceRanges, loadBalancerSourceRanges);
  });

  it('all have the configured IP families', () => {
    const familiesOf = (spec: EtcdClusterSpec) =>
      [peerService(aResolvedSpec(spec)), clientService(aResolvedSpec(spec))].map(
        ({ spec: { ipFamilies, ipFamilyPolicy } }) => [ipFamilies, ipFamilyPolicy],
      );
    const twice = (...one: readonly unknown[]) => [one, one];
    assert.deepEqual(familiesOf({}), twice(undefined, undefined));
    assert.deepEqual(familiesOf({ ipFamilies: ['IPv6'] }), twice(['IPv6'], 'SingleStack'));
    assert.deepEqual(
      familiesOf({ ipFamilies: ['IPv6', 'IPv4'] }),
      twice(['IPv6', 'IPv4'], 'RequireDualStack'),
    );
    assert.deepEqual(familiesOf({ ipFamilyPolicy: 'PreferDualStack' }), twice(undefined, 'PreferDualStack'));
  });
});

describe('for any valid spec, the objects', () => {
  const anyResolvedSpec: fc.Arbitrary<ResolvedSpec> = fc
    .tuple(anyIdentity, anySpec, anySettings)
    .map(([identity, spec, settings]) => {
      const resolved = resolveSpec({ ...identity, spec }, settings, 'plain');
      assert.ok(!('reason' in resolved), JSON.stringify(resolved));
      return resolved;
    });
  const assertForAll = (check: (resolved: ResolvedSpec, objects: readonly AppliedObject[]) => void): void => {
    const replicas = fc.integer({ min: 0, max: 9 });
    fc.assert(
      fc.property(anyResolvedSpec, replicas, (resolved, count) =>
        check(resolved, clusterObjects(resolved, aStatefulSetOptions({ replicas: count }))),
      ),
    );
  };

  it('are plain JSON, apart from fields that are not set', () => {
    const withoutUnset = (value: unknown): unknown => {
      if (value?.constructor !== Object) {
        return Array.isArray(value) ? value.map(withoutUnset) : value;
      }
      const fields = Object.entries(value).filter(([, field]) => field !== undefined);
      return Object.fromEntries(fields.map(([name, field]) => [name, withoutUnset(field)]));
    };
    assertForAll((_, objects) =>
      assert.deepEqual(JSON.parse(JSON.stringify(objects)), withoutUnset(objects)),
    );
  });

  it('select the Pods by labels that the Pods have and that never change', () => {
    assertForAll(({ names }, objects) => {
      const selector = selectorLabelsOf(names.cluster);
      assert.ok(Object.values(selector).every((value) => value.length <= 63));
      const set = objects.find(({ kind }) => kind === 'StatefulSet');
      assert.ok(set !== undefined && 'spec' in set);
      const { spec } = Object(set);
      assert.deepEqual(spec.selector.matchLabels, selector);
      const { labels } = spec.template.metadata;
      assert.deepEqual({ ...labels, ...selector }, labels);
      for (const claim of spec.volumeClaimTemplates ?? []) {
        assert.equal('app.kubernetes.io/version' in claim.metadata.labels, false);
      }
      assert.ok(selectorTextOf(names.cluster).includes(`app.kubernetes.io/instance=${names.cluster}`));
    });
  });

  it('have a template in which every mount has a volume, and ports and variables are unique', () => {
    assertForAll((resolved) => {
      const { volumes, initContainers, containers } = statefulSet(resolved, aStatefulSetOptions()).spec
        .template.spec;
      const claims = resolved.spec.storage?.medium === 'Ephemeral' ? [] : ['data'];
      const known = new Set([...volumes.map(({ name }) => name), ...claims]);
      const all = [...initContainers, ...containers];
      for (const { volumeMounts, env = [] } of all) {
        assert.ok(volumeMounts?.every(({ name }) => known.has(name)));
        assert.equal(new Set(env.map(({ name }) => name)).size, env.length);
      }
      const ports = all.flatMap(({ ports: own = [] }) => own.map(({ containerPort }) => containerPort));
      assert.equal(new Set(ports).size, ports.length);
    });
  });

  it('have the same template at every size', () => {
    assertForAll((resolved) => {
      const at = (replicas: number): string => {
        const resized = { ...resolved, spec: { ...resolved.spec, size: replicas } };
        return JSON.stringify(statefulSet(resized, aStatefulSetOptions({ replicas })).spec.template);
      };
      assert.equal(new Set([0, 1, 3, 5, 7, 9].map(at)).size, 1);
    });
  });

  it('have names that Kubernetes accepts', () => {
    assertForAll(({ names }, objects) => {
      assert.ok(
        objects.every(({ metadata }) => /^[a-z]([-a-z0-9]{0,61}[a-z0-9])?(\.jobs)?$/.test(metadata.name)),
      );
      assert.ok(claimNameOf(names.cluster, 8).length <= 63);
    });
  });
});
