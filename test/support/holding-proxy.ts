import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';

/** A TCP proxy for one HTTP server that can hold back requests. */
export type HoldingProxy = AsyncDisposable & {
  /** Holds every later request whose head matches, on any connection, instead of forwarding it. */
  readonly hold: (head: RegExp) => void;
  /** Returns the number of held requests. */
  readonly held: () => number;
  /** Resets the connections of the held requests. Later matching requests are still held. */
  readonly breakHeld: () => void;
};

/** Starts a proxy on `host` for the server at `target`. Both use the same `port`. */
export async function startHoldingProxy(host: string, target: string, port: number): Promise<HoldingProxy> {
  const sockets = new Set<Socket>();
  const held = new Set<Socket>();
  let pattern: RegExp | undefined;
  const server = createServer((socket) => {
    sockets.add(socket);
    let onward: Socket | undefined;
    socket.on('error', () => {});
    socket.once('close', () => {
      sockets.delete(socket);
      held.delete(socket);
      onward?.destroy();
    });
    socket.on('data', (bytes) => {
      if (held.has(socket) || pattern?.test(bytes.toString('latin1'))) {
        held.add(socket);
        return;
      }
      onward ??= connectOnward(socket, target, port);
      onward.write(bytes);
    });
  });
  server.listen(port, host);
  await once(server, 'listening');
  return {
    hold: (head) => {
      pattern = head;
    },
    held: () => held.size,
    breakHeld: () => {
      for (const socket of held) {
        socket.resetAndDestroy();
      }
    },
    [Symbol.asyncDispose]: async () => {
      for (const socket of sockets) {
        socket.destroy();
      }
      server.close();
      await once(server, 'close');
    },
  };
}

function connectOnward(socket: Socket, target: string, port: number): Socket {
  const onward = connect(port, target);
  onward.on('error', () => {}).once('close', () => socket.destroy());
  onward.pipe(socket);
  return onward;
}
