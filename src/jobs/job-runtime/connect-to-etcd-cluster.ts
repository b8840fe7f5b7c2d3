/** Connects a Job to the members of its cluster. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { dnsPacketResolver } from '../../adapters/dns/dns-packet-resolver.ts';
import { parseResolvConf } from '../../adapters/dns/resolv-conf.ts';
import { resolveUrlHost } from '../../adapters/dns/resolve-url-host.ts';
import type { Resolver } from '../../adapters/dns/resolver.ts';
import { withSearchDomains } from '../../adapters/dns/search-domains.ts';
import type { DialUrlResolver } from '../../adapters/etcd/etcd3-clients.ts';
import { createEtcd3Clients, dialingTls, SNAPSHOT_WINDOW } from '../../adapters/etcd/etcd3-clients.ts';
import { backupApisOf } from '../../adapters/etcd/etcd3-connect-for-backups.ts';
import {
  createSourceClients,
  readSourceCredentials,
  routeClients,
} from '../../adapters/etcd/etcd3-source-clients.ts';
import type { MemberApi } from '../../adapters/etcd/member-api.ts';
import { type ClusterNames, clientUrlOf, ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import type { SourceMember } from '../../model/migration/migration-record.ts';
import { isOwnUrl, withSourceMembers } from '../../model/migration/source-members.ts';
import type { BackupJobConfig } from '../../resources/backup/backup-job-config.ts';
import { SOURCE_PATH, TLS_PATH } from '../../resources/container-paths.ts';
import { PORTS } from '../../resources/ports.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { TLS_FILES } from '../../runtime/tls-material.ts';

export type ClusterAccess = Omit<ReturnType<typeof backupApisOf>, 'close'> &
  Disposable & {
    /** The client URLs of all possible members, whether or not they exist. */
    readonly clientUrls: readonly string[];
    /** Reloads the certificates if they were replaced. New connections use the new certificates. */
    readonly reloadCertificates: () => Promise<void>;
  };

/** Identifies a cluster, and describes how to reach its members. */
export type ClusterAddress = {
  readonly cluster: { readonly name: string };
  readonly backup: { readonly namespace: string };
  readonly members: BackupJobConfig['members'];
};

export async function connectToEtcdCluster(config: ClusterAddress): Promise<ClusterAccess> {
  const names = namesOf(config);
  const { dialsTls, source } = config.members;
  const resolver = await openResolver(names);
  const find: DialUrlResolver = (url, signal) => resolveUrlHost(resolver, url, signal);
  let material = names.clientScheme === 'https' ? await readAgentIdentity('client') : undefined;
  const own = createEtcd3Clients(dialsTls ? dialingTls(find) : find, () => material, SNAPSHOT_WINDOW);
  const toSource =
    source &&
    createSourceClients(await readSourceCredentials(SOURCE_PATH), find, () => material, SNAPSHOT_WINDOW);
  const { close, ...apis } = backupApisOf(
    toSource === undefined ? own : routeClients((url) => !isOwnUrl(names, url), own, toSource),
  );
  const ownUrls = Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) => clientUrlOf(names, ordinal));
  return {
    ...apis,
    ...(source === undefined ? {} : { members: withSourceUrls(apis.members, names, source) }),
    clientUrls: [...(source ?? []).map(({ clientUrl }) => clientUrl), ...ownUrls],
    reloadCertificates: async () => {
      const current = material === undefined ? undefined : await readAgentIdentity('client');
      material = isDeepStrictEqual(current, material) ? material : current;
    },
    [Symbol.dispose]: close,
  };
}

/** Returns a resolver that treats names as the Pod's own resolver does. */
export async function openResolver({
  namespace,
  clusterDomain,
}: Pick<ClusterNames, 'namespace' | 'clusterDomain'>): Promise<Resolver> {
  const servers = parseResolvConf(await readFile('/etc/resolv.conf', 'utf8'));
  return withSearchDomains(
    dnsPacketResolver({ servers, nowMs: () => performance.now() }),
    namespace,
    clusterDomain,
  );
}

/** Replaces the URLs that the members of a migration's source advertise with URLs that are known to work. */
function withSourceUrls(api: MemberApi, names: ClusterNames, source: readonly SourceMember[]): MemberApi {
  return {
    ...api,
    listMembers: async (...args) => {
      const answer = await api.listMembers(...args);
      return answer.kind === 'unknown'
        ? answer
        : {
            ...answer,
            value: { ...answer.value, members: withSourceMembers(names, source, answer.value.members) },
          };
    },
  };
}

function namesOf({ cluster, backup, members }: ClusterAddress): ClusterNames {
  return {
    ...members,
    cluster: cluster.name,
    namespace: backup.namespace,
    hostTemplate: '{fqdn}',
    // Jobs never connect to the peer port.
    peerScheme: members.clientScheme,
    peerPort: PORTS.peer,
  };
}

/**
 * Loads the agents' certificate, which has full access to etcd, and with which the restore Job serves data to the agents.
 * The CA of the side `client` has signed etcd's server certificates.
 */
export async function readAgentIdentity(trusted: 'client' | 'agent'): Promise<TlsMaterial> {
  const read = (side: string, file: string): Promise<string> => readFile(join(TLS_PATH, side, file), 'utf8');
  const [certificate, key, ca] = await Promise.all([
    read('agent', TLS_FILES.certificate),
    read('agent', TLS_FILES.key),
    read(trusted, TLS_FILES.ca),
  ]);
  return { certificate, key, ca };
}
