import { join } from 'node:path';
import type { EtcdTls, TlsFiles } from '../../adapters/etcd/render-config.ts';
import { TLS_FILES } from '../../adapters/pki/tls-folder.ts';
import type { TlsSettings } from './tls-settings.ts';

/** What etcd's configuration says of TLS under `settings`. */
export function etcdTlsOf({ folders: { client, peer }, takesPlainClients, peerName }: TlsSettings): EtcdTls {
  return {
    ...(client === undefined ? {} : { client: tlsFilesIn(client) }),
    ...(peer === undefined ? {} : { peer: tlsFilesIn(peer) }),
    ...(peerName === undefined ? {} : { peerName }),
    takesPlainClients,
  };
}

function tlsFilesIn(folder: string): TlsFiles {
  return {
    certFile: join(folder, TLS_FILES.certificate),
    keyFile: join(folder, TLS_FILES.key),
    trustedCaFile: join(folder, TLS_FILES.ca),
  };
}
