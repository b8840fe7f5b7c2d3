/**
 * Slow clients, oversized requests and many connections must do no lasting harm to any listener. Nothing is timed: each
 * misbehaving client continues until the listener disconnects it or the test times out.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import type { HttpServerTimeouts } from '../../src/runtime/http-server-with-limits.ts';
import { HTTP_LISTENERS, type HttpListener, type OpenListener } from './http-listeners.ts';

/** Short timeouts that still suffice for a well-behaved client on a loaded machine. */
const SHORT_TIMEOUTS: HttpServerTimeouts = {
  requestMs: 300,
  responseMs: 300,
  handshakeMs: 1_000,
  checkMs: 20,
};
const DRIP_MS = 20;
const OTHER_ADDRESS = '127.0.0.2';
const THIRD_ADDRESS = '127.0.0.3';
const CHUNK = Buffer.alloc(64 * 1024, 'x');
const TEST_TIMEOUT_MS = 60_000;

for (const [name, listener] of Object.entries(HTTP_LISTENERS)) {
  describe(`${name} disconnects a client that`, { timeout: TEST_TIMEOUT_MS, concurrency: true }, () => {
    const itDisconnects = (what: string, attack: (socket: Socket) => Promise<void>): void => {
      it(what, async (t) => {
        const opened = await listener.open(t, SHORT_TIMEOUTS);
        const socket = await openClient(t, opened);
        await attack(socket);
        await assertServesValidClient(opened, listener);
      });
    };

    itDisconnects('sends nothing', (socket) => waitForDisconnect(socket));

    itDisconnects('stops in the middle of its headers', (socket) => {
      socket.write(`GET ${listener.path} HTTP/1.1\r\nx-slow: `);
      return waitForDisconnect(socket);
    });

    itDisconnects('sends its headers one byte at a time', async (socket) => {
      socket.write(`GET ${listener.path} HTTP/1.1\r\nx-slow: `);
      const drip = setInterval(() => socket.write('x'), DRIP_MS);
      await waitForDisconnect(socket);
      clearInterval(drip);
    });

    itDisconnects('sends an endless header', async (socket) => {
      socket.write(`GET ${listener.path} HTTP/1.1\r\nx-large: `);
      assert.match(await floodAndRead(socket, CHUNK), /^(HTTP\/1\.1 431 |$)/);
    });

    itDisconnects('sends too many headers', async (socket) => {
      socket.write(`GET ${listener.path} HTTP/1.1\r\n${'x-many: y\r\n'.repeat(3_000)}`);
      assert.match(await text(socket).catch(() => ''), /^(HTTP\/1\.1 431 |$)/);
    });

    itDisconnects('sends an endless body', async (socket) => {
      socket.write(`PUT ${listener.path} HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\n`);
      await floodAndRead(
        socket,
        Buffer.concat([Buffer.from(`${CHUNK.length.toString(16)}\r\n`), CHUNK, Buffer.from('\r\n')]),
      );
    });

    itDisconnects('announces a body but never sends it', (socket) => {
      socket.write(`PUT ${listener.path} HTTP/1.1\r\nhost: x\r\ncontent-length: 1000\r\n\r\n{`);
      return waitForDisconnect(socket);
    });

    itDisconnects('keeps sending requests without reading the responses', async (socket) => {
      socket.pause();
      await writeUntilClosed(socket, Buffer.from(listener.goodRequest.repeat(100)));
    });

    itDisconnects('stays idle after one request', (socket) => {
      socket.write(listener.goodRequest);
      return waitForDisconnect(socket);
    });

    itDisconnects('speaks another protocol', async (socket) => {
      socket.write('\x16\x03\x01\x02\x00\x01\x00\r\n\r\n');
      assert.match(await text(socket).catch(() => ''), /^(HTTP\/1\.1 400 |$)/);
    });
  });

  describe(`${name} has capacity`, { timeout: TEST_TIMEOUT_MS }, () => {
    it(`for ${listener.connectionsMax} clients, and for the next one when one of them leaves`, async (t) => {
      const opened = await listener.open(t);
      const { connectionsMax, perAddressMax = connectionsMax } = listener;
      const many = await openConnections(t, connectionsMax, (at) =>
        opened.connect(at < perAddressMax ? undefined : OTHER_ADDRESS),
      );
      await assertFull(opened, listener, many, THIRD_ADDRESS);
      many[0]?.destroy();
      await assertServesValidClient(opened, listener);
    });
  });
}

for (const [name, listener] of Object.entries(HTTP_LISTENERS)) {
  const { perAddressMax } = listener;
  if (perAddressMax !== undefined) {
    describe(`${name} reserves capacity`, { timeout: TEST_TIMEOUT_MS }, () => {
      it('for other clients, even if one address opens as many connections as it can', async (t) => {
        const opened = await listener.open(t);
        const many = await openConnections(t, perAddressMax, () => opened.connect());
        await assertFull(opened, listener, many, undefined);
        await assertServesValidClient(opened, listener, OTHER_ADDRESS);
      });
    });
  }
}

describe('the agent’s TLS port disconnects a client that', { timeout: TEST_TIMEOUT_MS }, () => {
  it('never starts the handshake', async (t) => {
    const listener = HTTP_LISTENERS['the agent’s TLS port'];
    assert.ok(listener !== undefined);
    const opened = await listener.open(t, { ...SHORT_TIMEOUTS, handshakeMs: 300 });
    await waitForDisconnect(opened.connect());
  });
});

/** Opens `size` connections, and waits until all are established. */
async function openConnections(
  t: TestContext,
  size: number,
  connect: (at: number) => Socket,
): Promise<readonly Socket[]> {
  const many = Array.from({ length: size }, (_, at) => connect(at));
  t.after(() => {
    for (const socket of many) {
      socket.destroy();
    }
  });
  await Promise.all(many.map((socket) => once(socket, 'connect')));
  return many;
}

/** Asserts that the next client from that address gets no response, and that no existing connection is closed. */
async function assertFull(
  opened: OpenListener,
  { goodRequest }: HttpListener,
  many: readonly Socket[],
  from: string | undefined,
): Promise<void> {
  const next = opened.connect(from);
  next.write(goodRequest);
  assert.equal(await text(next).catch(() => ''), '');
  assert.ok(many.every((socket) => !socket.closed));
}

/** Retries a valid request until it succeeds, because the listener may not have noticed a disconnect yet. */
async function assertServesValidClient(
  opened: OpenListener,
  { goodRequest }: HttpListener,
  from?: string,
): Promise<void> {
  for (;;) {
    const socket = await opened.enter(from);
    socket.write(goodRequest);
    const answer = once(socket, 'data').catch(() => []);
    const [first] = await Promise.race([answer, closeOf(socket).then(() => [])]);
    socket.destroy();
    if (first instanceof Buffer) {
      assert.match(first.toString(), /^HTTP\/1\.1 200 /);
      return;
    }
  }
}

async function openClient(t: TestContext, opened: OpenListener): Promise<Socket> {
  const socket = await opened.enter();
  t.after(() => {
    socket.destroy();
  });
  return socket;
}

/** Waits until the server closes the connection, and discards its output. */
async function waitForDisconnect(socket: Socket): Promise<void> {
  socket.resume();
  await closeOf(socket);
}

/** Resolves when the socket closes for any reason, including a reset. */
function closeOf(socket: Socket): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  socket.once('close', () => resolve());
  return socket.closed ? Promise.resolve() : promise;
}

/** Sends `piece` repeatedly until the server closes the connection, and returns the server's output. */
async function floodAndRead(socket: Socket, piece: Buffer): Promise<string> {
  const received: Buffer[] = [];
  socket.on('data', (chunk) => received.push(chunk));
  await writeUntilClosed(socket, piece);
  return Buffer.concat(received).toString();
}

async function writeUntilClosed(socket: Socket, piece: Buffer): Promise<void> {
  const gone = closeOf(socket);
  while (!socket.closed && !socket.destroyed) {
    if (!socket.write(piece)) {
      await Promise.race([new Promise((resolve) => socket.once('drain', resolve)), gone]);
    }
  }
  await gone;
}
