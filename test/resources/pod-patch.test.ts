import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import type { PassThrough } from '../../src/api/types/kubernetes.ts';
import { agentRoleBinding } from '../../src/resources/agent-role.ts';
import { POD_MERGE_KEYS } from '../../src/resources/pod-merge-keys.ts';
import { podTemplate } from '../../src/resources/pod-template.ts';
import { resolveSpec } from '../../src/resources/resolve-spec.ts';
import { strategicMerge } from '../../src/resources/strategic-merge.ts';
import fc from '../support/fast-check.ts';
import { withAnyPart } from '../support/wrong-types.ts';
import { POD_PATCHES, REJECTED_POD_PATCHES } from './pod-patch-fixtures.ts';
import { aResolvedSpec, aSource, someSettings, TLS } from './resolved-spec-fixture.ts';

const withPatch = (spec: PassThrough): EtcdClusterSpec => ({ podTemplate: { spec } });
const podOf = (podPatch: PassThrough) => podTemplate(aResolvedSpec(withPatch(podPatch))).spec;

function errorOf(spec: EtcdClusterSpec): string | undefined {
  const resolved = resolveSpec(aSource(spec), someSettings(), 'plain');
  return 'reason' in resolved ? `${resolved.reason}: ${resolved.message}` : undefined;
}

describe('a Pod spec patch', () => {
  for (const [title, podPatch] of Object.entries(POD_PATCHES)) {
    it(`is also accepted with TLS: ${title}`, () => {
      assert.ok(podTemplate(aResolvedSpec(withPatch(podPatch), {}, {}, TLS)).spec.containers.length > 0);
    });
  }

  it('changes nothing if it is empty', () => {
    assert.equal(JSON.stringify(podOf({})), JSON.stringify(podTemplate(aResolvedSpec()).spec));
  });

  it('appends new fields in its own order, on which the digest of the template depends', () => {
    const patch = { dnsPolicy: 'ClusterFirst', nodeSelector: { disk: 'fast' } };
    assert.deepEqual(Object.keys(podOf(patch)).slice(-2), Object.keys(patch));
  });

  it('puts new containers before the existing containers, which keep their order', () => {
    const own = { containers: [{ name: 'a' }, { name: 'b' }, { name: 'c' }] };
    const patch = { containers: [{ name: 'new' }, { name: 'c', image: 'c' }, { name: 'a', image: 'a' }] };
    const { containers } = strategicMerge(own, patch, POD_MERGE_KEYS);
    assert.deepEqual(containers, [
      { name: 'new' },
      { name: 'b' },
      { name: 'c', image: 'c' },
      { name: 'a', image: 'a' },
    ]);
  });

  it('can set another ServiceAccount, which is bound to the agent Role', () => {
    const binding = agentRoleBinding(aResolvedSpec(withPatch({ serviceAccountName: 'cloud' })));
    assert.deepEqual(
      binding.subjects.map(({ name }) => name),
      ['demo-agent', 'cloud'],
    );
    assert.equal(agentRoleBinding(aResolvedSpec()).subjects.length, 1);
  });
});

describe('Pod spec patch validation', () => {
  it('handles values of any type, and returns a message of bounded length', () => {
    const patches = [
      ...Object.values(POD_PATCHES),
      ...REJECTED_POD_PATCHES.slice(0, -1).map(([podPatch]) => podPatch),
    ];
    fc.assert(
      fc.property(withAnyPart(fc.constantFrom(...patches)), (podPatch) => {
        const isObject = typeof podPatch === 'object' && podPatch !== null && !Array.isArray(podPatch);
        const error = isObject ? errorOf(withPatch({ ...podPatch })) : undefined;
        assert.ok((error ?? '').length < 1_000);
      }),
    );
  });

  for (const [podPatch, expected] of REJECTED_POD_PATCHES) {
    it(`rejects and names the field: ${JSON.stringify(podPatch).slice(0, 100)}`, () => {
      const error = errorOf(withPatch(podPatch));
      assert.match(error ?? '', /^SpecInvalid: spec\.podTemplate\.spec/);
      assert.match(error ?? '', expected);
    });
  }

  it('rejects limits that would evict a Pod with ephemeral data', () => {
    const limits = { 'ephemeral-storage': '100Mi' };
    const sidecar = { containers: [{ name: 'logs', image: 'logs', resources: { limits } }] };
    const storage = { medium: 'Ephemeral', size: '1Gi' } as const;
    assert.equal(errorOf(withPatch(sidecar)), undefined);
    assert.match(
      errorOf({ ...withPatch(sidecar), storage }) ?? '',
      /^SpecInvalid: .*\blogs\b.*resources\.limits\.ephemeral-storage/,
    );
    const resources = { limits: { 'ephemeral-storage': '5Gi' } };
    assert.equal(errorOf({ ...withPatch(sidecar), storage, resources }), undefined);
  });
});
