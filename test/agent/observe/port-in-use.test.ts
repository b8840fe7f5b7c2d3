import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { describe, it } from 'node:test';
import { findPortInUse } from '../../../src/agent/observe/port-in-use.ts';
import { claimLoopbackAddresses } from '../../support/loopback-address.ts';

describe('the check for a port in use', () => {
  it('returns the address and port, and undefined once the port is free', async (t) => {
    const addresses = await claimLoopbackAddresses();
    t.after(() => addresses[Symbol.asyncDispose]());
    const host = addresses.of(0);
    const occupant = createServer().listen({ host, port: 2380 });
    await once(occupant, 'listening');
    assert.equal(await findPortInUse(host, [2379, 2380, 2381]), `${host}:2380`);
    occupant.close();
    await once(occupant, 'close');
    assert.equal(await findPortInUse(host, [2379, 2380, 2381]), undefined);
  });

  it('ignores errors other than EADDRINUSE', async () => {
    assert.equal(await findPortInUse('203.0.113.1', [2380]), undefined);
  });
});
