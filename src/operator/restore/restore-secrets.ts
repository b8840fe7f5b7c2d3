/**
 * Creates the Secrets that are stored with a backup. Their content is untrusted, so the spec of the new cluster
 * determines their names, and they are always of type Opaque.
 */

import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import { type Content, openDocument } from '../../jobs/backup-format/cluster-documents.ts';
import { parseBackupKey } from '../../jobs/backup-format/encryption-keys.ts';
import {
  type ClientSecret,
  clientSecretsOf,
  rotationAnnotationsOf,
} from '../../resources/backup/client-secrets.ts';
import { MANAGED_BY, selectorLabelsOf } from '../../resources/labels.ts';
import { ownerReferenceOf } from '../../resources/object-metadata.ts';
import type { CachedRestore } from '../../resources/read/parse-restore-resource.ts';
import { errorText } from '../../runtime/error-text.ts';
import { ClusterSecrets, readSecret, SecretsError } from '../objects/cluster-secrets.ts';
import type { ChosenBackup } from './choose-backup.ts';
import type { RestoreDeps } from './controller-dependencies.ts';

/** A restore of type New whose cluster does not exist yet. */
export type NewClusterContext = {
  readonly deps: RestoreDeps;
  readonly restore: CachedRestore;
  readonly backup: ChosenBackup;
  readonly signal: AbortSignal;
};

/**
 * Creates the Secrets that do not exist. A rehearsal only checks that each Secret exists or is stored. Returns a
 * sentence that describes a failure.
 */
export async function restoreSecrets(
  context: NewClusterContext,
  spec: EtcdClusterSpec,
): Promise<string | undefined> {
  const { namespace, spec: restore } = context.restore;
  const names: Record<SecretState, string[]> = { available: [], missing: [], different: [] };
  try {
    const stored = await decrypt(context);
    for (const secret of clientSecretsOf(restore.clusterName, spec)) {
      const state = await ensureSecret(context, secret, stored[secret.id]);
      const isAccepted =
        state === 'missing'
          ? !restore.dryRun || (secret.keys === undefined && !restore.restoreSecrets)
          : // Each site can have its own server certificate.
            secret.name === spec.security?.tls?.certificateSecret;
      names[isAccepted ? 'available' : state].push(secret.name);
    }
  } catch (error) {
    return error instanceof SecretsError && error.failure.kind === 'forbidden'
      ? `The operator may not manage Secrets in the namespace ${namespace}. Add it to the chart value certificateNamespaces.`
      : `Failed to restore the Secrets of ${restore.clusterName}: ${errorText(error)}.`;
  }
  if (names.different.length > 0) {
    return `Clients could not connect, because Secrets here have other values than the backup: ${names.different.join(', ')}. Delete them to get the stored values. To use their values instead, restore with a spec that names copies of them.`;
  }
  return names.missing.length > 0
    ? `The cluster needs Secrets that are neither stored nor here: ${names.missing.join(', ')}. Use includeSecrets and restoreSecrets, or create those that the spec names.`
    : undefined;
}

type SecretState = 'available' | 'missing' | 'different';

/** @throws SecretsError */
async function ensureSecret(
  { deps: { records }, restore: { namespace, uid, spec }, signal }: NewClusterContext,
  { name, keys }: ClientSecret,
  stored: Content<'secrets'>[string] | undefined,
): Promise<SecretState> {
  // No cluster has this UID, so the Secrets that a deleted cluster still owns count as absent.
  const own = new ClusterSecrets(records, { namespace, name: spec.clusterName, uid });
  const existing = await (keys ? readSecret(records, { namespace, name }, signal) : own.read(name, signal));
  if (stored === undefined) {
    return existing === undefined ? 'missing' : 'available';
  }
  const { data, annotations } = stored;
  if (existing !== undefined) {
    const isSame = Object.entries(data).every(([key, value]) => Object(existing['data'])[key] === value);
    return isSame ? 'available' : 'different';
  }
  if (!spec.dryRun) {
    const labels = keys
      ? {}
      : { ...selectorLabelsOf(spec.clusterName), 'app.kubernetes.io/managed-by': MANAGED_BY };
    const metadata = { namespace, name, labels, ...rotationAnnotationsOf(annotations) };
    await own.write(undefined, { metadata, type: 'Opaque', data }, signal);
  }
  return 'available';
}

async function decrypt({ deps, restore, backup, signal }: NewClusterContext): Promise<Content<'secrets'>> {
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
  { deps, restore, signal }: NewClusterContext,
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
