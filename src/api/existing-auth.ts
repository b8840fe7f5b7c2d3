/** The settings that data from another etcd needs if that data has authentication enabled. */

import type { ObjectMeta } from './types/kubernetes.ts';
import type { AuthSpec, SecuritySpec } from './types/security-spec.ts';
import { isClientTlsOn } from './validation/security-rules.ts';

/**
 * Returns the settings under `security.auth` that are missing, or undefined if there are none. Without them, the
 * operator would disable authentication, delete the existing users, or replace the password of root.
 */
export function missingAuthSettings(security: SecuritySpec | undefined): AuthSpec | undefined {
  const auth = security?.auth ?? {};
  const missing: AuthSpec = {
    ...(auth.enabled === true ? {} : { enabled: true }),
    ...(auth.unmanaged === 'Keep' ? {} : { unmanaged: 'Keep' }),
    ...(auth.rootPasswordSecret !== undefined || auth.keepRootPassword === true
      ? {}
      : { keepRootPassword: true }),
    ...(isClientTlsOn(security) || auth.allowPlainText === true ? {} : { allowPlainText: true }),
  };
  return Object.keys(missing).length === 0 ? undefined : missing;
}

/** Returns the sentences that explain how to add the `missing` settings to the EtcdCluster. */
export function describeMissingAuth(
  { name, namespace = 'default' }: Pick<ObjectMeta, 'name' | 'namespace'>,
  missing: AuthSpec,
): string {
  const patch = JSON.stringify({ spec: { security: { auth: missing } } });
  const risk =
    missing.allowPlainText === true
      ? ' Without spec.security.tls, passwords stay unencrypted on the network.'
      : '';
  return `To keep the existing users, roles and passwords, run \`kubectl --namespace ${namespace} patch etcdcluster ${name} --type=merge --patch '${patch}'\`.${risk}`;
}
