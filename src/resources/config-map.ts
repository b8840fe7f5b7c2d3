import type { ConfigMap } from '../adapters/kube/kubernetes-models.ts';
import { type FormationRecord, formatFormationRecord } from '../model/cluster-formation-record.ts';
import { type EtcdVersion, maxLearnersOf } from '../model/etcd-version.ts';
import type { AppliedObject } from './applied-object-types.ts';
import { objectMetadata } from './object-metadata.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

/** The key of the etcd options in the ConfigMap `NAME-config`. */
const OPTIONS_KEY = 'etcd-options.json';

/** The key in the ConfigMap `NAME-formation` from which the agent reads the record. */
const RECORD_KEY = 'record';

/**
 * Builds the ConfigMap that shows the desired etcd options to users and tools. Each Pod uses the options that it was
 * created with. It never has the second owner of a migration, so that it shows how the cluster was deleted.
 */
export function optionsConfigMap(resolved: ResolvedSpec): AppliedObject<ConfigMap> {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: objectMetadata({ ...resolved, migrationOwnerUid: undefined }, resolved.names.config),
    data: { [OPTIONS_KEY]: resolved.options },
  };
}

/**
 * Builds the ConfigMap with the formation record. It is *created* once, and after that only agents write the record.
 * Applying it again would undo their changes. `entries` are additional keys of the ConfigMap.
 */
export function formationConfigMap(
  resolved: ResolvedSpec,
  record: FormationRecord,
  entries: Readonly<Record<string, string>> = {},
): AppliedObject<ConfigMap> {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: objectMetadata(resolved, resolved.names.formation),
    data: { ...entries, [RECORD_KEY]: formatFormationRecord(record) },
  };
}

/**
 * Builds the second owner of a migrating cluster's objects. The garbage collector keeps an object while one owner
 * remains, so a foreground deletion of the EtcdCluster cannot stop members that still vote in the source.
 */
export function migrationOwnerConfigMap(resolved: ResolvedSpec): AppliedObject<ConfigMap> {
  const { ownerReferences: _, ...metadata } = objectMetadata(resolved, resolved.names.migrationOwner);
  const purpose = `Keeps the members of ${resolved.names.cluster} running until the migration has ended. The operator deletes this ConfigMap.`;
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { purpose } };
}

/**
 * Returns the record of a cluster that has never formed. Write it only if it is certain that the cluster never formed.
 * @param clusterUid metadata.uid of the EtcdCluster, or of the StatefulSet if there is no operator
 */
export function unformedRecord(clusterUid: string, version: EtcdVersion): FormationRecord {
  return { phase: 'Unformed', clusterUid, generation: 1, maxLearners: maxLearnersOf(version) };
}
