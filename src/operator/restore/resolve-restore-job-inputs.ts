/** Resolves the inputs from which the Job of a restore is built. */

import { missingAuthSettings } from '../../api/existing-auth.ts';
import { parseQuantity } from '../../api/quantity.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import type { EtcdRestoreSpec } from '../../api/types/etcd-restore.ts';
import { isRehearsal } from '../../api/validation/restore-rules.ts';
import { storageClassOf, volumeSizeOf } from '../../api/validation/storage-rules.ts';
import { freshStatus } from '../../cluster/members/member-health.ts';
import { quotaFitting } from '../../model/disk-space-budget.ts';
import { formatEtcdVersion } from '../../model/etcd-version.ts';
import { quotaBytesOf } from '../../resources/diagnosis/suggested-spec-patches.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import type { ResourceSettings } from '../../resources/operator-wide-settings.ts';
import { type CachedRestore, specDigestOf } from '../../resources/read/parse-restore-resource.ts';
import { resolveSpec } from '../../resources/resolve-spec.ts';
import type { ResolvedRestore } from '../../resources/restore/restore-job.ts';
import type { RestoreJobConfig } from '../../resources/restore/restore-job-config.ts';
import {
  type RestoreJobTarget,
  type RestoreProgress,
  restoreInputsOf,
  survivorPickOf,
} from '../../resources/restore/restore-job-inputs.ts';
import { tlsGoalOf } from '../../resources/tls-mode.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { ClusterObservation } from '../cluster/observe/observe-cluster.ts';
import type { ChosenBackup } from './restore-request.ts';

export type RestoreStage = NonNullable<RestoreJobConfig['stage']>;

type ResolveRestoreInput = {
  readonly restore: CachedRestore;
  readonly active: RestoreProgress;
  /** The cluster, or only its future spec if the Job has a `stage`. */
  readonly observed: ClusterObservation | { readonly spec: EtcdClusterSpec; readonly stage: RestoreStage };
  readonly source: ChosenBackup | { readonly survivor: string; readonly maxLearners: number };
  readonly settings: ResourceSettings;
};

/** Returns the resolved restore, or a sentence that says why the cluster's spec cannot be resolved. */
export function resolveRestore({
  restore,
  active,
  observed,
  source: chosen,
  settings,
}: ResolveRestoreInput): ResolvedRestore | string {
  const { spec, uid: restoreUid, name: restoreName, generation, namespace } = restore;
  const name = spec.clusterName;
  const { uid, statefulSet, cluster } =
    'stage' in observed ? { uid: restoreUid, statefulSet: undefined, cluster: observed } : observed;
  if (statefulSet === undefined && active.workload !== undefined) {
    // The spec may have another version or TLS mode than the members, so a Job that runs is kept.
    return `Waiting for the StatefulSet of ${name} to be created again.`;
  }

  const { security, storage, podTemplate } = cluster.spec;
  // A new cluster has no Pods yet, so it uses the TLS mode from its spec.
  const tls = statefulSet?.tls ?? tlsGoalOf(security);

  const resolved = resolveSpec({ name, namespace, uid, spec: cluster.spec }, settings, 'plain');
  if ('reason' in resolved) {
    return resolved.message;
  }

  const target: RestoreJobTarget = {
    names: objectNamesOf(name),
    namespace,
    clusterDomain: settings.clusterDomain,
    tls,
    version: formatEtcdVersion(statefulSet?.templateVersion ?? resolved.version),
    volumeSize: String(volumeSizeOf(storage)),
    quotaBytes: Math.max(quotaBytesOf(cluster.spec), 'stage' in observed ? 0 : retainedQuotaOf(observed)),
    missingAuth: missingAuthOf(spec, cluster.spec),
  };
  const options = { bumpsRevision: spec.bumpRevision ?? true, skipsHashCheck: spec.skipHashCheck ?? false };
  const inherited = 'survivor' in chosen ? undefined : chosen.inherited;

  return {
    restore: { name: restoreName, namespace, uid: restoreUid, generation },
    ...('survivor' in chosen
      ? {
          store: undefined,
          encryption: undefined,
          pick: survivorPickOf(target, chosen.survivor, chosen.maxLearners),
        }
      : chosen),
    serviceAccountName: spec.serviceAccountName ?? inherited?.serviceAccountName,
    templates: [cluster.spec.jobPodTemplate, inherited?.podTemplate, spec.podTemplate],
    isReplacing: spec.restoreType === 'Replace',
    options: {
      ...optionsOf(restore),
      ...('stage' in observed ? { stage: observed.stage } : spec.takeOver && { ownUid: observed.uid }),
    },
    resources: spec.resources,
    ...restoreInputsOf(target, active, options),
    cluster: {
      name,
      image: statefulSet?.templateImage ?? resolved.image,
      tls,
      commonMetadata: cluster.spec.commonMetadata,
      hasNetworkPolicy: security?.networkPolicy,
      podTemplate,
      resources: cluster.spec.resources,
      volumeSize: target.volumeSize,
      storageClassName: storageClassOf(storage),
    },
    settings,
  };
}

function optionsOf({ spec, status, createdAtMs }: CachedRestore): ResolvedRestore['options'] {
  const takesOver = spec.takeOver && (!spec.dryRun || isRehearsal(spec));
  const usesStoredSpec = status.backup !== undefined && spec.clusterTemplate === undefined;
  return {
    ...(isRehearsal(spec) && { rehearsedSinceMs: createdAtMs }),
    ...(spec.restoreSecrets && { restoresSecrets: true }),
    ...(takesOver && { takeoverTime: timestampOf(createdAtMs), specDigest: specDigestOf(spec) }),
    ...(usesStoredSpec && { templateField: 'clusterOverrides' }),
  };
}

/** A database that has outgrown its volume keeps a higher quota than the spec allows now, and so does its restore. */
function retainedQuotaOf(observed: ClusterObservation): number {
  const fitting = quotaFitting(parseQuantity(volumeSizeOf(observed.cluster.spec.storage)) ?? 0);
  const quotas = observed.pods.map((pod) => freshStatus(observed, pod)?.etcd?.quotaBytes ?? 0);
  return Math.max(0, ...quotas.filter((quota) => quota > fitting));
}

function missingAuthOf({ restoreType }: EtcdRestoreSpec, { security }: EtcdClusterSpec): string | undefined {
  const missing = missingAuthSettings(security);
  const field =
    restoreType === 'Replace'
      ? 'spec.security.auth of the EtcdCluster'
      : 'spec.clusterTemplate.security.auth';
  return missing === undefined ? undefined : `add ${JSON.stringify(missing)} to ${field}`;
}
