/**
 * Creates the Secrets that are stored with a backup. Their content is untrusted, so the spec of the new cluster
 * determines their names, and they are always of type Opaque.
 */

import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import { type Content, openDocument } from '../../jobs/backup-format/cluster-documents.ts';
import { parseBackupKey } from '../../jobs/backup-format/encryption-keys.ts';
import { type ClientSecret, clientSecretsOf } from '../../resources/backup/client-secrets.ts';
import { MANAGED_BY, selectorLabelsOf } from '../../resources/labels.ts';
import { ownerReferenceOf } from '../../resources/object-metadata.ts';
import type { CachedRestore } from '../../resources/read/parse-restore-resource.ts';
import { errorText } from '../../runtime/error-text.ts';
import { ClusterSecrets, readSecret, SecretsError } from '../objects/cluster-secrets.ts';
import type { ChosenBackup } from './choose-backup.ts';
import type { RestoreDeps } from './controller-dependencies.ts';

type Context = {
  readonly deps: Pick<RestoreDeps, 'records'>;
  readonly restore: CachedRestore;
  readonly backup: Pick<ChosenBackup, 'encryption'>;
  readonly signal: AbortSignal;
};

/**
 * Creates the Secrets that do not exist. A rehearsal only checks that each Secret that the spec names exists or is
 * stored. Returns a sentence that describes a failure.
 */
export async function restoreSecrets(context: Context, spec: EtcdClusterSpec): Promise<string | undefined> {
  const {
    namespace,
    spec: { clusterName, dryRun },
  } = context.restore;
  const missing: string[] = [];
  try {
    const stored = await decrypt(context);
    for (const secret of clientSecretsOf(clusterName, spec)) {
      const isAvailable = await ensureSecret(context, secret, stored[secret.id]);
      missing.push(...(isAvailable || secret.keys === undefined ? [] : [secret.name]));
    }
  } catch (error) {
    return error instanceof SecretsError && error.failure.kind === 'forbidden'
      ? `The operator may not manage Secrets in the namespace ${namespace}. Add it to the chart value certificateNamespaces.`
      : `Failed to restore the Secrets of ${clusterName}: ${errorText(error)}.`;
  }
  return dryRun && missing.length > 0
    ? `The cluster needs Secrets that do not exist here: ${missing.join(', ')}. Create them, or use includeSecrets and restoreSecrets.`
    : undefined;
}

/** Returns whether the Secret exists or is stored. @throws SecretsError */
async function ensureSecret(
  { deps: { records }, restore: { namespace, uid, spec }, signal }: Context,
  { name, keys }: ClientSecret,
  data: Content<'secrets'>[string] | undefined,
): Promise<boolean> {
  // No cluster has this UID, so the Secrets that a deleted cluster still owns count as absent.
  const own = new ClusterSecrets(records, { namespace, name: spec.clusterName, uid });
  const existing = await (keys ? readSecret(records, { namespace, name }, signal) : own.read(name, signal));
  if (existing === undefined && data !== undefined && !spec.dryRun) {
    const labels = keys
      ? {}
      : { ...selectorLabelsOf(spec.clusterName), 'app.kubernetes.io/managed-by': MANAGED_BY };
    await own.write(undefined, { metadata: { namespace, name, labels }, type: 'Opaque', data }, signal);
  }
  return (existing ?? data) !== undefined;
}

async function decrypt({ deps, restore, backup, signal }: Context): Promise<Content<'secrets'>> {
  const { encryptedSecrets } = restore.status.backup ?? {};
  const { name, key: keyName = 'key' } = backup.encryption?.keySecret ?? {};
  if (!restore.spec.restoreSecrets || encryptedSecrets === undefined || name === undefined) {
    return {};
  }
  const secret = await readSecret(deps.records, { namespace: restore.namespace, name }, signal);
  const key = parseBackupKey((secret && dataIn(secret).get(keyName)) ?? '');
  if ('invalid' in key) {
    throw new Error(`the Secret ${name} has no usable encryption key`);
  }
  return openDocument(
    'secrets',
    Buffer.from(encryptedSecrets, 'base64'),
    key,
    'status.backup.encryptedSecrets',
  );
}

/** Makes the new cluster the owner of its CA and root password, so that a later cluster does not inherit them. */
export async function adoptSecrets(
  { deps, restore, signal }: Context,
  spec: EtcdClusterSpec,
  uid: string,
): Promise<void> {
  const { clusterName } = restore.spec;
  const own = new ClusterSecrets(deps.records, { namespace: restore.namespace, name: clusterName, uid });
  for (const { name } of clientSecretsOf(clusterName, spec).filter(({ keys }) => keys === undefined)) {
    const secret = await own.read(name, signal);
    if (secret !== undefined && secret.metadata.ownerReferences === undefined) {
      const metadata = { ...secret.metadata, ownerReferences: [ownerReferenceOf(clusterName, uid)] };
      await own.write(secret, { ...secret, metadata }, signal);
    }
  }
}
