import { type EtcdVersion, maxLearnersOf } from '../model/etcd-version.ts';
import { type FormationRecord, formatFormationRecord } from '../model/formation-record.ts';
import type { AppliedObject } from './applied-object.ts';
import { objectMetadata } from './object-metadata.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

type ConfigMap = AppliedObject & {
  readonly apiVersion: 'v1';
  readonly kind: 'ConfigMap';
  readonly data: Readonly<Record<string, string>>;
};

/** Key of etcd's options in the ConfigMap `NAME-config`. */
const OPTIONS_KEY = 'etcd-options.json';

/** Key of the record in the ConfigMap `NAME-formation`, by which the agent finds it. */
const RECORD_KEY = 'record';

/** The wanted options of etcd, for people and tools. Each Pod uses those that it was created with. */
export function optionsConfigMap(resolved: ResolvedSpec): ConfigMap {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: objectMetadata(resolved, resolved.names.config),
    data: { [OPTIONS_KEY]: resolved.options },
  };
}

/**
 * The ConfigMap with the formation record. It is *created* once, and from then on only agents write it. Applying it
 * again would undo their changes. `notes` stand beside it.
 */
export function formationConfigMap(
  resolved: ResolvedSpec,
  record: FormationRecord,
  notes: Readonly<Record<string, string>> = {},
): ConfigMap {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: objectMetadata(resolved, resolved.names.formation),
    data: { ...notes, [RECORD_KEY]: formatFormationRecord(record) },
  };
}

/**
 * The record of a cluster that was never formed. It may only be written if that is certain.
 * @param clusterUid metadata.uid of the EtcdCluster, or of the StatefulSet if there is no operator
 */
export function unformedRecord(clusterUid: string, version: EtcdVersion): FormationRecord {
  return { phase: 'Unformed', clusterUid, generation: 1, maxLearners: maxLearnersOf(version) };
}
