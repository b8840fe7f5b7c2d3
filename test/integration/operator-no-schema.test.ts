/** Tests the operator on an API server that has no schema for EtcdCluster, and so accepts any spec. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { conditionOf, untilObject } from './cluster-handle.ts';
import { listAt } from './cluster-objects-and-events.ts';
import { API, anObject, create, messageOf } from './custom-resources.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const testbed = setUpOperatorTestbed();
const DEFINITION = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/etcdclusters.etcd.etcd.io';
/** The API server applies a changed CRD within about a second. */
const IN_FORCE_MS_MAX = 20_000;
const POLL_MS = 50;

async function removeSchema(namespace: string): Promise<void> {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const patch = [
    { op: 'replace', path: '/spec/versions/0/schema', value: schema },
    // The scale subresource would still require the size to be a number.
    { op: 'remove', path: '/spec/versions/0/subresources/scale' },
  ];
  const contentType = 'application/json-patch+json';
  const lost = await testbed.client().send('PATCH', DEFINITION, patch, { contentType });
  assert.equal(lost.status, 200, messageOf(lost));
  const deadline = AbortSignal.timeout(IN_FORCE_MS_MAX);
  const odd = anObject('EtcdCluster', { metadata: { name: 'odd', namespace }, spec: 'nothing' });
  while ((await create(testbed.client(), odd, '?dryRun=All')).status !== 201) {
    assert.ok(!deadline.aborted);
    await delay(POLL_MS);
  }
}

describe('a spec that no schema has checked', () => {
  it('is reported with the invalid field and creates no StatefulSet, until it is corrected', async (t) => {
    const namespace = await testbed.namespace();
    await removeSchema(namespace);
    const { log } = startOperator(t, testbed);
    const collection = `${API}/namespaces/${namespace}/etcdclusters`;
    const cases = [
      ['null-template', { podTemplate: null }, /^spec\.podTemplate .*object.*null/],
      ['text-size', { size: '3' }, /^spec\.size .*integer.*string/],
      ['no-object', 7, /^spec .*object.*number/],
    ] as const;
    for (const [name, spec, message] of cases) {
      const made = await create(
        testbed.client(),
        anObject('EtcdCluster', { metadata: { name, namespace }, spec }),
      );
      assert.equal(made.status, 201, messageOf(made));
      const failed = await untilObject(
        testbed.client(),
        collection,
        `the status of ${name}`,
        (each) => valueAt(each, 'metadata.name') === name && conditionOf(each, 'Progressing') !== undefined,
      );
      assert.equal(valueAt(failed, 'status.phase'), 'Failed');
      assert.equal(conditionOf(failed, 'Progressing')?.reason, 'SpecInvalid');
      assert.match(String(valueAt(failed, 'status.message')), message);
    }
    const sets = await listAt(
      testbed.client(),
      `/apis/apps/v1/namespaces/${namespace}/${STATEFUL_SET.plural}`,
    );
    assert.deepEqual(sets, []);
    const patch = { spec: { size: 1 } };
    const contentType = 'application/merge-patch+json';
    await testbed.client().send('PATCH', `${collection}/text-size`, patch, { contentType });
    await untilObject(
      testbed.client(),
      collection,
      'the phase Running',
      (each) => valueAt(each, 'metadata.name') === 'text-size' && valueAt(each, 'status.phase') === 'Running',
    );
    assert.deepEqual(
      log.lines.filter(({ level }) => level === 'error'),
      [],
    );
  });
});
