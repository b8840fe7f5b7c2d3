/**
 * An authoritative DNS server that replaces CoreDNS in a local cluster. This file handles the sockets, and
 * `dns-answer.ts` builds the responses.
 */
import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv6, type Server, type Socket } from 'node:net';
import { withLength } from '../../adapters/dns/udp-tcp-query.ts';
import { answerQuery, type DnsFault, type DnsTransport, QUERY_BYTES_MAX } from './dns-answer.ts';
import type { PodRecord, ZonePort } from './dns-zone.ts';

/** The default TTL of the CoreDNS kubernetes plugin. */
const DNS_TTL_SECONDS = 5;

/** More than nine agents need to resolve all their peers at the same time. */
const CONNECTIONS_MAX = 128;
/** A client normally sends its query as soon as it connects. */
const DNS_IDLE_TIMEOUT_MS = 2000;
/** With port 0, how many ports to try to find one that is free for both TCP and UDP. */
const PORT_TRIES_MAX = 20;
const LENGTH_BYTES = 2;

type DnsServerOptions = {
  /** Called for every query. */
  readonly records: () => readonly PodRecord[];
  /** For example, `cluster.local`. */
  readonly domain: string;
  readonly address: string;
  /** 0 picks a free port. */
  readonly port: number;
  /** The named ports of the Services, for SRV records. */
  readonly ports: readonly ZonePort[];
  readonly idleTimeoutMs?: number;
};

export type DnsServer = {
  readonly address: string;
  readonly port: number;
  /** Takes effect with the next query. */
  setFault(fault: DnsFault): void;
  /** Closes all connections, and resolves when both sockets are closed. */
  close(): Promise<void>;
};

/** Serves DNS over UDP and TCP on one port. Rejects if the port is unavailable. */
export async function startDnsServer(options: DnsServerOptions): Promise<DnsServer> {
  let fault: DnsFault = { kind: 'none' };
  const answer = (query: Buffer, transport: DnsTransport): Buffer | undefined => {
    const zone = { ...options, ttlSeconds: DNS_TTL_SECONDS, pods: options.records() };
    return answerQuery(query, zone, transport, fault);
  };
  const sockets = await bindBoth(options.address, options.port);
  serveUdp(sockets.udp, (query) => answer(query, 'udp'));
  const idleTimeoutMs = options.idleTimeoutMs ?? DNS_IDLE_TIMEOUT_MS;
  const connections = serveTcp(sockets.tcp, idleTimeoutMs, (query) => answer(query, 'tcp'));
  return {
    address: options.address,
    port: sockets.udp.address().port,
    setFault(next) {
      fault = next;
    },
    async close() {
      const closed = Promise.all([once(sockets.udp, 'close'), once(sockets.tcp, 'close')]);
      sockets.udp.close();
      sockets.tcp.close();
      for (const connection of connections) {
        connection.destroy();
      }
      await closed;
    },
  };
}

type Respond = (query: Buffer) => Buffer | undefined;
type Bound = { readonly udp: UdpSocket; readonly tcp: Server };

async function bindBoth(address: string, port: number): Promise<Bound> {
  for (let tries = 1; ; tries++) {
    const tcp = createServer();
    tcp.listen({ host: address, port, backlog: CONNECTIONS_MAX });
    await once(tcp, 'listening');
    try {
      return { tcp, udp: await bindUdp(address, portOf(tcp)) };
    } catch (error) {
      tcp.close();
      await once(tcp, 'close');
      if (port !== 0 || tries === PORT_TRIES_MAX) {
        throw error;
      }
    }
  }
}

async function bindUdp(address: string, port: number): Promise<UdpSocket> {
  const udp = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
  try {
    udp.bind({ address, port, exclusive: true });
    await once(udp, 'listening');
    return udp;
  } catch (error) {
    udp.close();
    throw error;
  }
}

function portOf(tcp: Server): number {
  const bound = tcp.address();
  return typeof bound === 'object' && bound !== null ? bound.port : 0;
}

function serveUdp(udp: UdpSocket, respond: Respond): void {
  udp.on('message', (query, from) => {
    const response = respond(query);
    if (response !== undefined) {
      udp.send(response, from.port, from.address, ignoreLoss);
    }
  });
  udp.on('error', ignoreLoss);
}

/** Ignores a lost datagram, or a connection that failed for lack of file descriptors. The client will retry. */
function ignoreLoss(): void {}

/** Serves DNS over TCP, and returns the live set of open connections. */
function serveTcp(tcp: Server, idleTimeoutMs: number, respond: Respond): ReadonlySet<Socket> {
  const connections = new Set<Socket>();
  tcp.maxConnections = CONNECTIONS_MAX;
  tcp.on('error', ignoreLoss);
  tcp.on('connection', (socket) => {
    connections.add(socket);
    socket.on('close', () => connections.delete(socket));
    socket.on('error', () => socket.destroy());
    // Only a complete query resets this timer, so a client cannot keep the connection open by trickling bytes.
    const idle = setTimeout(() => socket.destroy(), idleTimeoutMs);
    socket.on('close', () => clearTimeout(idle));
    serveConnection(socket, (query) => {
      idle.refresh();
      return respond(query);
    });
  });
  return connections;
}

/** Answers the queries on a connection in order, and closes the connection at the first invalid message. */
function serveConnection(socket: Socket, respond: Respond): void {
  let received: Buffer = Buffer.alloc(0);
  const serve = (): void => {
    let query = firstQuery(received);
    // If the client does not read its responses, stop serving it until it reads them or times out.
    while (query !== undefined && query.length > 0 && !socket.writableNeedDrain) {
      received = received.subarray(LENGTH_BYTES + query.length);
      const response = respond(query);
      if (response !== undefined) {
        socket.write(withLength(response));
      }
      query = firstQuery(received);
    }
    if (query?.length === 0 || lengthOf(received) > QUERY_BYTES_MAX) {
      socket.destroy();
    } else if (socket.writableNeedDrain) {
      socket.pause();
    } else {
      socket.resume();
    }
  };
  socket.on('drain', serve);
  socket.on('data', (chunk) => {
    received = Buffer.concat([received, chunk]);
    serve();
  });
}

/** Returns the first query in the buffer, if it has been received completely (RFC 1035 §4.2.2). */
function firstQuery(received: Buffer): Buffer | undefined {
  const end = LENGTH_BYTES + lengthOf(received);
  return received.length >= end && end <= LENGTH_BYTES + QUERY_BYTES_MAX
    ? received.subarray(LENGTH_BYTES, end)
    : undefined;
}

function lengthOf(received: Buffer): number {
  return received.length < LENGTH_BYTES ? 0 : received.readUInt16BE(0);
}
