/** Every HTTP listener of this project, opened as in production but with optional short timeouts. */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import type { Server } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { connect as connectSecurely } from 'node:tls';
import {
  plainTextResponse,
  serveEndpoints,
} from '../../src/adapters/controller-runtime/endpoints/endpoint-server.ts';
import { issueCa, issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import { createAgentMetrics } from '../../src/agent/agent-metrics.ts';
import { StatusPublisher } from '../../src/agent/http/status-long-poll-publisher.ts';
import {
  createSecureStatusServer,
  createStatusServer,
  type StatusServerDeps,
} from '../../src/agent/http/status-server.ts';
import { startControlServer } from '../../src/playground/local/control-server.ts';
import { startFakeApiServer } from '../../src/playground/local/fake-api-server.ts';
import { createApiState, createApiStore } from '../../src/playground/local/fake-api-state.ts';
import type { HttpServerTimeouts } from '../../src/runtime/http-server-with-limits.ts';
import { captureLog } from '../support/captured-log.ts';
import { aManualClock } from '../support/manual-clock.ts';
import { aSelf } from '../support/member-view-fixture.ts';

export type OpenListener = {
  /** Connects as an authorized client. With TLS, resolves after the mutual handshake. */
  readonly enter: (from?: string) => Promise<Socket>;
  /** Opens only a raw connection, optionally from the source address `from`. */
  readonly connect: (from?: string) => Socket;
};

export type HttpListener = {
  readonly connectionsMax: number;
  /** The connection limit for one address. Defaults to `connectionsMax`. */
  readonly perAddressMax?: number;
  /** A complete, valid request. */
  readonly goodRequest: string;
  /** A path that exists. */
  readonly path: string;
  readonly open: (t: TestContext, timeouts?: HttpServerTimeouts) => Promise<OpenListener>;
};

const HOST = '127.0.0.1';
const DAY_MS = 86_400_000;

export const HTTP_LISTENERS: Readonly<Record<string, HttpListener>> = {
  'the agent’s plain port': {
    connectionsMax: 128,
    perAddressMax: 64,
    ...requestFor('/livez'),
    open: async (t, timeouts) => opened(t, createStatusServer(agentDeps(t), 'all', timeouts)),
  },
  'the agent’s TLS port': {
    connectionsMax: 128,
    perAddressMax: 64,
    ...requestFor('/metrics'),
    open: openSecurely,
  },
  'the operator’s port': {
    connectionsMax: 64,
    perAddressMax: 32,
    ...requestFor('/healthz'),
    open: async (t, timeouts) => {
      const endpoints = { '/healthz': async () => plainTextResponse(200, 'ok\n') };
      return opened(t, await serveEndpoints(endpoints, { host: HOST, port: 0 }, timeouts));
    },
  },
  'the fake API server': {
    connectionsMax: 256,
    ...requestFor('/api/v1/namespaces/default/pods'),
    open: openFakeApiServer,
  },
  'the control socket': {
    connectionsMax: 32,
    path: '/',
    goodRequest: `POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 20\r\n\r\n{"command":"status"}`,
    open: openControl,
  },
};

function requestFor(path: string): Pick<HttpListener, 'goodRequest' | 'path'> {
  return { path, goodRequest: `GET ${path} HTTP/1.1\r\nhost: x\r\n\r\n` };
}

function agentDeps(t: TestContext): StatusServerDeps {
  return {
    board: new StatusPublisher(aSelf(), aManualClock()),
    registry: createAgentMetrics().registry,
    logger: captureLog().logger,
    isReady: async () => ({ ready: true, why: 'voter' }),
    canReach: async () => true,
    hasStarted: async () => true,
    recheck: () => undefined,
    leave: async () => ({ kind: 'stay', reason: 'StillWanted', message: 'A restart.' }),
    signal: t.signal,
  };
}

async function opened(t: TestContext, server: Server): Promise<OpenListener> {
  if (!server.listening) {
    server.listen(0, HOST);
    await once(server, 'listening');
  }
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return connectorFor({ host: HOST, port: (server.address() as AddressInfo).port });
}

function connectorFor(where: { host: string; port: number } | { path: string }): OpenListener {
  const open = (from?: string): Socket =>
    connect(from === undefined ? where : { ...where, localAddress: from }).on('error', () => undefined);
  return {
    connect: open,
    enter: async (from) => {
      const socket = open(from);
      // A refused connection is treated as a closed connection.
      await once(socket, 'connect').catch(() => undefined);
      return socket;
    },
  };
}

async function openSecurely(t: TestContext, timeouts?: HttpServerTimeouts): Promise<OpenListener> {
  const ca = await issueCa('ca', Date.now(), DAY_MS);
  const leafRequest = {
    commonName: 'root',
    dnsNames: ['agent'],
    ipAddresses: [],
    usages: ['server', 'client'],
    lifeMs: DAY_MS,
  } as const;
  const { certificate, key } = await issueLeaf(ca, leafRequest, Date.now());
  const material = { certificate, key, ca: ca.certificate };
  const { connect: open } = await opened(
    t,
    createSecureStatusServer(agentDeps(t), material, ['root'], timeouts),
  );
  return {
    connect: open,
    enter: async (from) => {
      const tlsOptions = { cert: certificate, key, ca: ca.certificate, servername: 'agent' };
      const socket = connectSecurely({ ...tlsOptions, socket: open(from) }).on('error', () => undefined);
      // A refused connection is treated as a closed connection.
      await once(socket, 'secureConnect').catch(() => undefined);
      return socket;
    },
  };
}

async function openFakeApiServer(t: TestContext, timeouts?: HttpServerTimeouts): Promise<OpenListener> {
  const state = createApiState({
    namespace: 'default',
    name: 'demo',
    uid: 'set-uid',
    replicas: 3,
    nowMs: 0,
  });
  const api = await startFakeApiServer({
    store: createApiStore(state, () => undefined),
    address: HOST,
    port: 0,
    ...(timeouts === undefined ? {} : { timeouts }),
  });
  t.after(() => api.close());
  return connectorFor({ host: HOST, port: Number(new URL(api.url).port) });
}

async function openControl(t: TestContext, timeouts?: HttpServerTimeouts): Promise<OpenListener> {
  const directory = await mkdtemp(join(tmpdir(), 'control-'));
  const path = join(directory, 'socket');
  const server = await startControlServer(path, async () => ({}), timeouts);
  t.after(async () => {
    server.close();
    await rm(directory, { recursive: true });
  });
  return connectorFor({ path });
}
