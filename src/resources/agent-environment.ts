import type { EnvironmentVariable } from '../api/types/kubernetes.ts';
import { formatEtcdVersion } from '../model/etcd-version.ts';
import { API_ACCESS_PATH, GATE_PATH, VOLUME_PATH } from './container-paths.ts';
import { gracePeriodSecondsOf, stopsEtcdInPlace } from './pod-termination-settings.ts';
import { tlsEnvironmentOf } from './pod-tls-volumes.ts';
import { PORTS } from './ports.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { migrationPartsOf } from './source-credentials.ts';
import { agentVolumeBytes } from './volume-size-for-agent.ts';

/** Returns the environment that configures the agent. It is the same for every Pod and every cluster size. */
export function agentEnvironment(resolved: ResolvedSpec): readonly EnvironmentVariable[] {
  const { names, ownerUid, settings, spec, version } = resolved;
  const volumeBytes = agentVolumeBytes(spec, resolved.volumeBytes);
  return [
    value('QUORATE_CLUSTER', names.cluster),
    // Distinguishes this cluster from an earlier cluster with the same name while the API server is unavailable.
    ...(ownerUid === undefined ? [] : [value('QUORATE_CLUSTER_UID', ownerUid)]),
    fromPod('QUORATE_NAMESPACE', 'metadata.namespace'),
    value('QUORATE_SERVICE', names.peerService),
    value('QUORATE_CLUSTER_DOMAIN', settings.clusterDomain),
    fromPod('QUORATE_POD_NAME', 'metadata.name'),
    fromPod('QUORATE_POD_UID', 'metadata.uid'),
    fromPod('QUORATE_POD_IP', 'status.podIPs'),
    // Listen on all addresses, so that port forwarding also works.
    value('QUORATE_LISTEN_ADDRESS', '0.0.0.0'),
    value('QUORATE_HOST_TEMPLATE', '{fqdn}'),
    value('QUORATE_CLIENT_PORT', PORTS.client),
    value('QUORATE_PEER_PORT', PORTS.peer),
    value('QUORATE_METRICS_PORT', PORTS.metrics),
    value('QUORATE_AGENT_PORT', PORTS.agent),
    ...tlsEnvironmentOf(resolved),
    ...migrationPartsOf(resolved).environment,
    value('QUORATE_VOLUME', VOLUME_PATH),
    ...(volumeBytes === undefined ? [] : [value('QUORATE_VOLUME_BYTES', volumeBytes)]),
    value('QUORATE_GATE', GATE_PATH),
    ...(stopsEtcdInPlace(resolved) ? [value('QUORATE_STOP_ETCD', 'true')] : []),
    value('QUORATE_ETCD_VERSION', formatEtcdVersion(version)),
    // The options are not read from the ConfigMap, because a restarted agent must not see new options before the
    // rollout reaches its member.
    value('QUORATE_ETCD_OPTIONS', resolved.options),
    value('QUORATE_GRACE_SECONDS', gracePeriodSecondsOf(spec)),
    value('QUORATE_API_TOKEN_FILE', `${API_ACCESS_PATH}/token`),
    value('QUORATE_API_CA_FILE', `${API_ACCESS_PATH}/ca.crt`),
    ...Object.entries(settings.agent.environment).map(([name, text]) => value(name, text)),
  ];
}

function value(name: string, text: string | number): EnvironmentVariable {
  return { name, value: String(text) };
}

function fromPod(name: string, fieldPath: string): EnvironmentVariable {
  return { name, valueFrom: { fieldRef: { fieldPath } } };
}
