/** Compares quorate's merge of a Pod spec patch with the strategic merge patch of a real API server. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import * as v from 'valibot';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import type { PassThrough } from '../../src/api/types/kubernetes.ts';
import type { PodTemplateSpec } from '../../src/api/types/pod-template-spec.ts';
import { POD_MERGE_KEYS } from '../../src/resources/pod-merge-keys.ts';
import { statefulSet } from '../../src/resources/stateful-set.ts';
import { apply, pathOfObject } from '../resources/apply-object.ts';
import { POD_PATCHES } from '../resources/pod-patch-fixtures.ts';
import { aResolvedSpec, aStatefulSetOptions } from '../resources/resolved-spec-fixture.ts';
import fc from '../support/fast-check.ts';
import { type RealApiServer, startRealApiServer } from '../support/real-api-server.ts';
import { createRealApiClient, type RealApiClient, valueAt } from '../support/real-api-server-client.ts';
import { START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';

let server: RealApiServer;
let api: RealApiClient;
before(
  async () => {
    server = await startRealApiServer(AbortSignal.timeout(START_TIMEOUT_MS));
    api = createRealApiClient(server);
  },
  { timeout: START_TIMEOUT_MS },
);
after(async () => {
  await api[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

/** Each run makes three requests. */
const RUNS = 60;

const setOf = (name: string, spec: EtcdClusterSpec = {}) =>
  statefulSet(aResolvedSpec(spec, {}, { name, namespace: 'default' }), aStatefulSetOptions());

/** Returns the Pod spec from quorate's merge and from the API server's merge, both with defaults applied. */
async function mergeBothWays(
  base: PodTemplateSpec,
  piece: PassThrough,
): Promise<readonly [unknown, unknown]> {
  const plain = setOf('plain', { podTemplate: base });
  await apply(api, plain);
  const patched = await api.send(
    'PATCH',
    `${pathOfObject(plain)}?dryRun=All`,
    { spec: { template: { spec: piece } } },
    { contentType: 'application/strategic-merge-patch+json' },
  );
  assert.equal(patched.status, 200, String(valueAt(patched.body, 'message')));
  const merged = await apply(api, {
    ...setOf('plain', { podTemplate: { ...base, spec: piece } }),
    metadata: { name: 'merged', namespace: 'default' },
  });
  return [valueAt(merged, 'spec.template.spec'), valueAt(patched.body, 'spec.template.spec')];
}

describe('a Pod spec patch', () => {
  for (const [title, piece] of Object.entries(POD_PATCHES)) {
    it(`is merged as in Kubernetes: ${title}`, async () => {
      const [ours, theirs] = await mergeBothWays({}, piece);
      assert.deepEqual(ours, theirs);
    });
  }

  it('is merged as in Kubernetes, for any order and directives in its lists', async () => {
    const names = ['A', 'B', 'C', 'D', 'E'];
    const variables = fc.shuffledSubarray(names).map((some) => some.map((name) => ({ name, value: 'own' })));
    const change = fc.constantFrom({ value: 'new' }, { $patch: 'delete' });
    const changes = fc
      .tuple(
        fc.shuffledSubarray(names),
        fc.array(change, { minLength: names.length, maxLength: names.length }),
      )
      .map(([some, how]) => some.map((name, index) => ({ name, ...how[index] })));
    await fc.assert(
      fc.asyncProperty(variables, changes, fc.boolean(), async (env, patch, isReplace) => {
        const list = isReplace ? [...patch, { $patch: 'replace' }] : patch;
        const [ours, theirs] = await mergeBothWays({ env }, { containers: [{ name: 'etcd', env: list }] });
        assert.deepEqual(ours, theirs);
      }),
      { numRuns: RUNS },
    );
  });
});

const definitionsSchema = v.record(
  v.string(),
  v.looseObject({ properties: v.optional(v.record(v.string(), v.looseObject({}))) }),
);

describe('the merge keys of lists', () => {
  it('match the keys that Kubernetes publishes', async () => {
    const { body } = await api.send('GET', '/openapi/v2');
    const definitions = v.parse(definitionsSchema, valueAt(body, 'definitions'));
    const keysIn = (type: string, path: string): readonly (readonly [string, unknown])[] =>
      Object.entries(definitions[type]?.properties ?? {}).flatMap(([name, field]) => {
        const key = field['x-kubernetes-patch-merge-key'];
        const inner =
          String(valueAt(field, '$ref') ?? valueAt(field, 'items.$ref') ?? '')
            .split('/')
            .at(-1) ?? '';
        return [
          ...(key === undefined ? [] : [[`${path}${name}`, key] as const]),
          ...(inner.startsWith('io.k8s.api.core.') ? keysIn(inner, `${path}${name}.`) : []),
        ];
      });
    // A Pod template cannot have ephemeral containers.
    const keys = keysIn('io.k8s.api.core.v1.PodSpec', '').filter(
      ([path]) => !path.startsWith('ephemeralContainers'),
    );
    assert.deepEqual(new Map(keys.toSorted()), new Map([...POD_MERGE_KEYS].toSorted()));
  });
});
