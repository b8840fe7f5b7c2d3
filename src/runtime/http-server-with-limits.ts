import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerOptions,
  type ServerResponse,
} from 'node:http';
import { createServer as createSecureServer, type Server as SecureServer } from 'node:https';
import type { Socket } from 'node:net';
import type { TlsMaterial } from './tls-material.ts';
import { trustAnchors } from './trust-anchors.ts';

/** Legitimate requests to quorate's servers have only a few hundred bytes of headers. */
const HEADER_BYTES_MAX = 8 * 1024;

/** The maximum number of open connections in total and, optionally, for each client address. */
type ConnectionLimits = { readonly connections: number; readonly perAddress?: number };

/** The timeouts for clients, in milliseconds. */
export type HttpServerTimeouts = {
  /** The time from the connection, or from the previous response, to the last byte of a request. */
  readonly requestMs: number;
  /** The time for which a client may stop reading a response, or stay idle after a response. */
  readonly responseMs: number;
  readonly handshakeMs: number;
  /** The interval between checks for slow clients. Node's default of 30 s would let them far exceed their timeout. */
  readonly checkMs: number;
};

const DEFAULT_TIMEOUTS: HttpServerTimeouts = {
  requestMs: 10_000,
  responseMs: 5_000,
  handshakeMs: 5_000,
  checkMs: 1_000,
};

/** Creates an HTTP server that is protected against slow clients, large headers and too many connections. */
export function createBoundedServer(
  limits: ConnectionLimits,
  listener: RequestListener,
  timeouts: HttpServerTimeouts = DEFAULT_TIMEOUTS,
): Server {
  const server = createServer(serverOptionsOf(timeouts), listener);
  return applyLimits(server, limits, timeouts);
}

/**
 * Creates a bounded server for TLS 1.2 or later that requires a client certificate from a CA in `material`. Use
 * `setServerTlsMaterial` to reload the certificates for new connections.
 */
export function createBoundedSecureServer(
  limits: ConnectionLimits,
  material: TlsMaterial,
  listener: RequestListener,
  timeouts: HttpServerTimeouts = DEFAULT_TIMEOUTS,
): SecureServer {
  const server = createSecureServer(
    {
      ...serverOptionsOf(timeouts),
      ...contextOf(material),
      requestCert: true,
      rejectUnauthorized: true,
      handshakeTimeout: timeouts.handshakeMs,
    },
    listener,
  );
  return applyLimits(server, limits, timeouts);
}

/**
 * Creates a bounded server for TLS 1.2 or later that does not require client certificates. It rejects all connections
 * until `setServerTlsMaterial` provides a certificate. It can listen before that, so that a port conflict is detected
 * immediately.
 */
export function createBoundedServerOnlyTlsServer(
  limits: ConnectionLimits,
  listener: RequestListener,
  timeouts: HttpServerTimeouts = DEFAULT_TIMEOUTS,
): SecureServer {
  const server = createSecureServer(
    { ...serverOptionsOf(timeouts), handshakeTimeout: timeouts.handshakeMs },
    listener,
  );
  return applyLimits(server, limits, timeouts);
}

/** Replaces the certificate and the trusted CAs of `server`. Open connections are not affected. */
export function setServerTlsMaterial(server: SecureServer, material: TlsMaterial): void {
  server.setSecureContext(contextOf(material));
}

function serverOptionsOf({ requestMs, responseMs, checkMs }: HttpServerTimeouts): ServerOptions {
  return {
    maxHeaderSize: HEADER_BYTES_MAX,
    requestTimeout: requestMs,
    headersTimeout: requestMs,
    keepAliveTimeout: responseMs,
    connectionsCheckingInterval: checkMs,
  };
}

function applyLimits<S extends Server | SecureServer>(
  server: S,
  limits: ConnectionLimits,
  { responseMs }: HttpServerTimeouts,
): S {
  server.maxConnections = limits.connections;
  if (limits.perAddress !== undefined) {
    limitConnectionsPerAddress(server, limits.perAddress);
  }
  // Node has no timeout for a client that keeps sending requests but reads no responses. The timeout starts only when
  // the response is complete, because a status request may be a long poll.
  server.prependListener('request', (_: IncomingMessage, response: ServerResponse) => {
    // The client may have disconnected. The socket is then null, regardless of its declared type.
    response.once('prefinish', () => response.socket?.setTimeout(responseMs));
  });
  return server;
}

function contextOf({ certificate: cert, key, ca }: TlsMaterial) {
  return { cert, key, ca: trustAnchors(ca), minVersion: 'TLSv1.2' } as const;
}

/**
 * Limits `server` to `perAddressMax` connections from each address, and closes further connections immediately. One
 * client then cannot lock out others, such as the kubelet's probes.
 */
function limitConnectionsPerAddress(server: Server | SecureServer, perAddressMax: number): void {
  const open = new Map<string, number>();
  server.prependListener('connection', (socket: Socket) => {
    const address = socket.remoteAddress ?? '';
    const others = open.get(address) ?? 0;
    if (others >= perAddressMax) {
      socket.destroy();
      return;
    }
    open.set(address, others + 1);
    socket.once('close', () => {
      const left = (open.get(address) ?? 1) - 1;
      if (left === 0) {
        open.delete(address);
      } else {
        open.set(address, left);
      }
    });
  });
}
