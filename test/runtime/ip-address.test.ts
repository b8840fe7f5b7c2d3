import assert from 'node:assert/strict';
import { it } from 'node:test';
import { canonicalAddress, isWildcardAddress, urlHostOf } from '../../src/runtime/ip-address.ts';

it('a URL host has brackets only for an IPv6 address', () => {
  assert.deepEqual(['fd71::1', '10.0.0.1', 'demo-0.local'].map(urlHostOf), [
    '[fd71::1]',
    '10.0.0.1',
    'demo-0.local',
  ]);
});

it('an IPv6 address has one canonical form', () => {
  for (const text of ['fd71:0:0:1::5', 'FD71:0000:0:1:0:0:0:5', 'fd71::1:0:0:0:5']) {
    assert.equal(canonicalAddress(text), 'fd71:0:0:1::5');
  }
  assert.equal(canonicalAddress('10.0.0.1'), '10.0.0.1');
});

it('the unspecified address of either family is a wildcard', () => {
  assert.ok(['0.0.0.0', '::', '0::0'].every(isWildcardAddress));
  assert.ok(!['127.0.0.1', '::1', ''].some(isWildcardAddress));
});
