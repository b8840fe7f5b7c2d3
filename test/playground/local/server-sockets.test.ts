import assert from 'node:assert/strict';
import { createServer } from 'node:net';
import { it } from 'node:test';
import { listenOn } from '../../../src/playground/local/server-sockets.ts';

it('rejects an address that does not belong to this machine, and suggests a remedy', async () => {
  for (const [host, remedy] of [
    ['192.0.2.1', /loopback address/],
    ['fd71:7:7:9::2', /: sudo ip -6 route add local fd71:7:7:9::\/64 dev lo; sudo sysctl /],
  ] as const) {
    await assert.rejects(listenOn(createServer(), { host, port: 0 }), {
      code: 'ADDRESS_IN_USE',
      message: remedy,
    });
  }
});
