/** Parses the agent's settings that depend on several variables, or need more than a pattern. */
import type { NameServer } from '../adapters/dns/resolv-conf.ts';
import { parseServers } from '../adapters/dns/resolv-conf.ts';
import type { EtcdOptions } from '../model/etcd-options.ts';
import { parseEtcdOptions } from '../model/etcd-options.ts';
import type { EtcdVersion } from '../model/etcd-version.ts';
import { isSupported, parseEtcdVersion, SUPPORTED_MINORS } from '../model/etcd-version.ts';
import { ORDINAL_MAX, ordinalOfPodName } from '../model/member-names-and-urls.ts';
import { urlHostOf } from '../runtime/ip-address.ts';

export type AgentEnvironment = Readonly<Record<string, string | undefined>>;

export type Derived = {
  readonly ordinal: number;
  readonly etcdVersion: EtcdVersion;
  readonly etcdOptions: EtcdOptions;
  /** If undefined, the servers in /etc/resolv.conf are used. */
  readonly dnsServers: readonly NameServer[] | undefined;
  readonly apiUrl: string;
};

/** Parses the derived settings even if some variables are invalid, so that all problems are reported at once. */
export function deriveSettings(environment: AgentEnvironment, report: Report): Derived | undefined {
  const ordinal = readOrdinal(environment, report);
  const etcdVersion = readVersion(environment, report);
  const etcdOptions = readOptions(environment, etcdVersion, report);
  const dnsServers = readServers(environment, report);
  const apiUrl = environment['QUORATE_API_URL'] ?? inClusterUrl(environment);
  if (apiUrl === undefined) {
    report(
      'QUORATE_API_URL is not set, and the agent is not running in a Pod (KUBERNETES_SERVICE_HOST is not set); set QUORATE_API_URL to the URL of the API server.',
    );
  }
  return ordinal === undefined ||
    etcdVersion === undefined ||
    etcdOptions === undefined ||
    apiUrl === undefined
    ? undefined
    : { ordinal, etcdVersion, etcdOptions, dnsServers, apiUrl };
}

type Report = (problem: string) => void;

/** Returns undefined without a report if the cluster or Pod name is missing; the schema reports that. */
function readOrdinal(environment: AgentEnvironment, report: Report): number | undefined {
  const { QUORATE_CLUSTER: cluster = '', QUORATE_POD_NAME: podName = '' } = environment;
  if (cluster === '' || podName === '') {
    return undefined;
  }
  const ordinal = ordinalOfPodName(cluster, podName);
  if (ordinal === undefined) {
    report(`QUORATE_POD_NAME is "${podName}"; it must be ${cluster}-0 to ${cluster}-${ORDINAL_MAX}.`);
  }
  return ordinal;
}

function readVersion(environment: AgentEnvironment, report: Report): EtcdVersion | undefined {
  const text = environment['QUORATE_ETCD_VERSION'] ?? '';
  const version = parseEtcdVersion(text);
  if (version !== undefined && isSupported(version)) {
    return version;
  }
  if (text !== '') {
    const supported = SUPPORTED_MINORS.map((minor) => `3.${minor}`).join(', ');
    report(`QUORATE_ETCD_VERSION is "${text}"; it must be a release of etcd ${supported}, such as 3.6.16.`);
  }
  return undefined;
}

function readOptions(
  environment: AgentEnvironment,
  version: EtcdVersion | undefined,
  report: Report,
): EtcdOptions | undefined {
  const json = parseJsonObject(environment['QUORATE_ETCD_OPTIONS'] ?? '{}');
  if (json === undefined) {
    report(`QUORATE_ETCD_OPTIONS is "${environment['QUORATE_ETCD_OPTIONS']}"; it must be a JSON object.`);
  }
  if (version === undefined || json === undefined) {
    return undefined;
  }
  const options = parseEtcdOptions(json, version);
  if (!('invalid' in options)) {
    return options;
  }
  for (const problem of options.invalid) {
    report(`QUORATE_ETCD_OPTIONS is invalid: ${problem}.`);
  }
  return undefined;
}

function parseJsonObject(text: string): unknown {
  try {
    const json: unknown = JSON.parse(text);
    return Array.isArray(json) ? undefined : json;
  } catch {
    return undefined;
  }
}

function readServers(environment: AgentEnvironment, report: Report): readonly NameServer[] | undefined {
  const text = environment['QUORATE_DNS_SERVERS'];
  const servers = text === undefined ? undefined : parseServers(text);
  if (servers !== undefined && 'invalid' in servers) {
    report(`QUORATE_DNS_SERVERS is "${text}": ${servers.invalid}.`);
    return undefined;
  }
  return servers;
}

/** Returns the API server URL from the variables that Kubernetes sets in every Pod ("Accessing the API from a Pod"). */
function inClusterUrl(environment: AgentEnvironment): string | undefined {
  const host = environment['KUBERNETES_SERVICE_HOST'];
  const apiPort = environment['KUBERNETES_SERVICE_PORT'] ?? '443';
  if (host === undefined || host === '') {
    return undefined;
  }
  return `https://${urlHostOf(host)}:${apiPort}`;
}
