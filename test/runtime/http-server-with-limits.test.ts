/**
 * test/listeners checks the limits on every listener. This file checks that the limits do not affect legitimate
 * clients.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { it, type TestContext } from 'node:test';
import { createBoundedServer } from '../../src/runtime/http-server-with-limits.ts';

async function connected(t: TestContext, listener: RequestListener): Promise<() => Socket> {
  const timeouts = { requestMs: 1_000, responseMs: 50, handshakeMs: 1_000, checkMs: 20 };
  const server = createBoundedServer({ connections: 8 }, listener, timeouts).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  const { port } = server.address() as AddressInfo;
  return () => connect(port, '127.0.0.1');
}

async function sendRequest(socket: Socket, path: string): Promise<string> {
  socket.write(`GET ${path} HTTP/1.1\r\nhost: x\r\n\r\n`);
  const [answer] = await once(socket, 'data');
  return String(answer);
}

it('does not disconnect a client that is waiting for a response, even on a reused connection', async (t) => {
  const released = Promise.withResolvers<void>();
  const open = await connected(t, async ({ url }, response) => {
    if (url === '/wait') {
      await released.promise;
    }
    response.end('ok');
  });
  const waits = open();
  assert.match(await sendRequest(waits, '/'), /ok$/);
  const answer = sendRequest(waits, '/wait');
  // An idle client is disconnected during the same time.
  const idle = open();
  await sendRequest(idle, '/');
  await once(idle, 'close');
  released.resolve();
  assert.match(await answer, /ok$/);
  waits.destroy();
});
