/** The TLS parts of a member Pod: the Secret volumes, their mounts, and the agent's configuration. */

import type { EnvVar, PodVolume, VolumeMount, VolumeProjection } from '../adapters/kube/kubernetes-models.ts';
import type { Annotations } from '../api/types/kubernetes.ts';
import { TLS_PATH } from './container-paths.ts';
import { PORTS } from './ports.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { mountedSecretOf, TLS_ANNOTATION, type TlsMode, tlsAnnotationOf } from './tls-mode.ts';

/** The common name of the peer certificates that the operator issues. */
export const PEER_NAME = 'etcd-peer';

/** Readable only by the file's owner and the Pod's group, which both containers belong to. */
export const SECRET_FILE_MODE = 0o440;

type Directory = 'client' | 'peer' | 'agent';

/** Returns the Secret volumes, or an empty list without TLS. */
export function tlsVolumesOf(resolved: ResolvedSpec): readonly PodVolume[] {
  const { tls, names } = resolved;
  if (tls === undefined) {
    return [];
  }
  const secrets = { client: names.serverSecret, peer: names.peerSecret, agent: names.agentSecret };
  return directoriesOf(tls).map(
    (directory): PodVolume => ({
      name: volumeNameOf(directory),
      projected: {
        defaultMode: SECRET_FILE_MODE,
        sources: [tlsSecretSource(mountedSecretOf(secrets[directory], tls))],
      },
    }),
  );
}

/** Returns the TLS mounts of a container. etcd mounts only its own certificates and CAs, and the agent mounts all. */
export function tlsMountsOf({ tls }: ResolvedSpec, container: 'etcd' | 'agent'): readonly VolumeMount[] {
  const directories = tls === undefined ? [] : directoriesOf(tls);
  return directories
    .filter((directory) => container === 'agent' || directory !== 'agent')
    .map(
      (directory): VolumeMount => ({
        name: volumeNameOf(directory),
        mountPath: `${TLS_PATH}/${directory}`,
        readOnly: true,
      }),
    );
}

/** Returns the agent's TLS environment variables, or an empty list without TLS. */
export function tlsEnvironmentOf({ tls, isMigrating }: ResolvedSpec): readonly EnvVar[] {
  if (tls === undefined) {
    return [];
  }
  const directories = directoriesOf(tls).map((directory) =>
    value(`QUORATE_TLS_${directory.toUpperCase()}`, `${TLS_PATH}/${directory}`),
  );
  return [
    value('QUORATE_CLIENT_SCHEME', tls.client === 'tls' ? 'https' : 'http'),
    value('QUORATE_PEER_SCHEME', tls.peer === 'tls' ? 'https' : 'http'),
    ...(tls.client === 'optional' ? [value('QUORATE_DIAL_TLS', 'true')] : []),
    ...directories,
    ...(tls.client === 'plain' ? [] : [value('QUORATE_TLS_CLIENT_TRUST', tls.trust.client)]),
    ...(tls.peer === 'plain' ? [] : [value('QUORATE_TLS_PEER_TRUST', tls.trust.peer)]),
    // The members of a migration's source have other common names.
    ...(tls.isPeerNamed && tls.peer !== 'plain' && !isMigrating
      ? [value('QUORATE_TLS_PEER_NAME', PEER_NAME)]
      : []),
    value('QUORATE_AGENT_CHANNEL', isTransitional(tls) ? 'either' : 'tls'),
    value('QUORATE_AGENT_TLS_PORT', PORTS.agentTls),
  ];
}

/** Returns the TLS annotations of the Pods. */
export function tlsAnnotationsOf({ tls }: ResolvedSpec): Annotations {
  return tls === undefined ? {} : { [TLS_ANNOTATION]: tlsAnnotationOf(tls) };
}

/** Returns whether this is an intermediate mode, in which members run alongside members of another mode. */
function isTransitional({ client, peer }: TlsMode): boolean {
  return client === 'both' || peer === 'prepared';
}

function directoriesOf({ client, peer }: TlsMode): readonly Directory[] {
  return [
    ...(client === 'plain' ? [] : ['client' as const]),
    ...(peer === 'plain' ? [] : ['peer' as const]),
    'agent',
  ];
}

function volumeNameOf(directory: Directory): string {
  return `tls-${directory}`;
}

export function tlsSecretSource(name: string): VolumeProjection {
  return { secret: { name, items: ['tls.crt', 'tls.key', 'ca.crt'].map((key) => ({ key, path: key })) } };
}

function value(name: string, text: string | number): EnvVar {
  return { name, value: String(text) };
}
