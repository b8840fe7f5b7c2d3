import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { Socket } from 'node:net';

/** Tracks all outbound TCP connections of this process until it is disposed. */
type OutboundSockets = Disposable & {
  /** Closes all connections, and closes every later connection as soon as it is opened. */
  end(): void;
};

/** The diagnostics channel on which Node announces each connecting socket (built in since Node 18). */
const SOCKET_CHANNEL = 'net.client.socket';

/**
 * The kernel would keep trying for two minutes. No single request waits longer than 1.5 s for its response, and the
 * first lost packet is retransmitted after 1 s.
 */
const CONNECT_MS_MAX = 2_000;

/**
 * Tracks every TCP connection that any library in this process opens from now on, and applies a connect timeout.
 * grpc-js 1.14 has no connect timeout, and abandons an attempt without closing its socket. If packets are dropped, such
 * as to the address of a deleted Pod, that socket keeps a finished process alive, and delays the discovery of a member
 * that has returned at the same address.
 */
export function trackOutboundSockets(): OutboundSockets {
  const tracked = new Set<Socket>();
  let isClosed = false;

  const track = (message: unknown): void => {
    const socket = socketIn(message);
    if (socket === undefined) {
      return;
    }
    tracked.add(socket);
    const limit = setTimeout(() => abortConnecting(socket), CONNECT_MS_MAX).unref();
    socket.once('connect', () => clearTimeout(limit));
    socket.once('close', () => {
      clearTimeout(limit);
      tracked.delete(socket);
    });
    if (isClosed) {
      // Deferred, because a socket that is destroyed before its connect call is revived by that call.
      process.nextTick(() => closeSocket(socket));
    }
  };

  subscribe(SOCKET_CHANNEL, track);
  return {
    end: () => {
      isClosed = true;
      for (const socket of tracked) {
        closeSocket(socket);
      }
    },
    [Symbol.dispose]: () => {
      unsubscribe(SOCKET_CHANNEL, track);
    },
  };
}

function socketIn(message: unknown): Socket | undefined {
  const hasSocket = typeof message === 'object' && message !== null && 'socket' in message;
  return hasSocket && message.socket instanceof Socket ? message.socket : undefined;
}

function closeSocket(socket: Socket): void {
  abortConnecting(socket);
  socket.destroy();
}

/**
 * Emits an error only on a connecting socket, because the owner of an established connection may have no error handler.
 */
function abortConnecting(socket: Socket): void {
  if (socket.connecting) {
    socket.destroy(new Error('the connection attempt was aborted'));
  }
}
