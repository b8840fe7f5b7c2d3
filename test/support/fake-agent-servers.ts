/** Serves `/readyz`, and `/status` with long polling and `follow`, for many fake agents in one process, each at its own address. */
import { once } from 'node:events';
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type SecureContext } from 'node:tls';
import type { AgentStatus } from '../../src/model/agent-status.ts';
import { PORTS } from '../../src/resources/ports.ts';

/** The status server of one fake agent. */
export type FakeAgentServer = {
  readonly address: string;
  /** Sets the status. If the etag has changed, the open requests receive it immediately. */
  show(status: AgentStatus): void;
  /** Ends the open responses with the unchanged status, as an agent of an earlier release does after its wait time. */
  confirm(): void;
  /** Closes all connections, and refuses new connections until `listen` is called. */
  stopListening(): Promise<void>;
  /** Starts listening. Returns false if the address is in use. */
  listen(): Promise<boolean>;
  /** Returns the number of status requests so far. */
  requestCount(): number;
  /** Resolves at the next status request. */
  nextRequest(): Promise<void>;
};

export type FakeAgentServers = AsyncDisposable & {
  /** Starts an agent's server at `address`. Returns undefined if the address is in use. */
  open(address: string, first: AgentStatus): Promise<FakeAgentServer | undefined>;
  close(server: FakeAgentServer): Promise<void>;
};

export type FakeAgentServerOptions = {
  /**
   * Returns the certificate of the agent with this DNS name. With this option, all agents share one listener on each of
   * the two ports, because a listener for each address would need too many file descriptors.
   */
  readonly secureContextOf?: (serverName: string) => Promise<SecureContext>;
};

/** Creates servers that listen on `port` of their addresses. */
export function createFakeAgentServers(
  port: number,
  { secureContextOf }: FakeAgentServerOptions = {},
): FakeAgentServers {
  const servers = new Map<string, AgentServer>();
  // One HTTP server handles all requests. Each address only has a TCP listener.
  const http = createHttpServer((request, response) => {
    const server = servers.get(request.socket.localAddress ?? '');
    if (server === undefined) {
      response.destroy();
    } else {
      server.answer(request, response);
    }
  });
  const serve = (socket: Socket): void => void http.emit('connection', socket);
  const accept = (socket: Socket): void =>
    void (servers.get(socket.localAddress ?? '')?.accept(socket) ?? socket.destroy());
  const shared =
    secureContextOf === undefined
      ? []
      : [
          createTcpServer(accept).listen({ host: '0.0.0.0', port, backlog: BACKLOG }),
          createTlsServer(
            {
              requestCert: true,
              // The CAs of a context that is chosen by name are not used to verify the client.
              rejectUnauthorized: false,
              SNICallback: (name, done) =>
                void secureContextOf(name).then((context) => done(null, context), done),
            },
            accept,
          ).listen({ host: '0.0.0.0', port: PORTS.agentTls, backlog: BACKLOG }),
        ];
  const close = async (address: string): Promise<void> => {
    const server = servers.get(address);
    servers.delete(address);
    await server?.stopListening();
  };
  return {
    open: async (address, first) => {
      const server = new AgentServer(address, shared.length > 0 ? undefined : port, first, serve);
      if (!(await server.listen())) {
        return undefined;
      }
      servers.set(address, server);
      return server;
    },
    close: ({ address }) => close(address),
    [Symbol.asyncDispose]: async () => {
      await Promise.all([...servers.keys()].map(close));
      http.closeAllConnections();
      for (const listener of shared) {
        listener.close();
      }
    },
  };
}

const BACKLOG = 4_096;

type Waiter = {
  readonly response: ServerResponse;
  readonly timer: NodeJS.Timeout;
  readonly follows: boolean;
};

class AgentServer implements FakeAgentServer {
  readonly address: string;
  /** Undefined if the listener is shared. */
  readonly #port: number | undefined;
  readonly #onSocket: (socket: Socket) => void;
  readonly #sockets = new Set<Socket>();
  readonly #waiters = new Set<Waiter>();
  #listener: Server | undefined;
  #isListening = false;
  #status: AgentStatus;
  #requestCount = 0;
  #nextRequest = Promise.withResolvers<void>();

  constructor(
    address: string,
    port: number | undefined,
    first: AgentStatus,
    onSocket: (socket: Socket) => void,
  ) {
    this.address = address;
    this.#port = port;
    this.#status = first;
    this.#onSocket = onSocket;
  }

  show(status: AgentStatus): void {
    const hasChanged = status.etag !== this.#status.etag;
    this.#status = status;
    for (const waiter of hasChanged ? this.#waiters : []) {
      this.#report(waiter);
    }
  }

  confirm(): void {
    for (const waiter of this.#waiters) {
      this.#end(waiter);
    }
  }

  requestCount(): number {
    return this.#requestCount;
  }

  nextRequest(): Promise<void> {
    return this.#nextRequest.promise;
  }

  accept(socket: Socket): Socket {
    if (!this.#isListening) {
      return socket.destroy();
    }
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    this.#onSocket(socket);
    return socket;
  }

  async listen(): Promise<boolean> {
    this.#isListening = true;
    if (this.#listener !== undefined || this.#port === undefined) {
      return true;
    }
    const listener = createTcpServer((socket) => this.accept(socket));
    listener.listen({ host: this.address, port: this.#port, exclusive: true });
    try {
      await once(listener, 'listening');
    } catch {
      return false;
    }
    this.#listener = listener;
    return true;
  }

  async stopListening(): Promise<void> {
    const listener = this.#listener;
    this.#listener = undefined;
    this.#isListening = false;
    for (const { timer } of this.#waiters) {
      clearTimeout(timer);
    }
    this.#waiters.clear();
    for (const socket of this.#sockets) {
      socket.destroy();
    }
    if (listener !== undefined) {
      listener.close();
      await once(listener, 'close');
    }
  }

  answer(request: IncomingMessage, response: ServerResponse): void {
    const url = new URL(request.url ?? '/', 'http://agent');
    if (url.pathname === '/readyz') {
      const { state, isLearner, leaderId } = this.#status.etcd;
      response.writeHead(state === 'running' && !isLearner && leaderId !== null ? 200 : 503).end();
      return;
    }
    if (url.pathname !== '/status') {
      response.writeHead(404).end();
      return;
    }
    this.#requestCount += 1;
    this.#nextRequest.resolve();
    this.#nextRequest = Promise.withResolvers();
    const waitMs = Number.parseInt(url.searchParams.get('wait') ?? '0', 10) * 1_000;
    const follows = url.searchParams.has('follow') && waitMs > 0;
    const waiter: Waiter = { response, follows, timer: setTimeout(() => this.#report(waiter), waitMs) };
    this.#waiters.add(waiter);
    response.once('close', () => {
      clearTimeout(waiter.timer);
      this.#waiters.delete(waiter);
    });
    response.writeHead(200, { 'content-type': 'application/json', 'cache-control': 'no-store' });
    if (url.searchParams.get('since') !== this.#status.etag || waitMs === 0) {
      this.#report(waiter);
    }
  }

  #report(waiter: Waiter): void {
    if (waiter.follows) {
      waiter.timer.refresh();
      waiter.response.write(this.#line());
    } else {
      this.#end(waiter);
    }
  }

  #end(waiter: Waiter): void {
    clearTimeout(waiter.timer);
    this.#waiters.delete(waiter);
    waiter.response.end(this.#line());
  }

  /** The ETag comes last, as in the status of a real agent. */
  #line(): string {
    const { etag, ...status } = this.#status;
    return `${JSON.stringify({ ...status, observedAt: new Date().toISOString(), etag })}\n`;
  }
}
