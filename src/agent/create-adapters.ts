/** Creates all of the agent's connections to external systems. This is the only module that names the adapters. */

import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { dnsPacketResolver } from '../adapters/dns/dns-packet-resolver.ts';
import { type NameServer, parseResolvConf } from '../adapters/dns/resolv-conf.ts';
import { resolveUrlHost } from '../adapters/dns/resolve-url-host.ts';
import type { Resolver } from '../adapters/dns/resolver.ts';
import { withSearchDomains } from '../adapters/dns/search-domains.ts';
import type { AuthApi } from '../adapters/etcd/auth-api.ts';
import { createEtcd3AuthApi } from '../adapters/etcd/etcd3-auth-api.ts';
import type { Etcd3Clients } from '../adapters/etcd/etcd3-clients.ts';
import { createEtcd3Clients, type DialUrlResolver, dialingTls } from '../adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3MemberApi } from '../adapters/etcd/etcd3-member-api.ts';
import { createEtcd3SourceApi } from '../adapters/etcd/etcd3-source-api.ts';
import {
  createSourceClients,
  readSourceCredentials,
  routeClients,
} from '../adapters/etcd/etcd3-source-clients.ts';
import type { MaintenanceApi, MemberApi } from '../adapters/etcd/member-api.ts';
import { createPeerHttp, type PeerHttp } from '../adapters/etcd/peer-http.ts';
import {
  createEtcdPerformanceApi,
  type EtcdPerformanceApi,
} from '../adapters/etcd/read-performance-metrics.ts';
import type { SourceApi } from '../adapters/etcd/source-api.ts';
import { type BootStatusApi, createStartupStatusReader } from '../adapters/etcd/startup-status-reader.ts';
import { createFileVolumeStore } from '../adapters/volume/filesystem-member-volume.ts';
import type { VolumeStore } from '../adapters/volume/member-volume-interface.ts';
import { clientUrlOf, hostOf, peerUrlOf } from '../model/member-names-and-urls.ts';
import { isOwnUrl } from '../model/migration/source-members.ts';
import type { Clock } from '../runtime/clock.ts';
import { createHttpClient, type HttpClient } from '../runtime/http-client.ts';
import { urlHostOf } from '../runtime/ip-address.ts';
import { trackOutboundSockets } from '../runtime/outbound-sockets.ts';
import type { ApplyDecisionDeps } from './act/apply-decision.ts';
import { fetchRestored } from './act/apply-volume-decision.ts';
import { stopEtcd } from './act/stop-etcd.ts';
import type { AgentMetrics } from './agent-metrics.ts';
import type { AgentConfig } from './config.ts';
import { checkRestoreSpace } from './decide/restore/check-restore-disk-space.ts';
import { createHttpKubernetesClient } from './kubernetes/http-kubernetes-client.ts';
import type { KubernetesClient } from './kubernetes/kubernetes-client-interface.ts';
import { trackPodsWithoutAgent } from './kubernetes/track-pods-without-agent.ts';
import { type AddressBook, createAddressBook, type KnownName } from './observe/host-name-resolver.ts';
import { type AgentHttp, createAgentHttp } from './observe/peer-agent-http-client.ts';
import type { MemberCertificates } from './tls/member-certificates.ts';

/** Each connection needs a handshake, which uses more CPU than all the requests of one observation. */
const API_CONNECTIONS_MAX = 2;

export type AgentAdapters = {
  readonly agents: AgentHttp;
  readonly api: KubernetesClient;
  readonly resolver: Resolver;
  readonly addresses: AddressBook;
  readonly members: MemberApi;
  readonly maintenance: MaintenanceApi;
  readonly peers: PeerHttp;
  readonly source: SourceApi;
  readonly boot: BootStatusApi;
  readonly etcdPace: EtcdPerformanceApi;
  readonly volume: VolumeStore;
  readonly fetchRestored: ApplyDecisionDeps['fetchRestored'];
  readonly stopEtcd: ApplyDecisionDeps['stopEtcd'];
  readonly close: () => Promise<void>;
};

/** Creates the adapters of one agent. Their sockets close when `signal` aborts. */
export async function createAgentAdapters(
  config: AgentConfig,
  clock: Clock,
  metrics: AgentMetrics,
  certificates: MemberCertificates,
  signal: AbortSignal,
): Promise<AgentAdapters & { readonly auth: AuthApi }> {
  const sockets = trackOutboundSockets();
  const [ownAddress] = config.podAddresses;
  const resolver = await openResolver(config, clock);
  const own = { host: hostOf(config.names, config.ordinal), address: ownAddress };
  const addresses = createAddressBook(resolver, own, signal);

  const peerHttp = createHttpClient({
    lookup: addresses.lookup,
    identity: () => certificates.materialOf('peer'),
    acceptsSelfSigned: config.tls.hasPeerAutoTls === true,
  });
  const http = createHttpClient({
    lookup: addresses.lookup,
    identity: () => certificates.materialOf('agent'),
  });
  const apiHttp = createHttpClient({ connectionsMax: API_CONNECTIONS_MAX });

  const ownUrl = clientUrlOf(config.names, config.ordinal);
  const oldPods = trackPodsWithoutAgent(
    openApi(config, clock, withCallCounter(apiHttp, metrics)),
    config.names,
    clock,
  );
  const find = createUrlResolver(resolver, own, ownUrl);
  const { clients, source } = await openEtcd(config, find, certificates, oldPods.hasUrl);
  const peers = createPeerHttp(peerHttp);
  const metricsUrl = `http://${urlHostOf(ownAddress)}:${config.metricsPort}`;
  const volume = createFileVolumeStore(config.volume, clock, config.volumeBytes);

  return {
    agents: createAgentHttp(http),
    api: oldPods.api,
    resolver,
    addresses,
    members: withReadLatency(createEtcd3MemberApi(clients), ownUrl, clock, metrics),
    maintenance: createEtcd3MaintenanceApi(clients),
    auth: createEtcd3AuthApi(clients),
    peers,
    source,
    boot: createStartupStatusReader(peerHttp, peers, metricsUrl, peerUrlOf(config.names, config.ordinal)),
    etcdPace: createEtcdPerformanceApi(peerHttp, metricsUrl),
    volume,
    fetchRestored: (source, fetchSignal) =>
      fetchRestored(
        source,
        {
          volume: config.volume,
          identity: certificates.materialOf('agent'),
          checkFreeSpace: async (bytes) => checkRestoreSpace(await volume.measure(), bytes, config),
        },
        fetchSignal,
      ),
    stopEtcd: () => stopEtcd(config.gate),
    close: async () => {
      sockets.end();
      // Let gRPC notice the closed sockets first. A client that is closed while connecting lingers for a second.
      await nextTurn();
      clients.close();
      await Promise.all([http.close(), peerHttp.close(), apiHttp.close()]);
    },
  };
}

async function openResolver(
  { dnsServers, podAddresses, sourceCredentials, names }: AgentConfig,
  clock: Clock,
): Promise<Resolver> {
  const servers: readonly NameServer[] =
    dnsServers ?? parseResolvConf(await readFile('/etc/resolv.conf', 'utf8').catch(() => ''));
  const resolver = dnsPacketResolver({ servers, ownAddress: podAddresses[0], nowMs: () => clock.nowMs() });
  return sourceCredentials === undefined
    ? resolver
    : withSearchDomains(resolver, names.namespace, names.clusterDomain);
}

/**
 * Opens the connections to this cluster's members, and to members that need root's password instead of a certificate:
 * the source of a live migration, or the old Pods during a switch to the etcd chart.
 */
async function openEtcd(
  config: AgentConfig,
  find: DialUrlResolver,
  certificates: MemberCertificates,
  isOldPod: (url: string) => boolean,
): Promise<{ readonly clients: Etcd3Clients; readonly source: SourceApi }> {
  const { names, tls, sourceCredentials, listenAddress } = config;
  const identity = () => certificates.etcdClientMaterial;
  const own = createEtcd3Clients(tls.dialsTls ? dialingTls(find) : find, identity);
  const password = async () => (await import('./chart/read-root-password.ts')).readRootPassword(config);
  const credentials = config.syncsPassword
    ? { password, material: undefined }
    : await readSourceCredentials(sourceCredentials);
  const source = createSourceClients(credentials, find, identity);
  const isSource = (url: string): boolean =>
    sourceCredentials === undefined ? isOldPod(url) : !isOwnUrl(names, url);
  return {
    clients: routeClients(isSource, own, source),
    source: createEtcd3SourceApi(source, { host: listenAddress, port: names.peerPort }),
  };
}

/** Returns a function that resolves a member's URL with quorate's resolver. The local etcd needs no lookup (F58). */
function createUrlResolver(resolver: Resolver, own: KnownName, ownUrl: string): DialUrlResolver {
  return async (clientUrl, signal) =>
    clientUrl === ownUrl
      ? clientUrl.replace(own.host, urlHostOf(own.address))
      : resolveUrlHost(resolver, clientUrl, signal);
}

function openApi(config: AgentConfig, clock: Clock, http: HttpClient): KubernetesClient {
  const { apiTokenFile, apiCaFile } = config;
  return createHttpKubernetesClient({
    http,
    clock,
    apiUrl: config.apiUrl,
    // The kubelet keeps both files in memory, so reading them never blocks.
    readAccess: async () => ({
      ...(apiTokenFile === undefined ? {} : { token: readFileSync(apiTokenFile, 'utf8').trim() }),
      ...(apiCaFile === undefined ? {} : { ca: readFileSync(apiCaFile, 'utf8') }),
    }),
    namespace: config.names.namespace,
    statefulSet: config.names.cluster,
    recordConfigMap: config.recordConfigMap,
  });
}

function withCallCounter(http: HttpClient, metrics: AgentMetrics): HttpClient {
  return {
    ...http,
    send: async (request, signal) => {
      const answer = await http.send(request, signal);
      metrics.apiCalls.inc({ method: request.method ?? 'GET', answered: String(answer.kind === 'answered') });
      return answer;
    },
  };
}

/**
 * Measures read latency. Every observation of a settled member lists the members linearizably through the local etcd,
 * which is the same kind of read that clients make.
 */
function withReadLatency(members: MemberApi, ownUrl: string, clock: Clock, metrics: AgentMetrics): MemberApi {
  return {
    ...members,
    listMembers: async (clientUrl, linearizable, signal) => {
      const startedMs = clock.nowMs();
      const answer = await members.listMembers(clientUrl, linearizable, signal);
      if (linearizable && clientUrl === ownUrl && !signal.aborted) {
        metrics.recordRequest('read', answer.kind === 'answered' ? clock.nowMs() - startedMs : undefined);
      }
      return answer;
    },
  };
}
