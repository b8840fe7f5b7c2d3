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
import { aResolvedSpec, aSource, someSettings, TLS } from './a-blueprint.ts';
import { PIECES, REFUSED_PIECES } from './pod-pieces.ts';

const withPiece = (spec: PassThrough): EtcdClusterSpec => ({ podTemplate: { spec } });
const podOf = (piece: PassThrough) => podTemplate(aResolvedSpec(withPiece(piece))).spec;

function refusalOf(spec: EtcdClusterSpec): string | undefined {
  const resolved = resolveSpec(aSource(spec), someSettings(), 'plain');
  return 'reason' in resolved ? `${resolved.reason}: ${resolved.message}` : undefined;
}

describe('a piece of a Pod’s spec', () => {
  for (const [title, piece] of Object.entries(PIECES)) {
    it(`is taken with TLS, too: ${title}`, () => {
      assert.ok(podTemplate(aResolvedSpec(withPiece(piece), {}, {}, TLS)).spec.containers.length > 0);
    });
  }

  it('changes nothing where it says nothing', () => {
    assert.deepEqual(podOf({}), podTemplate(aResolvedSpec()).spec);
  });

  it('puts new containers before those that are there, whose order stays', () => {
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

  it('may name another ServiceAccount, which gets what agents may do', () => {
    const binding = agentRoleBinding(aResolvedSpec(withPiece({ serviceAccountName: 'cloud' })));
    assert.deepEqual(
      binding.subjects.map(({ name }) => name),
      ['demo-agent', 'cloud'],
    );
    assert.equal(agentRoleBinding(aResolvedSpec()).subjects.length, 1);
  });
});

describe('what of a piece of a Pod’s spec is refused', () => {
  it('is said of whatever there is in it, of any type, and never more than a sentence', () => {
    const pieces = [...Object.values(PIECES), ...REFUSED_PIECES.slice(0, -1).map(([piece]) => piece)];
    fc.assert(
      fc.property(withAnyPart(fc.constantFrom(...pieces)), (piece) => {
        const isPiece = typeof piece === 'object' && piece !== null && !Array.isArray(piece);
        const refusal = isPiece ? refusalOf(withPiece({ ...piece })) : undefined;
        assert.ok((refusal ?? '').length < 1_000);
      }),
    );
  });

  for (const [piece, said] of REFUSED_PIECES) {
    it(`is named: ${JSON.stringify(piece).slice(0, 100)}`, () => {
      const refusal = refusalOf(withPiece(piece));
      assert.match(refusal ?? '', /^SpecInvalid: spec\.podTemplate\.spec/);
      assert.match(refusal ?? '', said);
    });
  }

  it('are limits that would evict ephemeral data', () => {
    const limits = { 'ephemeral-storage': '100Mi' };
    const sidecar = { containers: [{ name: 'logs', image: 'logs', resources: { limits } }] };
    const storage = { medium: 'Ephemeral', size: '1Gi' } as const;
    assert.equal(refusalOf(withPiece(sidecar)), undefined);
    assert.match(refusalOf({ ...withPiece(sidecar), storage }) ?? '', /ephemeral-storage of logs alone/);
    const resources = { limits: { 'ephemeral-storage': '5Gi' } };
    assert.equal(refusalOf({ ...withPiece(sidecar), storage, resources }), undefined);
  });
});
