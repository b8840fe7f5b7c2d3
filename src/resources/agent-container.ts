import type { Container, EnvVar, Probe } from '../adapters/kube/kubernetes-models.ts';
import { formatEtcdVersion } from '../model/etcd-version.ts';
import { API_ACCESS_PATH, GATE_DIRECTORY, GATE_PATH, VOLUME_PATH } from './container-paths.ts';
import {
  AGENT_RESOURCES,
  auxiliaryResources,
  type ConfiguredResources,
  PIPE_RESOURCES,
} from './container-resources.ts';
import { fromEtcdLimit } from './etcd-container.ts';
import { DATA_VOLUME } from './object-names.ts';
import type { ImageSettings } from './operator-wide-settings.ts';
import { CONTAINER_SECURITY } from './pod-security.ts';
import { gracePeriodSecondsOf, stopsEtcdInPlace } from './pod-termination-settings.ts';
import { tlsEnvironmentOf, tlsMountsOf } from './pod-tls-volumes.ts';
import { API_ACCESS_VOLUME, agentVolumeBytes, GATE_VOLUME } from './pod-volumes.ts';
import { PORTS } from './ports.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { migrationPartsOf } from './source-credentials.ts';

export const AGENT_CONTAINER = 'agent';

/** Creates the pipe if it is missing. The second test covers another container creating the pipe concurrently. */
const MAKE_PIPE: readonly string[] = [
  '/bin/sh',
  '-c',
  `test -p ${GATE_PATH} || mkfifo -m 0644 ${GATE_PATH} || test -p ${GATE_PATH}`,
];

/** The probe is infrequent, because a hung agent does no harm until its etcd restarts. */
const LIVENESS: Probe = {
  httpGet: { path: '/livez', port: PORTS.agent },
  periodSeconds: 10,
  timeoutSeconds: 5,
  failureThreshold: 3,
};

/**
 * Builds the agent as a native sidecar. Kubernetes starts the next container only after the postStart hook has
 * finished, so the etcd container always finds the pipe. Without the pipe, etcd would fail and wait for a restart. The
 * agent has no readiness probe, and no startup probe, which would only delay etcd.
 */
export function agentSidecar(resolved: ResolvedSpec): Container {
  return {
    ...agent(resolved, { postStart: { exec: { command: MAKE_PIPE } } }),
    restartPolicy: 'Always',
  };
}

/**
 * Builds the agent as an ordinary container. Kubernetes stops both containers at the same time, so the agent has its
 * own preStop hook, which keeps it running until the departure that etcd's hook requested is complete. Both hooks
 * receive the same response.
 */
export function agentOrdinaryContainer(resolved: ResolvedSpec): Container {
  return agent(resolved, { preStop: { httpGet: { path: '/leave', port: PORTS.agent } } });
}

/** Builds the init container that creates the pipe, for Kubernetes versions without native sidecars. */
export function pipeInitContainer(settings: ImageSettings, configured: ConfiguredResources): Container {
  return {
    name: 'gate',
    image: settings.agent.image,
    imagePullPolicy: settings.agent.pullPolicy,
    command: MAKE_PIPE,
    resources: auxiliaryResources(PIPE_RESOURCES, configured),
    volumeMounts: [{ name: GATE_VOLUME, mountPath: GATE_DIRECTORY }],
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: CONTAINER_SECURITY,
  };
}

/** Returns the resource settings in the spec that apply to the agent and pipe containers. */
export function configuredAgentResources({
  spec: { agent, resources },
}: Pick<ResolvedSpec, 'spec'>): ConfiguredResources {
  return { own: agent?.resources, etcd: resources };
}

function agent(resolved: ResolvedSpec, lifecycle: Container['lifecycle']): Container {
  const { image, pullPolicy, command } = resolved.settings.agent;
  return {
    name: AGENT_CONTAINER,
    image,
    imagePullPolicy: pullPolicy,
    command,
    env: agentEnvironment(resolved),
    ports: [
      { name: 'agent', containerPort: PORTS.agent, protocol: 'TCP' },
      ...(resolved.tls === undefined
        ? []
        : [{ name: 'agent-tls', containerPort: PORTS.agentTls, protocol: 'TCP' } as const]),
    ],
    resources: auxiliaryResources(AGENT_RESOURCES, configuredAgentResources(resolved)),
    volumeMounts: [
      { name: DATA_VOLUME, mountPath: VOLUME_PATH },
      { name: GATE_VOLUME, mountPath: GATE_DIRECTORY },
      { name: API_ACCESS_VOLUME, mountPath: API_ACCESS_PATH, readOnly: true },
      ...tlsMountsOf(resolved, 'agent'),
      ...migrationPartsOf(resolved).mounts,
    ],
    lifecycle,
    livenessProbe: LIVENESS,
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: CONTAINER_SECURITY,
  };
}

/** Returns the environment that configures the agent. It is the same for every Pod and every cluster size. */
export function agentEnvironment(resolved: ResolvedSpec): readonly EnvVar[] {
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
    fromEtcdLimit('QUORATE_ETCD_MEMORY_BYTES', 'memory', '1'),
    fromEtcdLimit('QUORATE_ETCD_MILLICPU', 'cpu', '1m'),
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

function value(name: string, text: string | number): EnvVar {
  return { name, value: String(text) };
}

function fromPod(name: string, fieldPath: string): EnvVar {
  return { name, valueFrom: { fieldRef: { fieldPath } } };
}
