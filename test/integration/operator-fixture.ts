/** Runs operators against a real API server, with fake controllers, kubelets and agents. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, before, type TestContext } from 'node:test';
import { openAuthClient } from '../../src/adapters/etcd/lazy-auth-client.ts';
import type { ApiTransport } from '../../src/adapters/kube/api-transport.ts';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../src/adapters/kube/http-transport.ts';
import { lazyIssuer } from '../../src/adapters/pki/lazy-issuer.ts';
import type { SecretsAccess } from '../../src/operator/cluster/reconcile/reconcile-certificates.ts';
import { createOperatorMetrics } from '../../src/operator/operator-metrics.ts';
import { runControllers } from '../../src/operator/run-controllers.ts';
import { PORTS } from '../../src/resources/ports.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { createHttpClient } from '../../src/runtime/http-client.ts';
import { someSettings } from '../resources/resolved-spec-fixture.ts';
import { type CapturedLog, captureLog } from '../support/captured-log.ts';
import {
  type FakeKubernetes,
  type FakeKubernetesOptions,
  startFakeKubernetes,
} from '../support/fake-kubernetes.ts';
import {
  kubernetesMinor,
  type RealApiServer,
  type RealApiServerOptions,
  startRealApiServer,
} from '../support/real-api-server.ts';
import { createRealApiClient, type RealApiClient } from '../support/real-api-server-client.ts';
import { installKinds, START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';
import { seededRandom } from '../support/test-seed.ts';
import { type ObjectApi, type WatchedApi, watchApi } from '../support/watched-object-api.ts';

export type OperatorTestbed = {
  readonly server: () => RealApiServer;
  readonly client: () => RealApiClient;
  /** Returns quorate's own client for the same server, with administrator access. */
  readonly api: () => ObjectApi;
  readonly played: () => FakeKubernetes;
  /** The errors in the fake controllers. */
  readonly controllerErrors: readonly string[];
  /** Creates a namespace. */
  readonly namespace: () => Promise<string>;
};

/** Starts an API server with the CRDs, and the fake controllers, before the tests of a file. */
export function setUpOperatorTestbed(
  options: Partial<FakeKubernetesOptions> = {},
  serverOptions: RealApiServerOptions = {},
): OperatorTestbed {
  const undo = new AsyncDisposableStack();
  const controllerErrors: string[] = [];
  let started: Started | undefined;
  const testbed = (): Started => {
    assert.ok(started !== undefined);
    return started;
  };
  before(
    async () => {
      const server = undo.use(
        await startRealApiServer(AbortSignal.timeout(START_TIMEOUT_MS), process.env, serverOptions),
      );
      const client = undo.use(createRealApiClient(server));
      await installKinds(client);
      const onError = (cluster: string, error: unknown): void => {
        controllerErrors.push(`${cluster}: ${error instanceof Error ? error.message : String(error)}`);
      };
      const played = undo.use(await startFakeKubernetes({ server, onError, ...options }));
      const transport = transportTo(server, {});
      undo.defer(() => transport.close());
      const api = createHttpObjectClient({ transport, fieldManager: 'test-admin' });
      started = { server, client, api, played };
    },
    { timeout: START_TIMEOUT_MS },
  );
  after(() => undo.disposeAsync());
  return {
    server: () => testbed().server,
    client: () => testbed().client,
    api: () => testbed().api,
    played: () => testbed().played,
    controllerErrors,
    namespace: async () => {
      const name = `test-${randomBytes(6).toString('hex')}`;
      const { status } = await testbed().client.send('POST', '/api/v1/namespaces', { metadata: { name } });
      assert.equal(status, 201);
      return name;
    },
  };
}

type Started = {
  readonly server: RealApiServer;
  readonly client: RealApiClient;
  readonly api: ObjectApi;
  readonly played: FakeKubernetes;
};

export type StartedOperator = {
  readonly watched: WatchedApi;
  readonly log: CapturedLog;
  /** Resolves once the operator has synced its caches and is reconciling. */
  readonly ready: Promise<void>;
  /** Stops the operator gracefully and waits until it has stopped. */
  readonly stop: () => Promise<void>;
  /** Stops the operator as SIGKILL would: none of its later calls reach the API server. */
  readonly kill: () => Promise<void>;
};

export type OperatorOptions = {
  readonly namespaces?: readonly string[];
  /** The user that the operator impersonates. Defaults to an administrator. */
  readonly user?: string;
  readonly secretsAccess?: SecretsAccess;
  readonly agentImage?: string;
  readonly concurrentUpgrades?: number;
  /** Called before the operator makes its first API call. */
  readonly onStart?: (watched: WatchedApi) => void;
};

/** Starts an operator that runs until it is stopped or the test ends. */
export function startOperator(
  t: TestContext,
  testbed: OperatorTestbed,
  options: OperatorOptions = {},
): StartedOperator {
  const server = testbed.server();
  const { namespaces, user } = options;
  const transport = transportTo(server, user === undefined ? {} : { 'impersonate-user': user });
  const watched = watchApi(createHttpObjectClient({ transport, fieldManager: 'quorate' }));
  options.onStart?.(watched);
  const http = createHttpClient();
  const stopping = new AbortController();
  const log = captureLog();
  const ready = Promise.withResolvers<void>();
  const settings = someSettings({
    kubernetesMinor: kubernetesMinor(),
    ...(kubernetesMinor() < 32 && { sidecarMode: 'ordinary' }),
  });
  const ended = runControllers(
    {
      api: watched.api,
      http,
      agentPort: PORTS.agent,
      agentTlsPort: PORTS.agentTls,
      issuer: lazyIssuer,
      openAuthClient,
      settings: {
        ...settings,
        agent: { ...settings.agent, image: options.agentImage ?? settings.agent.image },
      },
      secretsAccess: options.secretsAccess,
      namespaces,
      workers: 8,
      concurrentUpgrades: options.concurrentUpgrades ?? 5,
      instance: `operator-${randomBytes(3).toString('hex')}`,
      metrics: createOperatorMetrics(() => 0),
      clock: systemClock,
      random: seededRandom,
      logger: log.logger,
      onReady: () => ready.resolve(),
    },
    stopping.signal,
  );
  const stop = async (): Promise<void> => {
    stopping.abort();
    await ended;
    await http.close();
    await transport.close();
  };
  const kill = (): Promise<void> => {
    watched.cut();
    return stop();
  };
  t.after(stop);
  return { watched, log, ready: ready.promise, stop, kill };
}

function transportTo(server: RealApiServer, headers: Readonly<Record<string, string>>): ApiTransport {
  const all = { authorization: `Bearer ${server.token}`, ...headers };
  return createHttpTransport({
    server: server.url,
    namespace: undefined,
    read: async () => ({ headers: all, tls: { ca: server.ca } }),
  });
}
