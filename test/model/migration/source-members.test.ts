import assert from 'node:assert/strict';
import { it } from 'node:test';
import { podOfPeerUrl } from '../../../src/model/migration/source-members.ts';

for (const [host, namespace] of [
  ['etcd-0.etcd.other.svc.cluster.local', 'other'],
  ['etcd-0.etcd.shop.svc', 'shop'],
  ['etcd-0.etcd.shop', 'shop'],
  ['etcd-0.etcd', 'shop'],
  ['etcd-0.example.org', undefined],
  ['etcd.corp', undefined],
  ['192.0.2.1', undefined],
]) {
  it(`the host ${host} is ${namespace ? `a Pod in namespace ${namespace}` : 'no Pod'}`, () => {
    assert.equal(podOfPeerUrl(`http://${host}:2380`, 'shop')?.namespace, namespace);
  });
}
