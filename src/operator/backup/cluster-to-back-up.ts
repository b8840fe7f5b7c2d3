import { storageClassOf, volumeSizeOf } from '../../api/validation/storage-rules.ts';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../model/etcd-version.ts';
import { migrationInEffect, trustedSourceUrls } from '../../model/migration/migration-record.ts';
import { lineageOf } from '../../model/restore-progress-record.ts';
import { clientSecretsOf } from '../../resources/backup/client-secrets.ts';
import type { ResolvedBackup } from '../../resources/backup/resolved-backup-spec.ts';
import { quotaBytesOf } from '../../resources/diagnosis/suggested-spec-patches.ts';
import type { ResourceSettings } from '../../resources/operator-wide-settings.ts';
import { entriesForBackup } from '../../resources/read/observed-cluster.ts';
import { resolveSpec } from '../../resources/resolve-spec.ts';
import { sourceVolumeOf } from '../../resources/source-credentials.ts';
import { PLAIN } from '../../resources/tls-mode.ts';
import type { ClusterObservation } from '../cluster/observe/observe-cluster.ts';

/** Returns what a backup needs to know about its cluster, or undefined while the cluster has nothing to back up. */
export function clusterToBackUp(
  observed: ClusterObservation | undefined,
  settings: ResourceSettings,
): ResolvedBackup['cluster'] | undefined {
  if (observed === undefined || observed.statefulSet === undefined) {
    return undefined;
  }
  const { name, uid, statefulSet, cluster } = observed;
  const record = entriesForBackup(observed.record);
  const version = statefulSet.templateVersion ?? parseEtcdVersion(DEFAULT_ETCD_VERSION);
  if (record?.record.phase !== 'Formed' || record.migration?.state === 'Aborted' || version === undefined) {
    return undefined;
  }

  const { namespace } = observed;
  const resolved = resolveSpec({ name, namespace, uid, spec: cluster.spec }, settings, 'plain');

  const migration = migrationInEffect(record);
  const hasSource = migration !== undefined && trustedSourceUrls(migration).length > 0;
  return 'reason' in resolved
    ? undefined
    : {
        name,
        uid,
        generation: record.record.generation,
        clusterId: record.record.clusterId,
        ...lineageOf(record.restores, record.record.clusterId),
        createdAtMs: Date.parse(cluster.metadata.creationTimestamp ?? '') || 0,
        isHibernated: statefulSet.replicas === 0,
        commonMetadata: cluster.spec.commonMetadata,
        jobPodTemplate: cluster.spec.jobPodTemplate,
        version,
        // While TLS is being enabled, the new Pods also accept plain text, and the old ones accept nothing else.
        tls: observed.pods.some(({ tls }) => tls.client === 'plain') ? PLAIN : statefulSet.tls,
        ...(hasSource
          ? { source: { members: migration.members, volume: sourceVolumeOf(cluster.spec) } }
          : {}),
        podTemplate: cluster.spec.podTemplate,
        resources: cluster.spec.resources,
        secrets: clientSecretsOf(name, cluster.spec),
        image: statefulSet.templateImage ?? resolved.image,
        volumeSize: String(volumeSizeOf(cluster.spec.storage)),
        quotaBytes: quotaBytesOf(cluster.spec),
        storageClassName: storageClassOf(cluster.spec.storage),
      };
}
