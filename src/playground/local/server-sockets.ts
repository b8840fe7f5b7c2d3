/** Socket and HTTP handling that the supervisor's servers share. */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ListenOptions, Server } from 'node:net';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { LocalClusterError } from './local-cluster-error.ts';

/**
 * Starts listening and returns the port, or 0 for a Unix socket.
 * @throws LocalClusterError `ADDRESS_IN_USE` if another program listens there, or if the address is unavailable
 */
export async function listenOn(server: Server, where: ListenOptions): Promise<number> {
  try {
    const listening = once(server, 'listening');
    server.listen(where);
    await listening;
  } catch (error) {
    throw addressInUse(where.path ?? `${urlHostOf(where.host ?? '')}:${where.port}`, error);
  }
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

/** Returns the error for a failure to listen on `place`, which is an address with a port, or a socket path. */
export function addressInUse(place: string, cause: unknown): LocalClusterError {
  const message =
    errorCode(cause) === 'EADDRINUSE'
      ? `${place} is in use by another program; stop that program (find it with \`ss -lntup\`), or use another state directory`
      : `cannot listen on ${place} (${errorText(cause)}); ${remedyFor(place)}`;
  return new LocalClusterError('ADDRESS_IN_USE', message, cause);
}

function remedyFor(place: string): string {
  const [, block] = /^\[(fd.*)::/.exec(place) ?? [];
  return block === undefined
    ? 'the address must be a loopback address of this machine'
    : `route the network to this machine: sudo ip -6 route add local ${block}::/64 dev lo; sudo sysctl net.ipv6.ip_nonlocal_bind=1`;
}

/**
 * Reads the complete body as text, or returns `too-large` if it exceeds `bytesMax`. The excess is read and discarded,
 * so that a client that is still sending receives the error response.
 * @throws if the client disconnects before the end of the body
 */
export async function readBody(request: IncomingMessage, bytesMax: number): Promise<string | 'too-large'> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes <= bytesMax) {
      chunks.push(chunk);
    } else if (bytes > bytesMax * DRAIN_FACTOR) {
      request.destroy();
      return 'too-large';
    }
  }
  return bytes > bytesMax ? 'too-large' : Buffer.concat(chunks).toString('utf8');
}

/** The connection is closed after this multiple of the limit has been read and discarded. */
const DRAIN_FACTOR = 4;

/** Sends a complete JSON response. */
export function sendJson(response: ServerResponse, code: number, json: unknown): void {
  const text = `${JSON.stringify(json)}\n`;
  response.writeHead(code, { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) });
  response.end(text);
}
