/** The way from a Job to the members of its cluster. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { dialledUrlOf } from '../../adapters/dns/dialled-url.ts';
import { dnsPacketResolver } from '../../adapters/dns/dns-packet-resolver.ts';
import { parseResolvConf } from '../../adapters/dns/resolv-conf.ts';
import type { ChangesApi } from '../../adapters/etcd/changes-api.ts';
import { openBackupApis } from '../../adapters/etcd/etcd3-backup-apis.ts';
import type { MaintenanceApi, MemberApi } from '../../adapters/etcd/member-api.ts';
import { TLS_FILES } from '../../adapters/pki/tls-folder.ts';
import { type ClusterNames, clientUrlOf, ORDINAL_MAX } from '../../model/naming.ts';
import type { BackupOrder } from '../../resources/backup/backup-order.ts';
import { TLS_PATH } from '../../resources/paths.ts';
import { PORTS } from '../../resources/ports.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import type { TakeBackupDeps } from '../backup/take-backup.ts';

export type ClusterAccess = Pick<TakeBackupDeps, 'snapshots'> & {
  readonly members: MemberApi;
  readonly maintenance: MaintenanceApi;
  /** Where members may be found, whichever there are. */
  readonly clientUrls: readonly string[];
  readonly changes: ChangesApi;
  /** Takes up certificates that were replaced since; new connections show them. */
  readonly renew: () => Promise<void>;
  readonly close: () => void;
};

/** Which cluster, and how its members are reached. */
export type ClusterPlace = {
  readonly cluster: { readonly name: string };
  readonly backup: { readonly namespace: string };
  readonly members: BackupOrder['members'];
};

export async function openCluster(order: ClusterPlace): Promise<ClusterAccess> {
  const names = namesOf(order);
  const servers = parseResolvConf(await readFile('/etc/resolv.conf', 'utf8'));
  const resolver = dnsPacketResolver({ servers, nowMs: () => performance.now() });
  let material = names.clientScheme === 'https' ? await readMaterial() : undefined;
  const apis = openBackupApis(
    (url, signal) => dialledUrlOf(resolver, url, signal),
    () => material,
  );
  return {
    ...apis,
    clientUrls: Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) => clientUrlOf(names, ordinal)),
    renew: async () => {
      const now = material === undefined ? undefined : await readMaterial();
      material = isDeepStrictEqual(now, material) ? material : now;
    },
  };
}

function namesOf({ cluster, backup, members }: ClusterPlace): ClusterNames {
  return {
    ...members,
    cluster: cluster.name,
    namespace: backup.namespace,
    hostTemplate: '{fqdn}',
    // Nobody here asks a peer port.
    peerScheme: members.clientScheme,
    peerPort: PORTS.peer,
  };
}

/** What agents show to etcd, which may do everything there, and whom etcd's own certificates are of. */
async function readMaterial(): Promise<TlsMaterial> {
  const [certificate = '', key = '', ca = ''] = await Promise.all(
    [
      join(TLS_PATH, 'agent', TLS_FILES.certificate),
      join(TLS_PATH, 'agent', TLS_FILES.key),
      join(TLS_PATH, 'client', TLS_FILES.ca),
    ].map((path) => readFile(path, 'utf8')),
  );
  return { certificate, key, ca };
}
