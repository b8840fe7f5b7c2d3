import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  hostOf,
  ORDINAL_MAX,
  ordinalOfPeerUrl,
  peerUrlOf,
} from '../../../src/model/member-names-and-urls.ts';
import {
  addressBlockOf,
  blockToTry,
  MEMBER_PORTS,
  namesOf,
  PORTS,
  podAddressOf,
  serviceAddressOf,
} from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import { urlHostOf } from '../../../src/runtime/ip-address.ts';
import fc from '../../support/fast-check.ts';

const seeds = fc.nat({ max: 2 ** 32 - 1 });

describe('addresses of local clusters', () => {
  it('are the same for the same seed, and differ between attempts', () => {
    fc.assert(
      fc.property(seeds, (seed) => {
        const blocks = Array.from({ length: 100 }, (_, attempt) => blockToTry(seed, attempt));
        assert.equal(new Set(blocks).size, blocks.length);
        assert.equal(blockToTry(seed, 7), blocks[7]);
      }),
    );
  });

  it('can be parsed back, and invalid blocks are rejected', () => {
    fc.assert(
      fc.property(seeds, (seed) => assert.equal(addressBlockOf(blockToTry(seed, 0)), blockToTry(seed, 0))),
    );
    assert.equal(addressBlockOf('fd71:0:0:1'), 'fd71:0:0:1');
    for (const text of [
      '2001:db8:0:1',
      'fd71:0:1',
      'fd71:0:0:1::',
      'fd71::1',
      '127.0.0',
      '127.64',
      '127.64.256',
      '10.64.1',
      '127.64.01',
      '127.64.1.2',
      '',
    ]) {
      assert.equal(addressBlockOf(text), undefined);
    }
  });

  for (const block of [blockToTry(1, 0), addressBlockOf('fd71:0:0:1') ?? assert.fail()]) {
    it(`match the host template, and are unique across ordinals and services (${block})`, () => {
      const names = namesOf('demo', 'default', block);
      const ordinals = Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) => ordinal);
      assert.deepEqual(
        ordinals.map((ordinal) => hostOf(names, ordinal)),
        ordinals.map((ordinal) => urlHostOf(podAddressOf(block, ordinal))),
      );
      assert.deepEqual(
        ordinals.map((ordinal) => ordinalOfPeerUrl(names, peerUrlOf(names, ordinal))),
        ordinals,
      );
      const addresses = [serviceAddressOf(block), ...ordinals.map((ordinal) => podAddressOf(block, ordinal))];
      assert.equal(new Set(addresses).size, ORDINAL_MAX + 2);
    });
  }

  it('use no port in the ephemeral range of Linux', () => {
    assert.ok([...MEMBER_PORTS, PORTS.api, PORTS.dns].every((port) => port < 32_768));
  });
});
