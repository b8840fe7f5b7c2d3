/** Serves `/status` with long polling for many fake agents in one process, each at its own address. */
import { once } from 'node:events';
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTcpServer, type Server, type Socket } from 'node:net';
import type { AgentStatus } from '../../src/model/agent-status.ts';

/** The status server of one fake agent. */
export type FakeAgentServer = {
  readonly address: string;
  /** Sets the status. If the etag has changed, pending long polls return immediately. */
  show(status: AgentStatus): void;
  /** Completes pending long polls with the unchanged status, as if their wait time had elapsed. */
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

/** Creates servers that listen on `port` of their addresses. */
export function createFakeAgentServers(port: number): FakeAgentServers {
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
  const close = async (address: string): Promise<void> => {
    const server = servers.get(address);
    servers.delete(address);
    await server?.stopListening();
  };
  return {
    open: async (address, first) => {
      const server = new AgentServer(address, port, first, (socket) => http.emit('connection', socket));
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
    },
  };
}

type Waiter = { readonly response: ServerResponse; readonly timer: NodeJS.Timeout };

class AgentServer implements FakeAgentServer {
  readonly address: string;
  readonly #port: number;
  readonly #onSocket: (socket: Socket) => void;
  readonly #sockets = new Set<Socket>();
  readonly #waiters = new Set<Waiter>();
  #listener: Server | undefined;
  #status: AgentStatus;
  #requestCount = 0;
  #nextRequest = Promise.withResolvers<void>();

  constructor(address: string, port: number, first: AgentStatus, onSocket: (socket: Socket) => void) {
    this.address = address;
    this.#port = port;
    this.#status = first;
    this.#onSocket = onSocket;
  }

  show(status: AgentStatus): void {
    const hasChanged = status.etag !== this.#status.etag;
    this.#status = status;
    if (hasChanged) {
      this.confirm();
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

  async listen(): Promise<boolean> {
    if (this.#listener !== undefined) {
      return true;
    }
    const listener = createTcpServer((socket) => {
      this.#sockets.add(socket);
      socket.once('close', () => this.#sockets.delete(socket));
      this.#onSocket(socket);
    });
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
    if (url.pathname !== '/status') {
      response.writeHead(404).end();
      return;
    }
    this.#requestCount += 1;
    this.#nextRequest.resolve();
    this.#nextRequest = Promise.withResolvers();
    const waitMs = Number.parseInt(url.searchParams.get('wait') ?? '0', 10) * 1_000;
    if (url.searchParams.get('since') !== this.#status.etag || waitMs === 0) {
      this.#respond(response);
      return;
    }
    const waiter = { response, timer: setTimeout(() => this.#end(waiter), waitMs) };
    this.#waiters.add(waiter);
    response.once('close', () => {
      clearTimeout(waiter.timer);
      this.#waiters.delete(waiter);
    });
  }

  #end(waiter: Waiter): void {
    clearTimeout(waiter.timer);
    this.#waiters.delete(waiter);
    this.#respond(waiter.response);
  }

  #respond(response: ServerResponse): void {
    response.writeHead(200, { 'content-type': 'application/json', 'cache-control': 'no-store' });
    response.end(`${JSON.stringify({ ...this.#status, observedAt: new Date().toISOString() })}\n`);
  }
}
