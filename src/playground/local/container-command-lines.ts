/** Pure functions that build the command line and environment of a Pod's two containers. */

import { type ClusterNames, memberNameOf } from '../../model/member-names-and-urls.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { LOW_MEMORY_ENVIRONMENT, LOW_MEMORY_NODE_FLAGS } from '../../runtime/low-memory-settings.ts';
import {
  type AddressBlock,
  type ClusterPaths,
  PORTS,
  podAddressOf,
  serviceAddressOf,
} from './cluster-paths-and-addresses.ts';
import type { ContainerCommand } from './container-process.ts';
import { SUPERVISOR_MARK } from './supervisor-processes.ts';

/** The settings that all Pods of a cluster share. */
export type LocalPodTemplate = {
  readonly names: ClusterNames;
  /** The metadata.uid of the StatefulSet. */
  readonly clusterUid: string;
  readonly block: AddressBlock;
  readonly paths: ClusterPaths;
  /** For example, `3.6.16`. */
  readonly etcdVersion: string;
  /** The path of the etcd binary. */
  readonly etcdPath: string;
  /** The Node arguments that run quorate, such as `['dist/bin/quorate.cjs']`. `agent` is appended. */
  readonly agentEntry: readonly string[];
  /** Variables that are added to the agent's environment last, and so override the others. */
  readonly agentEnv: Readonly<Record<string, string>>;
  /** Additional etcd options, which the agent writes to etcd's configuration. */
  readonly etcdOptions: Readonly<Record<string, unknown>>;
  readonly apiUrl: string;
  readonly graceSeconds: number;
  /** See supervisor-processes.ts. */
  readonly supervisorMark: string;
  /** The environment that child processes inherit, such as PATH. Usually `process.env`. */
  readonly environment: Readonly<Record<string, string | undefined>>;
};

/** Passes the Pod UID to the agent. Other processes also read it to find out which Pod an agent belongs to. */
export const POD_UID_VARIABLE = 'QUORATE_POD_UID';

/** Not even root can create files here, so an etcd without a configured data directory fails visibly. */
const READ_ONLY_FOLDER = '/proc';

/** Returns the command for a Pod's agent. The agent's configuration documents the variables. */
export function agentCommandLine(
  template: LocalPodTemplate,
  ordinal: number,
  podUid: string,
): ContainerCommand {
  const { names, block, paths } = template;
  return {
    file: process.execPath,
    args: [...LOW_MEMORY_NODE_FLAGS, ...template.agentEntry, 'agent'],
    cwd: paths.runFolderOf(ordinal),
    env: {
      ...without('QUORATE_', template.environment),
      ...LOW_MEMORY_ENVIRONMENT,
      [SUPERVISOR_MARK]: template.supervisorMark,
      QUORATE_CLUSTER: names.cluster,
      QUORATE_CLUSTER_UID: template.clusterUid,
      QUORATE_FORM_COMMAND: `quorate form --state '${paths.folder}' --without`,
      QUORATE_NAMESPACE: names.namespace,
      QUORATE_SERVICE: names.service,
      QUORATE_CLUSTER_DOMAIN: names.clusterDomain,
      QUORATE_POD_NAME: memberNameOf(names, ordinal),
      [POD_UID_VARIABLE]: podUid,
      QUORATE_POD_IP: podAddressOf(block, ordinal),
      QUORATE_HOST_TEMPLATE: names.hostTemplate,
      QUORATE_PEER_PORT: String(names.peerPort),
      QUORATE_CLIENT_PORT: String(names.clientPort),
      QUORATE_METRICS_PORT: String(PORTS.metrics),
      QUORATE_AGENT_PORT: String(PORTS.agent),
      QUORATE_VOLUME: paths.volumeOf(ordinal),
      QUORATE_GATE: paths.gateOf(ordinal),
      QUORATE_ETCD_VERSION: template.etcdVersion,
      QUORATE_ETCD_OPTIONS: JSON.stringify(template.etcdOptions),
      QUORATE_DNS_SERVERS: `${urlHostOf(serviceAddressOf(block))}:${PORTS.dns}`,
      QUORATE_API_URL: template.apiUrl,
      QUORATE_GRACE_SECONDS: String(template.graceSeconds),
      QUORATE_RUNTIME_LAG_MS: '0',
      ...template.agentEnv,
    },
  };
}

/**
 * Returns the command for a Pod's etcd. Its only argument is the path of the gate, which supplies its configuration.
 */
export function etcdCommandLine(template: LocalPodTemplate, ordinal: number): ContainerCommand {
  return {
    file: template.etcdPath,
    args: [`--config-file=${template.paths.gateOf(ordinal)}`],
    cwd: READ_ONLY_FOLDER,
    env: {
      GOTRACEBACK: 'none',
      ...without('ETCD_', template.environment),
      [SUPERVISOR_MARK]: template.supervisorMark,
    },
  };
}

/** Removes the variables that start with `prefix`, so that a container does not inherit the user's settings for it. */
function without(
  prefix: string,
  environment: LocalPodTemplate['environment'],
): LocalPodTemplate['environment'] {
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !name.startsWith(prefix)));
}
