import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { POD, resourcePath } from '../../src/adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../src/api/custom-resource-kinds.ts';
import { resourceInPath } from './resource-in-path.ts';

describe('what a path is about', () => {
  it('is what it was made of', () => {
    const place = { namespace: 'shop', name: 'demo-0' };
    const pod = { group: '', resource: 'pods', subresource: undefined };
    assert.deepEqual(resourceInPath(resourcePath(POD, place)), { ...pod, ...place });
    assert.deepEqual(resourceInPath(`${resourcePath(POD, {})}?limit=5`), {
      ...pod,
      namespace: undefined,
      name: undefined,
    });
    assert.deepEqual(resourceInPath(resourcePath(ETCD_CLUSTER, { ...place, subresource: 'status' })), {
      group: 'etcd.etcd.io',
      resource: 'etcdclusters',
      subresource: 'status',
      ...place,
    });
  });

  it('has the name as it was, whatever else a URL would make of it', () => {
    const found = resourceInPath(resourcePath(POD, { namespace: 'shop', name: 'a?b#c' }));
    assert.deepEqual([found.namespace, found.resource, found.name], ['shop', 'pods', 'a?b#c']);
  });

  it('is where dots lead to', () => {
    assert.equal(resourceInPath('/api/v1/namespaces/shop/pods/../../other/pods/theirs').namespace, 'other');
    assert.throws(() => resourceInPath('/api/v1/namespaces/shop/pods/..'), /no path/);
  });
});
