/** Builds one operator from its configuration, and runs it until it is told to stop. */
import { readFile } from 'node:fs/promises';
import type { Server } from 'node:http';
import { hostname } from 'node:os';
import {
  type LeadingEnd,
  leadWhenElected,
} from '../adapters/controller-runtime/election/lead-when-elected.ts';
import { type Pages, plain, servePages } from '../adapters/controller-runtime/pages/page-server.ts';
import type { WorkQueue } from '../adapters/controller-runtime/queue/work-queue.ts';
import { dnsPacketResolver } from '../adapters/dns/dns-packet-resolver.ts';
import { parseResolvConf } from '../adapters/dns/resolv-conf.ts';
import { openAuthDoor } from '../adapters/etcd/lazy-auth-door.ts';
import type { ApiTransport } from '../adapters/kube/api-transport.ts';
import { createHttpObjectApi } from '../adapters/kube/http-object-api.ts';
import { createHttpTransport } from '../adapters/kube/http-transport.ts';
import { findCredentials } from '../adapters/kube/kube-config-credentials.ts';
import { pluralInPath } from '../adapters/kube/resource-type.ts';
import { NATIVE_SIDECARS_SINCE, untilServerMinor } from '../adapters/kube/server-version.ts';
import { lazyIssuer } from '../adapters/pki/lazy-issuer.ts';
import { IMAGE_NODE, IMAGE_PROGRAM } from '../resources/paths.ts';
import { PORTS } from '../resources/ports.ts';
import type { ResourceSettings } from '../resources/resource-settings.ts';
import { pause } from '../runtime/abort.ts';
import { systemClock } from '../runtime/clock.ts';
import { FRUGAL_ENVIRONMENT, frugalNodeFlagsFor } from '../runtime/frugal-process.ts';
import { createHttpClient } from '../runtime/http-client.ts';
import type { ListenAddress } from '../runtime/listen-address.ts';
import { createLogger, type Logger } from '../runtime/logger.ts';
import { type ClusterDomain, findClusterDomain } from './cluster-domain.ts';
import { operate } from './operate.ts';
import type { OperatorConfig } from './operator-config.ts';
import { OperatorError } from './operator-error.ts';
import { createOperatorMetrics, type OperatorMetrics } from './operator-metrics.ts';
import { type OpenWebhookDeps, openWebhook, type Webhook } from './webhook/open-webhook.ts';

const FIELD_MANAGER = 'quorate';

/**
 * Runs until `signal` fires. Returns `stuck` if work did not end after the Lease was lost. @throws {OperatorError}
 * when it cannot start
 */
export async function runOperator(config: OperatorConfig, signal: AbortSignal): Promise<LeadingEnd> {
  const logger = createLogger(config.logLevel, {});
  const state: State = { queue: undefined };
  const metrics = createOperatorMetrics(() => state.queue?.depth() ?? 0);
  const transport = counted(await openTransport(config), metrics);
  const api = createHttpObjectApi({ transport, fieldManager: FIELD_MANAGER });
  const servers: Pick<Server, 'close' | 'closeAllConnections'>[] = [];
  const ending = new AbortController();
  let reviewing: Promise<void> | undefined;
  try {
    // If one server cannot be opened, those that are open already are closed, or the operator would look healthy.
    for (const { address, pages } of pagesOf(config, metrics, state)) {
      servers.push(await servePages(pages, address));
    }
    const webhook = await webhookOf(config, { api, metrics, logger });
    if (webhook !== undefined) {
      servers.push(webhook.server);
      reviewing = webhook.run(AbortSignal.any([signal, ending.signal]));
    }
    const minor = await serverMinorOf(config, { transport, logger }, signal);
    const domain = await clusterDomainOf(config, logger, signal);
    const settings = settingsOf(config, minor, domain.name);
    return await elect(config, { api, metrics, logger, settings, advice: domain.advice, state }, signal);
  } catch (error) {
    if (signal.aborted) {
      return 'stopped';
    }
    throw error;
  } finally {
    ending.abort();
    await reviewing;
    for (const server of servers) {
      server.close();
      server.closeAllConnections();
    }
    await transport.close();
  }
}

/** The queue exists while this process leads. */
type State = { queue: WorkQueue | undefined };

type Parts = {
  readonly api: OpenWebhookDeps['api'];
  readonly metrics: OperatorMetrics;
  readonly logger: Logger;
  readonly settings: ResourceSettings;
  /** What its administrator is to correct, in a sentence. */
  readonly advice: string | undefined;
  readonly state: State;
};

/** Every replica answers reviews, whether it leads or not. */
async function webhookOf(
  { webhook, namespaces }: OperatorConfig,
  { api, metrics, logger }: Pick<Parts, 'api' | 'metrics' | 'logger'>,
): Promise<Webhook | undefined> {
  const onOutcome: OpenWebhookDeps['onOutcome'] = (outcome) => metrics.reviews.inc({ outcome });
  const deps = { api, namespaces, logger, onOutcome };
  return webhook === undefined ? undefined : openWebhook(webhook, deps);
}

async function openTransport({ kubeconfig }: OperatorConfig): Promise<ApiTransport> {
  const place =
    kubeconfig === undefined ? { kind: 'usual' as const } : { kind: 'file' as const, path: kubeconfig };
  const found = await findCredentials(place, () => systemClock.nowMs());
  if (found.kind === 'unusable') {
    throw new OperatorError('KUBECONFIG_UNUSABLE', found.why);
  }
  return createHttpTransport(found.credentials);
}

async function elect(config: OperatorConfig, parts: Parts, signal: AbortSignal): Promise<LeadingEnd> {
  const { api, metrics, logger, settings, advice, state } = parts;
  const instance = `${hostname()}_${crypto.randomUUID()}`;
  const http = createHttpClient();
  const work = async (working: AbortSignal): Promise<void> => {
    metrics.leading.set(1);
    logger.info({ instance }, 'working');
    try {
      await operate(
        {
          api,
          http,
          agentPort: PORTS.agent,
          agentTlsPort: PORTS.agentTls,
          issuer: lazyIssuer,
          openAuthDoor,
          settings,
          advice,
          secretsAccess: config.secretsAccess,
          namespaces: config.namespaces,
          workers: config.workers,
          instance,
          metrics,
          clock: systemClock,
          random: Math.random,
          logger,
          onReady: (queue) => {
            state.queue = queue;
          },
        },
        working,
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
        onNews: (news) => logger.info(news, `lease: ${news.kind}`),
      },
      (term) => work(term.signal),
      signal,
    );
  } finally {
    await http.close();
  }
}

/**
 * In a Pod it asks again, since a kubelet restarts a container that exits later and later. Outside of a cluster the
 * error is shown at once.
 */
async function serverMinorOf(
  { podNamespace }: OperatorConfig,
  { transport, logger }: { readonly transport: ApiTransport; readonly logger: Logger },
  signal: AbortSignal,
): Promise<number> {
  const onFailure = (why: string): void => {
    const seen = `the API server does not report its version (${why}); check --kubeconfig and the network`;
    if (podNamespace === undefined) {
      throw new OperatorError('API_SERVER_UNREACHABLE', seen);
    }
    logger.warn({ code: 'API_SERVER_UNREACHABLE' }, `${seen}; asking again`);
  };
  return untilServerMinor(transport, { random: Math.random, pause, onFailure }, signal);
}

async function clusterDomainOf(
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
  if (found.advice !== undefined) {
    logger.error(found.advice);
  }
  return found;
}

function settingsOf(config: OperatorConfig, minor: number, clusterDomain: string): ResourceSettings {
  const { sidecarMode } = config;
  const native = minor >= NATIVE_SIDECARS_SINCE ? 'native' : 'ordinary';
  return {
    agent: {
      image: config.agentImage,
      pullPolicy: config.agentImagePullPolicy,
      command: [IMAGE_NODE, ...frugalNodeFlagsFor(IMAGE_PROGRAM), IMAGE_PROGRAM, 'agent'],
      environment: FRUGAL_ENVIRONMENT,
    },
    clusterDomain,
    sidecarMode: sidecarMode === 'auto' ? native : sidecarMode,
    kubernetesMinor: minor,
    proxy: proxyIn(process.env),
    operator: operatorPodsIn(config.podNamespace),
  };
}

/** Jobs reach a store by the proxy that the operator was given. */
function proxyIn(environment: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(environment).flatMap(([name, value]) =>
      /^(https?|no)_proxy$/i.test(name) && value !== undefined ? [[name, value]] : [],
    ),
  );
}

/** Labels of the operator's Pods, as in `manifests/charts` and in NetworkPolicies. */
const OPERATOR_LABELS = {
  'app.kubernetes.io/name': 'quorate',
  'app.kubernetes.io/component': 'operator',
} as const;

/** Outside of a cluster the operator has no Pods that a NetworkPolicy could name. */
function operatorPodsIn(namespace: string | undefined): ResourceSettings['operator'] {
  return namespace === undefined ? undefined : { namespace, labels: OPERATOR_LABELS };
}

type Site = { readonly address: ListenAddress; readonly pages: Pages };

function pagesOf(config: OperatorConfig, metrics: OperatorMetrics, state: State): readonly Site[] {
  const { registry } = metrics;
  const health: Pages = {
    '/healthz': async () => plain(200, 'ok\n'),
    // A replica that waits for the Lease is ready, too: it can take over.
    '/readyz': async () => plain(200, state.queue === undefined ? 'waiting for the Lease\n' : 'working\n'),
  };
  const measured: Pages = {
    '/metrics': async () => ({
      status: 200,
      body: await registry.metrics(),
      contentType: registry.contentType,
    }),
  };
  const wanted = [
    { address: config.healthAddress, pages: health },
    { address: config.metricsAddress, pages: measured },
  ];
  return wanted.flatMap(({ address, pages }) => (address === undefined ? [] : [{ address, pages }]));
}

function counted(transport: ApiTransport, metrics: OperatorMetrics): ApiTransport {
  return {
    ...transport,
    exchange: async (request, signal) => {
      const answer = await transport.exchange(request, signal);
      const outcome = answer.kind === 'answered' ? String(answer.status) : 'unknown';
      metrics.apiCalls.inc({ resource: resourceOf(request), verb: request.method, outcome });
      return answer;
    },
    stream: async (request, signal) => {
      const answer = await transport.stream(request, signal);
      metrics.apiCalls.inc({ resource: resourceOf(request), verb: 'WATCH', outcome: answer.kind });
      return answer;
    },
  };
}

function resourceOf({ path }: { readonly path: string }): string {
  return pluralInPath(path) ?? '';
}
