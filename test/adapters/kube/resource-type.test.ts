import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { pluralInPath, type ResourceType, resourcePath } from '../../../src/adapters/kube/resource-type.ts';
import type { AnyObject } from '../../support/any-object.ts';

const POD: ResourceType<AnyObject> = { apiVersion: 'v1', kind: 'Pod', plural: 'pods' };
const LEASE: ResourceType<AnyObject> = {
  apiVersion: 'coordination.k8s.io/v1',
  kind: 'Lease',
  plural: 'leases',
};

describe('the path of an object', () => {
  it('yields its plural, for objects and collections, with and without a namespace', () => {
    for (const type of [POD, LEASE]) {
      for (const place of [
        {},
        { namespace: 'pods' },
        { namespace: 'a', name: 'b', subresource: 'status' as const },
      ]) {
        assert.equal(pluralInPath(resourcePath(type, place)), type.plural);
        assert.equal(pluralInPath(`${resourcePath(type, place)}?watch=1`), type.plural);
      }
    }
  });

  it('rejects names that would change the path', () => {
    for (const invalid of ['', '.', '..', '../other/secrets/theirs', '..%2fother', 'a/b']) {
      assert.throws(() => resourcePath(POD, { namespace: 'a', name: invalid }), /not a valid Pod name/);
      assert.throws(() => resourcePath(POD, { namespace: invalid, name: 'b' }), /namespace name/);
    }
    assert.equal(resourcePath(POD, { namespace: 'a', name: '..b' }), '/api/v1/namespaces/a/pods/..b');
  });

  it('yields no plural if it is not a resource path', () => {
    assert.equal(pluralInPath('/healthz'), undefined);
    assert.equal(pluralInPath('/api'), undefined);
  });
});
