/** Builds the operator from its configuration, and runs it until shutdown. */

import { readFile } from 'node:fs/promises';
import type { Server } from 'node:http';
import { hostname } from 'node:os';
import { Registry } from 'prom-client';
import {
  type LeadershipOutcome,
  leadWhenElected,
} from '../adapters/controller-runtime/election/lease-election.ts';
import {
  type Endpoints,
  plainTextResponse,
  serveEndpoints,
} from '../adapters/controller-runtime/endpoints/endpoint-server.ts';
import type { WorkQueue } from '../adapters/controller-runtime/queue/work-queue.ts';
import { dnsPacketResolver } from '../adapters/dns/dns-packet-resolver.ts';
import { parseResolvConf } from '../adapters/dns/resolv-conf.ts';
import { openAuthClient } from '../adapters/etcd/lazy-auth-client.ts';
import type { ApiTransport } from '../adapters/kube/api-transport.ts';
import { createHttpObjectClient } from '../adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../adapters/kube/http-transport.ts';
import { findCredentials } from '../adapters/kube/kube-config-credentials.ts';
import { NATIVE_SIDECARS_SINCE, waitForServerMinor } from '../adapters/kube/server-version.ts';
import { lazyIssuer } from '../adapters/pki/lazy-issuer.ts';
import { IMAGE_NODE, IMAGE_PROGRAM } from '../resources/container-paths.ts';
import type { ResourceSettings } from '../resources/operator-wide-settings.ts';
import { PORTS } from '../resources/ports.ts';
import { pause } from '../runtime/abort-signals.ts';
import { EXIT } from '../runtime/cli/exit-code.ts';
import { systemClock } from '../runtime/clock.ts';
import { errorText } from '../runtime/error-text.ts';
import { createHttpClient } from '../runtime/http-client.ts';
import type { ListenAddress } from '../runtime/listen-address.ts';
import { createLogger, type Logger } from '../runtime/logger.ts';
import { LOW_MEMORY_ENVIRONMENT, LOW_MEMORY_NODE_FLAGS } from '../runtime/low-memory-settings.ts';
import { type ClusterDomain, findClusterDomain } from './cluster-domain.ts';
import { OPERATOR_FIELD_MANAGER } from './objects/ownership.ts';
import { configOf, type OperatorArguments, type OperatorConfig } from './operator-config.ts';
import { createOperatorMetrics, type OperatorMetrics, withCallMetrics } from './operator-metrics.ts';
import { type OperateDeps, runControllers } from './run-controllers.ts';
import { openWebhook } from './webhook/open-webhook.ts';

/**
 * Runs until `signal` fires. Returns `stuck` if the controllers did not stop after the Lease was lost.
 * @throws {OperatorError} if the operator cannot start
 */
export async function runOperator(config: OperatorConfig, signal: AbortSignal): Promise<LeadershipOutcome> {
  const logger = createLogger(config.logLevel, {});
  const state: State = { queue: undefined };
  const metrics = createOperatorMetrics(() => state.queue?.depth() ?? 0);
  const transport = withCallMetrics(await openTransport(config), metrics);
  const api = createHttpObjectClient({ transport, fieldManager: OPERATOR_FIELD_MANAGER });

  const servers: Pick<Server, 'close' | 'closeAllConnections'>[] = [];
  const shutdown = new AbortController();
  let webhookDone: Promise<void> | undefined;

  try {
    // If one server fails to start, the others are closed. Otherwise the operator would appear healthy.
    for (const { address, endpoints } of listenersOf(config, metrics, state)) {
      servers.push(await serveEndpoints(endpoints, address));
    }
    // Every replica serves the webhook, not only the leader.
    if (config.webhook !== undefined) {
      const webhook = await openWebhook(config.webhook, {
        api,
        logger,
        namespaces: config.namespaces,
        onOutcome: (outcome) => metrics.reviews.inc({ outcome }),
      });
      servers.push(webhook.server);
      webhookDone = webhook.run(AbortSignal.any([signal, shutdown.signal]));
    }

    const minor = await fetchServerMinor(config, { transport, logger }, signal);
    const domain = await detectClusterDomain(config, logger, signal);
    const settings = settingsOf(config, minor, domain.name);
    const parts = { api, metrics, logger, settings, advice: domain.advice, state };
    return await runAsLeader(config, parts, signal);
  } catch (error) {
    if (signal.aborted) {
      return 'stopped';
    }
    throw error;
  } finally {
    shutdown.abort();
    await webhookDone;
    for (const server of servers) {
      server.close();
      server.closeAllConnections();
    }
    await transport.close();
  }
}

/** The queue exists only while this process is the leader. */
type State = { queue: WorkQueue | undefined };

/** The dependencies of the controllers that outlast a term as leader. */
type Parts = Pick<OperateDeps, 'api' | 'metrics' | 'logger' | 'settings' | 'advice'> & {
  readonly state: State;
};

async function openTransport({ kubeconfig }: OperatorConfig): Promise<ApiTransport> {
  const place =
    kubeconfig === undefined ? { kind: 'usual' as const } : { kind: 'file' as const, path: kubeconfig };
  const found = await findCredentials(place, () => systemClock.nowMs());
  if (found.kind === 'unusable') {
    throw new OperatorError('KUBECONFIG_UNUSABLE', found.why);
  }
  return createHttpTransport(found.credentials);
}

async function runAsLeader(
  config: OperatorConfig,
  parts: Parts,
  signal: AbortSignal,
): Promise<LeadershipOutcome> {
  const { api, metrics, logger, state } = parts;
  // The kubelet restarts a container only after it has exited, so the new process need not wait for its own Lease.
  const instance = `${hostname()}_${config.podUid ?? crypto.randomUUID()}`;
  const http = createHttpClient();

  const work = async (workSignal: AbortSignal): Promise<void> => {
    metrics.leading.set(1);
    logger.info({ instance }, 'starting the controllers');
    try {
      await runControllers(
        {
          ...parts,
          http,
          agentPort: PORTS.agent,
          agentTlsPort: PORTS.agentTls,
          issuer: lazyIssuer,
          openAuthClient,
          secretsAccess: config.secretsAccess,
          namespaces: config.namespaces,
          workers: config.workers,
          concurrentUpgrades: config.concurrentUpgrades,
          instance,
          clock: systemClock,
          random: Math.random,
          onReady: (queue) => {
            state.queue = queue;
          },
        },
        workSignal,
      );
    } finally {
      metrics.leading.set(0);
      metrics.forgetClusters();
      state.queue = undefined;
    }
  };

  try {
    if (config.leaderElection === undefined) {
      await work(signal);
      return 'stopped';
    }

    const { namespace, name } = config.leaderElection;
    return await leadWhenElected(
      {
        leases: api,
        namespace,
        name,
        identity: instance,
        clock: systemClock,
        random: Math.random,
        pause,
        onNotification: (notification) => logger.info(notification, `leader election: ${notification.kind}`),
      },
      (term) => work(term.signal),
      signal,
    );
  } finally {
    await http.close();
  }
}

/**
 * Returns the API server's minor version. In a Pod, this retries, because exiting would cause a growing restart
 * backoff. Outside a cluster, it fails on the first error.
 */
async function fetchServerMinor(
  { podNamespace }: OperatorConfig,
  { transport, logger }: { readonly transport: ApiTransport; readonly logger: Logger },
  signal: AbortSignal,
): Promise<number> {
  const onFailure = (why: string): void => {
    const message = `failed to get the API server version (${why}); check --kubeconfig and the network`;
    if (podNamespace === undefined) {
      throw new OperatorError('API_SERVER_UNREACHABLE', message);
    }
    logger.warn({ code: 'API_SERVER_UNREACHABLE' }, `${message}; retrying`);
  };
  return waitForServerMinor(transport, { random: Math.random, pause, onFailure }, signal);
}

async function detectClusterDomain(
  { clusterDomain }: OperatorConfig,
  logger: Logger,
  signal: AbortSignal,
): Promise<ClusterDomain> {
  const resolvConf = await readFile('/etc/resolv.conf', 'utf8').catch(() => '');
  const resolver = dnsPacketResolver({
    servers: parseResolvConf(resolvConf),
    nowMs: () => systemClock.nowMs(),
  });
  const onFailure = (why: string): void => logger.warn(why);
  const found = await findClusterDomain(clusterDomain, { resolver, resolvConf, onFailure, pause }, signal);
  if (typeof found === 'string') {
    throw new OperatorError('CLUSTER_DOMAIN_UNKNOWN', found);
  }
  if (found.advice !== undefined) {
    logger.error(found.advice);
  }
  return found;
}

function settingsOf(config: OperatorConfig, minor: number, clusterDomain: string): ResourceSettings {
  const { sidecarMode, podNamespace: namespace } = config;
  const native = minor >= NATIVE_SIDECARS_SINCE ? 'native' : 'ordinary';
  return {
    agent: {
      image: config.agentImage,
      pullPolicy: config.agentImagePullPolicy,
      command: [IMAGE_NODE, ...LOW_MEMORY_NODE_FLAGS, IMAGE_PROGRAM, 'agent'],
      environment: LOW_MEMORY_ENVIRONMENT,
    },
    clusterDomain,
    sidecarMode: sidecarMode === 'auto' ? native : sidecarMode,
    kubernetesMinor: minor,
    proxy: proxyIn(process.env),
    // Outside a cluster, the operator has no Pods that a NetworkPolicy could select.
    operator: namespace === undefined ? undefined : { namespace, labels: OPERATOR_LABELS },
  };
}

/** Returns the operator's proxy variables, which Jobs inherit to reach a backup store. */
function proxyIn(environment: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(environment).flatMap(([name, value]) =>
      /^(https?|no)_proxy$/i.test(name) && value !== undefined ? [[name, value]] : [],
    ),
  );
}

/** The labels of the operator's Pods, as used in `manifests/charts` and in NetworkPolicies. */
const OPERATOR_LABELS = {
  'app.kubernetes.io/name': 'quorate',
  'app.kubernetes.io/component': 'operator',
} as const;

type Listener = { readonly address: ListenAddress; readonly endpoints: Endpoints };

function listenersOf(config: OperatorConfig, metrics: OperatorMetrics, state: State): readonly Listener[] {
  const health: Endpoints = {
    '/healthz': async () => plainTextResponse(200, 'ok\n'),
    // A replica that is waiting for the Lease is also ready, because it can take over.
    '/readyz': async () =>
      plainTextResponse(200, state.queue === undefined ? 'waiting for the Lease\n' : 'working\n'),
  };
  const metricsEndpoints: Endpoints = {
    '/metrics': async () => ({
      status: 200,
      body: await metrics.scrape(),
      contentType: Registry.PROMETHEUS_CONTENT_TYPE,
    }),
  };
  const candidates = [
    { address: config.healthAddress, endpoints: health },
    { address: config.metricsAddress, endpoints: metricsEndpoints },
  ];
  return candidates.flatMap(({ address, endpoints }) =>
    address === undefined ? [] : [{ address, endpoints }],
  );
}

/** Runs `quorate operator` and returns the exit code. */
export async function runOperatorCommand(options: OperatorArguments): Promise<number> {
  const stop = new AbortController();
  for (const name of ['SIGTERM', 'SIGINT'] as const) {
    process.once(name, () => stop.abort());
  }
  try {
    if ((await runOperator(configOf(options), stop.signal)) === 'stopped') {
      return EXIT.ok;
    }
    process.stderr.write(
      'quorate operator: a reconciliation did not stop after the leader election Lease was lost, so the process exits to stop it. Check the load of the API server and of this node.\n',
    );
    return EXIT.failure;
  } catch (error) {
    process.stderr.write(`quorate operator: ${errorText(error)}\n`);
    return EXIT.failure;
  } finally {
    stop.abort();
  }
}

/** An error that prevents the operator from starting. */
class OperatorError extends Error {
  override readonly name = 'OperatorError';
  /** A stable code that users can search for. */
  readonly code: 'KUBECONFIG_UNUSABLE' | 'API_SERVER_UNREACHABLE' | 'CLUSTER_DOMAIN_UNKNOWN';

  /** `detail` is a clause that says what failed and what to do. */
  constructor(code: OperatorError['code'], detail: string) {
    super(`${code}: ${detail}`);
    this.code = code;
  }
}
