/**
 * Parses the agent's environment variables into a frozen configuration, or reports all problems at once. In a Pod, the
 * operator sets the variables; in the playground, the local cluster does.
 */

import * as v from 'valibot';
import type { ClusterNames } from '../model/member-names-and-urls.ts';
import { LOG_LEVELS, type LogLevel } from '../runtime/log-level.ts';
import { type AgentEnvironment, type Derived, deriveSettings } from './derived-settings.ts';
import { type PodAddresses, podAddresses } from './pod-addresses.ts';
import {
  findMissingTlsDirectories,
  TLS_ENVIRONMENT,
  type TlsSettings,
  tlsSettingsOf,
} from './tls/tls-settings.ts';

export type AgentConfig = Derived & {
  readonly names: ClusterNames;
  readonly podUid: string;
  /** The metadata.uid of the cluster that this Pod was created for, if it was provided. */
  readonly clusterUid: string | undefined;
  /** See `Self`. */
  readonly formCommand: string | undefined;
  /** The addresses of this Pod. Its DNS name must resolve to one of them. The first is used for everything else. */
  readonly podAddresses: PodAddresses;
  /** The address that the agent and etcd listen on. Defaults to the Pod's first address. */
  readonly listenAddress: string;
  readonly metricsPort: number;
  readonly agentPort: number;
  /** The port for the agent's own metrics. `metricsPort` is for etcd's metrics. */
  readonly agentMetricsPort: number;
  readonly tls: TlsSettings;
  /** The directory with the credentials for a migration's source. Undefined if no migration is in progress. */
  readonly sourceCredentials?: string | undefined;
  readonly volume: string;
  /** The requested size of the volume. If undefined, the size of its file system is used. */
  readonly volumeBytes: number | undefined;
  /** The memory limit of the etcd container. If undefined, etcd's memory settings are not lowered. */
  readonly memoryBytes?: number | undefined;
  /** The CPU limit of the etcd container, in thousandths of a core. */
  readonly milliCpu?: number | undefined;
  readonly gate: string;
  readonly apiTokenFile: string | undefined;
  readonly apiCaFile: string | undefined;
  readonly recordConfigMap: string;
  readonly graceSeconds: number;
  /** See `Self`. */
  readonly canStopEtcd: boolean;
  /** See `Self`. */
  readonly isEphemeral?: boolean;
  /** Whether the leader's agent keeps root's password equal to the Secret of a release of the etcd chart. */
  readonly syncsPassword?: boolean;
  /** How long the container runtime takes to notice that a process has exited, in ms. 0 if there is no runtime. */
  readonly runtimeLagMs: number;
  readonly logLevel: LogLevel;
};

/** A configuration, or one sentence per problem that names the variable, its value and the remedy. */
type ConfigResult =
  | { readonly ok: true; readonly config: AgentConfig }
  | { readonly ok: false; readonly problems: readonly string[] };

const PORT_REQUIREMENT = 'must be a port number from 1 to 65535';
const port = v.pipe(
  v.string(),
  v.regex(/^[0-9]{1,5}$/, PORT_REQUIREMENT),
  v.transform(Number),
  v.minValue(1, PORT_REQUIREMENT),
  v.maxValue(65_535, PORT_REQUIREMENT),
);
const SECONDS_REQUIREMENT = 'must be a whole number of seconds, at least 1';
const seconds = v.pipe(
  v.string(),
  v.regex(/^[0-9]{1,5}$/, SECONDS_REQUIREMENT),
  v.transform(Number),
  v.minValue(1, SECONDS_REQUIREMENT),
);
const MILLISECONDS_REQUIREMENT = 'must be a whole number of milliseconds from 0 to 9999';
const milliseconds = v.pipe(
  v.string(),
  v.regex(/^[0-9]{1,4}$/, MILLISECONDS_REQUIREMENT),
  v.transform(Number),
);
const amountOf = (unit: string) =>
  v.pipe(v.string(), v.regex(/^[1-9][0-9]{0,15}$/, `must be a whole number of ${unit}`), v.transform(Number));
const bytes = amountOf('bytes');
const required = v.pipe(v.string(), v.minLength(1, 'must be set'));

const environmentSchema = v.object({
  QUORATE_CLUSTER: required,
  QUORATE_NAMESPACE: required,
  QUORATE_SERVICE: required,
  QUORATE_CLUSTER_DOMAIN: v.optional(required, 'cluster.local'),
  QUORATE_POD_NAME: required,
  QUORATE_POD_UID: required,
  QUORATE_CLUSTER_UID: v.optional(required),
  QUORATE_FORM_COMMAND: v.optional(required),
  QUORATE_POD_IP: podAddresses,
  QUORATE_LISTEN_ADDRESS: v.optional(v.pipe(required, v.ip('must be an IP address'))),
  QUORATE_HOST_TEMPLATE: v.optional(
    v.pipe(required, v.regex(/\{(fqdn|ordinal)\}/, 'must contain {fqdn} or {ordinal}')),
    '{fqdn}',
  ),
  QUORATE_PEER_PORT: v.optional(port, '2380'),
  QUORATE_CLIENT_PORT: v.optional(port, '2379'),
  QUORATE_METRICS_PORT: v.optional(port, '2381'),
  QUORATE_AGENT_PORT: v.optional(port, '2382'),
  ...TLS_ENVIRONMENT,
  QUORATE_AGENT_TLS_PORT: v.optional(port, '2383'),
  QUORATE_AGENT_METRICS_PORT: v.optional(port, '2386'),
  QUORATE_SOURCE_CREDENTIALS: v.optional(required),
  QUORATE_VOLUME: v.optional(required, '/var/lib/etcd'),
  QUORATE_VOLUME_BYTES: v.optional(bytes),
  QUORATE_ETCD_MEMORY_BYTES: v.optional(bytes),
  QUORATE_ETCD_MILLICPU: v.optional(amountOf('millicores')),
  QUORATE_GATE: v.optional(required, '/run/quorate/etcd.yaml'),
  QUORATE_ETCD_VERSION: required,
  QUORATE_ETCD_OPTIONS: v.optional(v.string(), '{}'),
  QUORATE_DNS_SERVERS: v.optional(v.string()),
  QUORATE_API_URL: v.optional(v.pipe(v.string(), v.url('must be a URL'))),
  QUORATE_API_TOKEN_FILE: v.optional(required),
  QUORATE_API_CA_FILE: v.optional(required),
  QUORATE_STOP_ETCD: v.optional(v.picklist(['true', 'false'], 'must be true or false'), 'false'),
  QUORATE_EPHEMERAL: v.optional(v.picklist(['true', 'false'], 'must be true or false'), 'false'),
  QUORATE_SYNC_PASSWORD: v.optional(v.picklist(['true', 'false'], 'must be true or false'), 'false'),
  QUORATE_GRACE_SECONDS: v.optional(seconds, '30'),
  // Measured on a busy two-core node: 100 ms to 200 ms.
  QUORATE_RUNTIME_LAG_MS: v.optional(milliseconds, '500'),
  QUORATE_LOG_LEVEL: v.optional(v.picklist(LOG_LEVELS, `must be one of ${LOG_LEVELS.join(', ')}`), 'info'),
});

type Variables = v.InferOutput<typeof environmentSchema>;

/** Reads the agent's configuration from `environment`. */
export function readAgentConfig(environment: AgentEnvironment): ConfigResult {
  const problems: string[] = [];
  const report = (problem: string): void => void problems.push(problem);
  const parsed = v.safeParse(environmentSchema, environment, { abortPipeEarly: true });
  for (const issue of parsed.issues ?? []) {
    report(describeIssue(issue, environment));
  }
  const derived = deriveSettings(environment, report);
  for (const problem of findMissingTlsDirectories(environment)) {
    report(problem);
  }
  return parsed.success && derived !== undefined && problems.length === 0
    ? { ok: true, config: Object.freeze(assembleConfig(parsed.output, derived)) }
    : { ok: false, problems };
}

function assembleConfig(variables: Variables, derived: Derived): AgentConfig {
  return {
    ...derived,
    names: namesOf(variables),
    podUid: variables.QUORATE_POD_UID,
    clusterUid: variables.QUORATE_CLUSTER_UID,
    formCommand: variables.QUORATE_FORM_COMMAND,
    podAddresses: variables.QUORATE_POD_IP,
    listenAddress: variables.QUORATE_LISTEN_ADDRESS ?? variables.QUORATE_POD_IP[0],
    metricsPort: variables.QUORATE_METRICS_PORT,
    agentPort: variables.QUORATE_AGENT_PORT,
    agentMetricsPort: variables.QUORATE_AGENT_METRICS_PORT,
    tls: tlsSettingsOf(variables, variables.QUORATE_AGENT_TLS_PORT),
    sourceCredentials: variables.QUORATE_SOURCE_CREDENTIALS,
    volume: variables.QUORATE_VOLUME,
    volumeBytes: variables.QUORATE_VOLUME_BYTES,
    memoryBytes: variables.QUORATE_ETCD_MEMORY_BYTES,
    milliCpu: variables.QUORATE_ETCD_MILLICPU,
    gate: variables.QUORATE_GATE,
    apiTokenFile: variables.QUORATE_API_TOKEN_FILE,
    apiCaFile: variables.QUORATE_API_CA_FILE,
    recordConfigMap: `${variables.QUORATE_CLUSTER}-formation`,
    graceSeconds: variables.QUORATE_GRACE_SECONDS,
    canStopEtcd: variables.QUORATE_STOP_ETCD === 'true',
    ...(variables.QUORATE_EPHEMERAL === 'true' ? { isEphemeral: true } : {}),
    ...(variables.QUORATE_SYNC_PASSWORD === 'true' ? { syncsPassword: true } : {}),
    runtimeLagMs: variables.QUORATE_RUNTIME_LAG_MS,
    logLevel: variables.QUORATE_LOG_LEVEL,
  };
}

function namesOf(variables: Variables): ClusterNames {
  return {
    cluster: variables.QUORATE_CLUSTER,
    namespace: variables.QUORATE_NAMESPACE,
    service: variables.QUORATE_SERVICE,
    clusterDomain: variables.QUORATE_CLUSTER_DOMAIN,
    hostTemplate: variables.QUORATE_HOST_TEMPLATE,
    peerScheme: variables.QUORATE_PEER_SCHEME,
    clientScheme: variables.QUORATE_CLIENT_SCHEME,
    peerPort: variables.QUORATE_PEER_PORT,
    clientPort: variables.QUORATE_CLIENT_PORT,
  };
}

function describeIssue(issue: v.BaseIssue<unknown>, environment: AgentEnvironment): string {
  const name = v.getDotPath(issue) ?? 'environment';
  const value = environment[name];
  const requirement = issue.type === 'optional' || value === undefined ? 'must be set' : issue.message;
  return value === undefined ? `${name} ${requirement}.` : `${name} is "${value}"; it ${requirement}.`;
}
