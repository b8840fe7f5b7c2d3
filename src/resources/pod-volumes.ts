import { DATA_VOLUME } from './object-names.ts';
import { type TlsVolume, tlsVolumesOf } from './pod-tls-volumes.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { migrationPartsOf } from './source-credentials.ts';
import { signingKeyPartsOf } from './token-signing-key.ts';
import { emptyDirLimitOf } from './volume-size-for-agent.ts';

/** The name of the volume that contains the gate. */
export const GATE_VOLUME = 'gate';

/** The name of the volume with the agent's credentials for the API server. */
export const API_ACCESS_VOLUME = 'api-access';

type EmptyDir = { readonly medium?: 'Memory'; readonly sizeLimit: string };

type Projection =
  | { readonly serviceAccountToken: { readonly path: string; readonly expirationSeconds: number } }
  | {
      readonly configMap: {
        readonly name: string;
        readonly items: readonly { readonly key: string; readonly path: string }[];
      };
    };

export type Volume = { readonly name: string } & (
  | { readonly emptyDir: EmptyDir }
  | { readonly projected: { readonly sources: readonly Projection[] } }
  | TlsVolume
);

/** The same lifetime as the tokens that Kubernetes mounts automatically. The kubelet renews a token after 80% of it. */
const TOKEN_SECONDS = 3607;

/** A pipe uses no file system space. The limit allows for other files that are moved out of the pipe's way. */
const GATE_SIZE_MAX = '1Mi';

export const gateVolume = {
  name: GATE_VOLUME,
  emptyDir: { medium: 'Memory', sizeLimit: GATE_SIZE_MAX },
} as const satisfies Volume;

/** The credentials that a Pod needs to access the API server as its ServiceAccount. */
export const apiAccess = {
  name: API_ACCESS_VOLUME,
  projected: {
    sources: [
      { serviceAccountToken: { path: 'token', expirationSeconds: TOKEN_SECONDS } },
      // This ConfigMap exists in every namespace since Kubernetes 1.20.
      { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
    ],
  },
} as const satisfies Volume;

/**
 * Returns the volumes in the Pod template. The persistent data volume is not included, because the StatefulSet adds
 * each Pod's PVC. The token is a separate volume, so that only the agent container mounts it.
 */
export function volumesOf(resolved: ResolvedSpec): readonly Volume[] {
  const { spec } = resolved;
  const common: readonly Volume[] = [
    gateVolume,
    apiAccess,
    ...tlsVolumesOf(resolved),
    ...signingKeyPartsOf(spec).volumes,
    ...migrationPartsOf(resolved).volumes,
  ];
  return spec.storage?.medium === 'Ephemeral'
    ? [{ name: DATA_VOLUME, emptyDir: { sizeLimit: emptyDirLimitOf(spec) } }, ...common]
    : common;
}
