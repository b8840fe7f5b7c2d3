/** Sends one query to one server over UDP or TCP. The caller sets the timeout through the signal. */
import { createSocket } from 'node:dgram';
import { connect, isIPv6 } from 'node:net';
import type { NameServer } from './resolv-conf.ts';

/**
 * The largest accepted answer. Nine members with SRV and A records and long names need less than 4 KiB. With a higher
 * limit, a malicious answer could take more than a few milliseconds to parse.
 */
export const ANSWER_BYTES_MAX = 16_384;

const LENGTH_BYTES = 2;

export type Exchange =
  | { readonly kind: 'answered'; readonly reply: Buffer }
  | { readonly kind: 'failed'; readonly why: string }
  /** The signal aborted the exchange. */
  | { readonly kind: 'ended' };

export type Request = {
  readonly server: NameServer;
  readonly query: Buffer;
  /** Whether these bytes answer the query. */
  readonly isReply: (reply: Buffer) => boolean;
};

/**
 * Sends one datagram and waits for the answer. Ignores datagrams that do not match the query, so that a forged answer
 * cannot block the real one.
 */
export function queryOverUdp(request: Request, signal: AbortSignal): Promise<Exchange> {
  const { server, query, isReply } = request;
  return untilSettled(signal, (settle) => {
    const socket = createSocket(isIPv6(server.address) ? 'udp6' : 'udp4');
    // On a connected socket, the kernel drops datagrams from other addresses and ports, and reports a closed port.
    socket.on('connect', () => socket.send(query));
    socket.on('message', (reply) => {
      if (reply.length <= ANSWER_BYTES_MAX && isReply(reply)) {
        settle({ kind: 'answered', reply });
      }
    });
    socket.on('error', (error) => settle({ kind: 'failed', why: error.message }));
    socket.connect(server.port, server.address);
    return () => socket.close();
  });
}

/** Sends the query over a new TCP connection, for an answer that does not fit in a datagram (RFC 7766). */
export function queryOverTcp(request: Request, signal: AbortSignal): Promise<Exchange> {
  const { server, query, isReply } = request;
  return untilSettled(signal, (settle) => {
    const socket = connect({ host: server.address, port: server.port });
    let received: Buffer = Buffer.alloc(0);
    socket.on('data', (chunk) => {
      received = Buffer.concat([received, chunk]);
      const outcome = readStream(received, isReply);
      if (outcome !== undefined) {
        settle(outcome);
      }
    });
    socket.on('error', (error) => settle({ kind: 'failed', why: error.message }));
    socket.on('close', () =>
      settle({ kind: 'failed', why: 'the DNS server closed the connection without an answer' }),
    );
    socket.write(withLength(query));
    return () => socket.destroy();
  });
}

/** Prefixes `message` with its length, as required over TCP (RFC 1035 §4.2.2). */
export function withLength(message: Buffer): Buffer {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt16BE(message.length);
  return Buffer.concat([length, message]);
}

/** Returns undefined until the complete message has arrived. */
function readStream(received: Buffer, isReply: (reply: Buffer) => boolean): Exchange | undefined {
  if (received.length < LENGTH_BYTES) {
    return undefined;
  }
  const length = received.readUInt16BE(0);
  if (length > ANSWER_BYTES_MAX) {
    return { kind: 'failed', why: `the DNS answer is longer than ${ANSWER_BYTES_MAX} bytes` };
  }
  if (received.length < LENGTH_BYTES + length) {
    return undefined;
  }
  const reply = received.subarray(LENGTH_BYTES, LENGTH_BYTES + length);
  return isReply(reply)
    ? { kind: 'answered', reply }
    : { kind: 'failed', why: 'the DNS answer does not match the query' };
}

/**
 * Resolves to the first outcome that `start` reports, or to `ended` when the signal aborts. `start` returns a function
 * that closes its socket, which is called once before the promise resolves.
 */
function untilSettled(
  signal: AbortSignal,
  start: (settle: (outcome: Exchange) => void) => () => void,
): Promise<Exchange> {
  if (signal.aborted) {
    return Promise.resolve({ kind: 'ended' });
  }
  return new Promise((resolve) => {
    let isSettled = false;
    const settle = (outcome: Exchange): void => {
      if (!isSettled) {
        isSettled = true;
        signal.removeEventListener('abort', end);
        close();
        resolve(outcome);
      }
    };
    const end = (): void => settle({ kind: 'ended' });
    signal.addEventListener('abort', end);
    const close = start(settle);
  });
}
