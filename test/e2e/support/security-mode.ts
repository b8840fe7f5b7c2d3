/** The default security settings of the clusters in a run. */
import type { E2eRunInfo } from '../../../scripts/e2e/run-info.ts';
import type { EtcdClusterSpec } from '../../../src/api/types/etcd-cluster.ts';
import type { SecuritySpec } from '../../../src/api/types/security-spec.ts';

/** The etcd user of the test programs. They authenticate with its password, or with its name in a certificate. */
export const ETCD_USER = 'etcd-client';

/** Returns the name of the Secret with the password of `ETCD_USER`. */
export function userSecretOf(cluster: string): string {
  return `${cluster}-user`;
}

/** TLS with certificates that the operator issues. */
export const TLS: SecuritySpec = { tls: { enabled: true, autoTLS: true } };

/** Returns the settings for TLS and authentication. */
export function withAuth(cluster: string): SecuritySpec {
  const passwordSecret = { name: userSecretOf(cluster) };
  return { ...TLS, auth: { enabled: true, users: [{ name: ETCD_USER, passwordSecret, roles: ['root'] }] } };
}

/** Adds the security mode of the run to the spec, unless the spec has its own security settings. */
export function secured(
  spec: EtcdClusterSpec,
  cluster: string,
  mode: E2eRunInfo['security'],
): EtcdClusterSpec {
  if (spec.security !== undefined || mode === 'plain') {
    return spec;
  }
  return { ...spec, security: mode === 'tls' ? TLS : withAuth(cluster) };
}
