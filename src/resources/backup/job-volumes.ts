/** The volumes of Job Pods that move data between a cluster and a store. */

import type {
  ClaimSpec,
  PodVolume,
  VolumeMount,
  VolumeProjection,
} from '../../adapters/kube/kubernetes-models.ts';
import type { BackupEncryption, BackupStore } from '../../api/types/backup-store.ts';
import { API_ACCESS_PATH, TLS_PATH } from '../container-paths.ts';
import { objectNamesOf } from '../object-names.ts';
import { apiAccess } from '../pod-volumes.ts';
import { WORK_PATH } from '../restore/restore-job-config.ts';
import { mountedSecretOf, type TlsMode } from '../tls-mode.ts';
import { BACKUPS_PATH, SECRETS_PATH, secretPathOf, secretSourcesOf } from './credential-mount-paths.ts';

/** A Pod volume and its mount path. */
export type MountedVolume = {
  readonly volume: PodVolume;
  readonly mountPath: string;
  readonly isWritable?: true;
};

/** Readable only by the file's owner and the Pod's group. */
const FILE_MODE = 0o440;

/** The credentials for the API server. */
export const API_VOLUME: MountedVolume = { volume: apiAccess, mountPath: API_ACCESS_PATH };

/**
 * Returns the volumes for reaching the API server and a store: the token, the Secrets, and the PVC of a `Local` store.
 */
export function storeVolumes(
  store: BackupStore,
  encryption: BackupEncryption | undefined,
): readonly MountedVolume[] {
  // The Secrets are optional, because the Job reports a missing Secret or key more clearly than a Pod that cannot
  // start.
  const sources = secretSourcesOf(store, encryption).map(
    ({ file, secret, keys }): VolumeProjection => ({
      secret: {
        name: secret,
        optional: true,
        items: keys.map((key, index) => ({ key, path: secretPathOf(file, index) })),
      },
    }),
  );
  return [
    API_VOLUME,
    ...(sources.length === 0 ? [] : [{ volume: projected('store', sources), mountPath: SECRETS_PATH }]),
    ...(store.local === undefined
      ? []
      : [
          {
            volume: { name: 'backups', persistentVolumeClaim: { claimName: store.local.claimName } },
            mountPath: BACKUPS_PATH,
            isWritable: true as const,
          },
        ]),
  ];
}

/** Returns the volumes with the certificate that agents present to etcd and to each other, and etcd's server CA. */
export function tlsVolumes(cluster: string, tls: TlsMode): readonly MountedVolume[] {
  if (tls.client === 'plain') {
    return [];
  }
  const { agentSecret, serverSecret } = objectNamesOf(cluster);
  const items = (...keys: readonly string[]) => keys.map((key) => ({ key, path: key }));
  const agent: VolumeProjection = {
    secret: { name: mountedSecretOf(agentSecret, tls), items: items('tls.crt', 'tls.key', 'ca.crt') },
  };
  const server: VolumeProjection = {
    secret: { name: mountedSecretOf(serverSecret, tls), items: items('ca.crt') },
  };
  return [
    { volume: projected('tls-agent', [agent]), mountPath: `${TLS_PATH}/agent` },
    { volume: projected('tls-client', [server]), mountPath: `${TLS_PATH}/client` },
  ];
}

/**
 * Returns a generic ephemeral volume, which is deleted with the Pod. The node's disk might be too small for a database.
 */
export function workVolume({
  volumeSize,
  storageClassName,
}: {
  readonly volumeSize: string;
  readonly storageClassName: string | undefined;
}): MountedVolume {
  const spec: ClaimSpec = {
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: volumeSize } },
    storageClassName,
  };
  const volume: PodVolume = { name: 'work', ephemeral: { volumeClaimTemplate: { spec } } };
  return { volume, mountPath: WORK_PATH, isWritable: true };
}

export function mountsOf(volumes: readonly MountedVolume[]): readonly VolumeMount[] {
  return volumes.map(
    ({ volume: { name }, mountPath, isWritable }): VolumeMount => ({
      name,
      mountPath,
      readOnly: isWritable ? undefined : true,
    }),
  );
}

function projected(name: string, sources: readonly VolumeProjection[]): PodVolume {
  return { name, projected: { defaultMode: FILE_MODE, sources } };
}
