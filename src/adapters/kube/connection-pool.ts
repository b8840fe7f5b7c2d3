/** Persistent HTTP/1.1 connections to an API server, directly or through a proxy. */
import { Socket } from 'node:net';
import { getCACertificates } from 'node:tls';
import { buildConnector, type Dispatcher, Pool, ProxyAgent } from 'undici';
import { withoutBrackets } from '../../runtime/ip-address.ts';
import { trustAnchors } from '../../runtime/trust-anchors.ts';
import type { ApiCredentials, TlsIdentity } from './api-credentials.ts';
import type { AuthenticatedRequest } from './api-transport.ts';

/** A response whose body has not been read yet. */
export type PendingResponse = Dispatcher.ResponseData;

type Connector = buildConnector.connector;

/** Less than the 90 s after which the API server closes idle connections (1.34: apiserver's `secure_serving.go`). */
const IDLE_MS = 60_000;
/** After this much idle time, the kernel starts to send TCP keepalive probes: one per second, ten in total. */
const KEEP_ALIVE_DELAY_MS = 15_000;
const SOCKS_PORT = 1080;

/** The connections for one set of certificates. */
export class ConnectionPool {
  readonly tls: TlsIdentity;
  /** Until the first response, no request reuses a connection. */
  hasAnswered = false;
  readonly #server: URL;
  readonly #dispatcher: Dispatcher;
  readonly #sockets = new Set<Socket>();

  /** @param connections the maximum number of connections, or null for no limit */
  constructor({ server, proxy }: ApiCredentials, tls: TlsIdentity, connections: number | null) {
    this.tls = tls;
    this.#server = new URL(server);

    const requestTls = {
      ...tls,
      ca:
        tls.ca === undefined
          ? [...getCACertificates(), ...getCACertificates('system')]
          : trustAnchors(tls.ca),
      allowH2: false,
      keepAliveInitialDelay: KEEP_ALIVE_DELAY_MS,
    };
    const connect = this.#tracking(buildConnector(requestTls));

    // Each request has its own timeouts.
    const options = {
      connections,
      allowH2: false,
      keepAliveTimeout: IDLE_MS,
      headersTimeout: 0,
      bodyTimeout: 0,
    };
    if (proxy === undefined || proxy.startsWith('socks')) {
      const route = proxy === undefined ? connect : throughSocks(new URL(proxy), connect);
      this.#dispatcher = new Pool(this.#server.origin, { ...options, connect: route });
    } else {
      // As in kubectl, the TLS settings for the API server also apply to an HTTPS proxy.
      const clientFactory = (origin: URL): Pool => new Pool(origin, { connect });
      this.#dispatcher = new ProxyAgent({ ...options, uri: proxy, requestTls, clientFactory });
    }
  }

  /** Resolves when the response starts. */
  async send(
    { method, path, headers, body }: AuthenticatedRequest,
    signal: AbortSignal,
  ): Promise<PendingResponse> {
    const response = await this.#dispatcher.request({
      origin: this.#server.origin,
      path: `${this.#server.pathname.replace(/\/$/, '')}${path}`,
      method,
      headers,
      body: body ?? null,
      signal,
    });
    this.hasAnswered = true;
    return response;
  }

  /** Closes the connections after the requests in progress have finished. Never rejects. */
  drain(): Promise<void> {
    return this.#dispatcher.close().catch(() => undefined);
  }

  /** Aborts the requests in progress. */
  async destroy(): Promise<void> {
    const destroyed = this.#dispatcher.destroy();
    for (const socket of this.#sockets) {
      socket.destroy(new Error('the client is closed'));
    }
    await destroyed;
  }

  /** Records each socket, because undici does not close a connecting socket, which would keep the process alive. */
  #tracking(connect: Connector): Connector {
    return (target, callback) => {
      // undici would send the IP address of a proxy as the server name, which TLS does not allow.
      const socket: unknown = connect({ ...target, servername: '' }, callback);
      if (socket instanceof Socket) {
        this.#sockets.add(socket);
        socket.once('close', () => this.#sockets.delete(socket));
      }
    };
  }
}

/** Connects through a SOCKS5 proxy, which also resolves the host name. undici's own SOCKS client prints warnings. */
function throughSocks(proxy: URL, connect: Connector): Connector {
  const open = (target: buildConnector.Options): Promise<Socket> =>
    new Promise((resolve, reject) => {
      connect(target, (error, socket) => (error === null ? resolve(socket) : reject(error)));
    });
  const tunnel = async (target: buildConnector.Options): Promise<Socket> => {
    const { SocksClient } = await import('socks');
    const isSecure = target.protocol === 'https:';
    const host = withoutBrackets(proxy.hostname);
    const port = Number(proxy.port || SOCKS_PORT);
    const login = {
      userId: decodeURIComponent(proxy.username),
      password: decodeURIComponent(proxy.password),
    };
    const { socket } = await SocksClient.createConnection({
      command: 'connect',
      proxy: { type: 5, host, port, ...login },
      destination: { host: target.hostname, port: Number(target.port || (isSecure ? 443 : 80)) },
      existing_socket: await open({ protocol: 'http:', hostname: host, port: String(port) }),
    });
    return isSecure ? open({ ...target, httpSocket: socket }) : socket;
  };
  return (target, callback) => {
    tunnel(target).then(
      (socket) => callback(null, socket),
      (error: Error) => callback(error, null),
    );
  };
}
