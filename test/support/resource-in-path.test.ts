import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { POD, resourcePath } from '../../src/adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../src/api/custom-resource-kinds.ts';
import { resourceInPath } from './resource-in-path.ts';

describe('resourceInPath', () => {
  it('returns the resource from which the path was built', () => {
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

  it('decodes a name with characters that are special in URLs', () => {
    const found = resourceInPath(resourcePath(POD, { namespace: 'shop', name: 'a?b#c' }));
    assert.deepEqual([found.namespace, found.resource, found.name], ['shop', 'pods', 'a?b#c']);
  });

  it('resolves .. segments', () => {
    assert.equal(resourceInPath('/api/v1/namespaces/shop/pods/../../other/pods/theirs').namespace, 'other');
    assert.throws(() => resourceInPath('/api/v1/namespaces/shop/pods/..'), /not a resource path/);
  });
});
