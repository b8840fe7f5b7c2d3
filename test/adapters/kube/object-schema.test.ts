/** `make check` fails if the type checker accepts one of the lines that are marked as errors. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as v from 'valibot';
import type { Pod } from '../../../src/adapters/kube/kubernetes-models.ts';
import { maybe, schemaFor } from '../../../src/adapters/kube/object-schema.ts';

it('drops null and invalid values, and accepts only the fields of the model', () => {
  const schema = schemaFor<Pod>()(v.object({ spec: maybe(v.object({ nodeName: maybe(v.string()) })) }));
  assert.deepEqual(v.parse(schema, { spec: { nodeName: 7 } }), { spec: { nodeName: undefined } });
  assert.deepEqual(v.parse(schema, { spec: null }), { spec: undefined });

  const misspelled = v.object({
    spec: maybe(v.object({ containers: v.array(v.object({ imag: v.string() })) })),
  });
  // @ts-expect-error: a schema with a misspelled field
  schemaFor<Pod>()(misspelled);
  // @ts-expect-error: an object with a misspelled field
  const pod: Pod = { metadata: { name: 'one' }, spec: { containers: [], nodename: 'a' } };
  // @ts-expect-error: a read of a misspelled field
  assert.equal(pod.spec?.hostName, undefined);
});
