/** The parts of a member Pod that make etcd issue JSON Web Tokens (JWTs). */

import type { PodVolume, VolumeMount, VolumeProjection } from '../adapters/kube/kubernetes-models.ts';
import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import type { EtcdOptionsSpec } from '../api/types/etcd-options-spec.ts';
import type { JwtSpec, SignMethod } from '../api/types/jwt-spec.ts';
import { SIGNING_KEY_DIRECTORY } from './container-paths.ts';
import { SECRET_FILE_MODE } from './pod-tls-volumes.ts';

export type SigningKey = { readonly name: string; readonly key: string; readonly signMethod: string };

/** The same name as in the Bitnami chart. */
export const SIGNING_KEY_FILE = 'jwt-token.pem';

export const SIGN_METHODS: readonly SignMethod[] = [
  ...(['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512'] as const),
  ...(['ES256', 'ES384', 'ES512', 'HS256', 'HS384', 'HS512'] as const),
];

/** The pattern of `JwtSpec.ttl`. It excludes zero, and durations that overflow in etcd. */
export const TOKEN_TTL = /^[1-9][0-9]{0,5}[smh]([0-9]{1,2}[sm]){0,2}$/;

const VOLUME = 'token-signing-key';

/** Returns the settings for JWTs. Without authentication, etcd issues no tokens, and the operator may not read Secrets. */
export function jwtOf({ security }: EtcdClusterSpec): JwtSpec | undefined {
  return security?.auth?.enabled === true ? security.auth.jwt : undefined;
}

/** Returns the Secret, its key and the signing method, with the defaults applied. */
export function signingKeyOf({ signingKeySecret, signMethod = 'RS256' }: JwtSpec): SigningKey {
  return { name: signingKeySecret.name, key: signingKeySecret.key ?? SIGNING_KEY_FILE, signMethod };
}

/** Returns `spec.etcd` with the flag for JWTs. As one of `extraArgs`, that flag works with every version of the agent. */
export function etcdOptionsOf(spec: EtcdClusterSpec): EtcdOptionsSpec | undefined {
  const { etcd } = spec;
  const jwt = jwtOf(spec);
  if (jwt === undefined) {
    return etcd;
  }
  const flag = [
    'jwt',
    `priv-key=${SIGNING_KEY_DIRECTORY}/${SIGNING_KEY_FILE}`,
    `sign-method=${signingKeyOf(jwt).signMethod}`,
    ...(jwt.ttl === undefined ? [] : [`ttl=${jwt.ttl}`]),
  ];
  return { ...etcd, extraArgs: { ...etcd?.extraArgs, 'auth-token': flag.join() } };
}

/** Returns the volume with the key, and its mount in the etcd container. Both lists are empty without JWTs. */
export function signingKeyPartsOf(spec: EtcdClusterSpec): {
  readonly volumes: readonly PodVolume[];
  readonly mounts: readonly VolumeMount[];
} {
  const jwt = jwtOf(spec);
  if (jwt === undefined) {
    return { volumes: [], mounts: [] };
  }
  const { name, key } = signingKeyOf(jwt);
  const sources: readonly VolumeProjection[] = [
    { secret: { name, items: [{ key, path: SIGNING_KEY_FILE }] } },
  ];
  return {
    volumes: [{ name: VOLUME, projected: { defaultMode: SECRET_FILE_MODE, sources } }],
    mounts: [{ name: VOLUME, mountPath: SIGNING_KEY_DIRECTORY, readOnly: true }],
  };
}
