import type { AgentConfig } from '../../src/agent/config.ts';
import { DEFAULT_ETCD_OPTIONS } from '../../src/model/etcd-options.ts';
import { NAMES } from './member-view-fixture.ts';

/** Returns the configuration of the agent of ordinal 1. */
export function anAgentConfig(fields: Partial<AgentConfig> = {}): AgentConfig {
  return {
    names: NAMES,
    ordinal: 1,
    podUid: 'pod-1',
    clusterUid: undefined,
    formCommand: undefined,
    podAddresses: ['127.80.0.11'],
    listenAddress: '127.80.0.11',
    metricsPort: 2381,
    agentPort: 2382,
    agentMetricsPort: 2386,
    tls: {
      folders: {},
      takesPlainClients: false,
      dialsTls: false,
      trust: {},
      peerName: undefined,
      channel: 'plain',
      port: 2383,
    },
    volume: '/var/lib/etcd',
    volumeBytes: undefined,
    gate: '/run/quorate/etcd.yaml',
    etcdVersion: { major: 3, minor: 6, patch: 16 },
    etcdOptions: DEFAULT_ETCD_OPTIONS,
    dnsServers: undefined,
    apiUrl: 'http://127.80.0.2:16443',
    apiTokenFile: undefined,
    apiCaFile: undefined,
    recordConfigMap: 'demo-formation',
    canStopEtcd: false,
    graceSeconds: 30,
    runtimeLagMs: 0,
    logLevel: 'info',
    ...fields,
  };
}
