/** The parts of a Pod that give access to the source of a live migration. */

import type { EnvVar, PodVolume, VolumeMount } from '../adapters/kube/kubernetes-models.ts';
import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import { SOURCE_PATH } from './container-paths.ts';
import { SECRET_FILE_MODE, tlsSecretSource } from './pod-tls-volumes.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

const SOURCE_VOLUME = 'source';

/** Returns the volume with the credentials for the source, or undefined if the spec names none. */
export function sourceVolumeOf({
  migration,
  security,
}: Pick<EtcdClusterSpec, 'migration' | 'security'>): PodVolume | undefined {
  const password = security?.auth?.rootPasswordSecret;
  const certificate = migration?.clientCertificateSecret;
  const sources = [
    ...(password === undefined
      ? []
      : [
          { secret: { name: password.name, items: [{ key: password.key ?? 'password', path: 'password' }] } },
        ]),
    ...(certificate === undefined ? [] : [tlsSecretSource(certificate)]),
  ];
  return sources.length === 0
    ? undefined
    : { name: SOURCE_VOLUME, projected: { defaultMode: SECRET_FILE_MODE, sources } };
}

/** Returns what the agent's container and its Pod need during a migration. All lists are empty at other times. */
export function migrationPartsOf({ spec, isMigrating }: ResolvedSpec): {
  readonly volumes: readonly PodVolume[];
  readonly mounts: readonly VolumeMount[];
  readonly environment: readonly EnvVar[];
} {
  const volume = isMigrating ? sourceVolumeOf(spec) : undefined;
  const autoTls =
    spec.migration?.peerAutoTLS === true ? [{ name: 'QUORATE_PEER_AUTO_TLS', value: 'true' }] : [];
  return {
    volumes: volume === undefined ? [] : [volume],
    mounts: volume === undefined ? [] : [{ name: SOURCE_VOLUME, mountPath: SOURCE_PATH, readOnly: true }],
    environment: isMigrating ? [{ name: 'QUORATE_SOURCE_CREDENTIALS', value: SOURCE_PATH }, ...autoTls] : [],
  };
}
