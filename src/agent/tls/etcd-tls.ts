import { join } from 'node:path';
import type { EtcdTls, TlsFiles } from '../../adapters/etcd/render-config.ts';
import { TLS_FILES } from '../../runtime/tls-material.ts';
import type { TlsSettings } from './tls-settings.ts';

/** Returns the TLS part of etcd's configuration for these settings. */
export function etcdTlsOf({
  folders: { client, peer },
  takesPlainClients,
  peerName,
  hasPeerAutoTls,
}: TlsSettings): EtcdTls {
  return {
    ...(client === undefined ? {} : { client: tlsFilesIn(client) }),
    ...(peer === undefined ? {} : { peer: tlsFilesIn(peer) }),
    ...(peerName === undefined ? {} : { peerName }),
    ...(hasPeerAutoTls ? { hasPeerAutoTls } : {}),
    takesPlainClients,
  };
}

function tlsFilesIn(directory: string): TlsFiles {
  return {
    certFile: join(directory, TLS_FILES.certificate),
    keyFile: join(directory, TLS_FILES.key),
    trustedCaFile: join(directory, TLS_FILES.ca),
  };
}
