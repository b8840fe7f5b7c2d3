/** The Secrets that a restored cluster needs, so that clients keep their certificates, passwords and tokens. */
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import { isClientTlsOn, isPeerTlsOn } from '../../api/validation/security-rules.ts';
import { alternateSecretName, objectNamesOf } from '../object-names.ts';
import { jwtOf, signingKeyOf } from '../token-signing-key.ts';

export type ClientSecret = {
  /** Identifies the Secret in a backup. The IDs of the operator's Secrets do not depend on the name of the cluster. */
  readonly id: string;
  readonly name: string;
  /** The keys that the cluster uses. Undefined for a Secret that the operator generates, which is needed completely. */
  readonly keys: readonly string[] | undefined;
};

/** Introduces a list of names. The operator ignores a Secret that someone else has created under such a name. */
export const GENERATED_SECRETS =
  'These Secrets are generated again, so clients need new credentials, unless security.tls.caSecret and security.auth.rootPasswordSecret name copies of them';

/** Returns the annotations that record the progress of CA rotations. Without them, an old request would run again. */
export function rotationAnnotationsOf(annotations: Readonly<Record<string, string>> = {}) {
  const kept = Object.entries(annotations).filter(([name]) =>
    /^etcd\.etcd\.io\/(authority|given)-/.test(name),
  );
  return kept.length === 0 ? {} : { annotations: Object.fromEntries(kept) };
}

/** The operator's Secret has the alternate name if another owner uses the usual one. */
export function possibleNamesOf({ name, keys }: ClientSecret): readonly string[] {
  return keys === undefined ? [name, alternateSecretName(name)] : [name];
}

const CERTIFICATE_KEYS = ['ca.crt', 'tls.crt', 'tls.key'];

export function clientSecretsOf(cluster: string, spec: EtcdClusterSpec): readonly ClientSecret[] {
  const { security } = spec;
  const tls = isClientTlsOn(security) || isPeerTlsOn(security) ? security?.tls : undefined;
  const auth = security?.auth?.enabled === true ? security.auth : undefined;
  const jwt = jwtOf(spec);
  const references = [
    ...[tls?.caSecret, tls?.certificateSecret].flatMap((name) =>
      CERTIFICATE_KEYS.map((key) => ({ name, key })),
    ),
    { name: auth?.rootPasswordSecret?.name, key: auth?.rootPasswordSecret?.key ?? 'password' },
    ...(auth?.users ?? []).map(({ passwordSecret }) => ({ name: passwordSecret?.name, key: 'password' })),
    ...(jwt === undefined ? [] : [signingKeyOf(jwt)]),
  ];
  // The operator's CA signs the client certificates, unless caSecret is the only source of certificates.
  const hasOwnCa =
    isClientTlsOn(security) &&
    (tls?.caSecret === undefined || (tls.certificateSecret ?? tls.issuerRef) !== undefined);
  const hasOwnPassword =
    auth !== undefined && auth.rootPasswordSecret === undefined && !auth.keepRootPassword;
  const { caSecret, rootSecret } = objectNamesOf(cluster);
  return [
    ...(hasOwnCa ? [{ id: 'ca', name: caSecret, keys: undefined }] : []),
    ...(hasOwnPassword ? [{ id: 'root', name: rootSecret, keys: undefined }] : []),
    ...[...Map.groupBy(references, ({ name }) => name)].flatMap(([name, each]) =>
      name === undefined ? [] : { id: `secret/${name}`, name, keys: each.map(({ key }) => key) },
    ),
  ];
}
