/**
 * Collects diagnostic data for a reader without access to the cluster. Only the listed data is included, and spec
 * fields that may contain secrets are redacted.
 */

import type { KubeMetadata, NetworkPolicy } from '../../adapters/kube/kubernetes-models.ts';
import type { CommandPrefixes } from '../../resources/diagnosis/patch-command.ts';
import { runDoctorChecks } from '../diagnose/doctor-checks.ts';
import { explain } from '../diagnose/explain-cluster-problems.ts';
import type { Examination } from '../inspect/observed-cluster-state.ts';
import { clusterReportOf } from './status-output-data.ts';

/** Replaces a redacted value, so that the reader can see that the field was set. */
const REDACTED = '(left out)';

/** Fields with free-form user input, such as environment variables, arguments and annotations. */
const MAY_BE_SECRET: ReadonlySet<string> = new Set([
  'annotations',
  'args',
  'command',
  'data',
  'stringData',
  'value',
  'httpHeaders',
]);

export function supportBundle(observation: Examination, programs: CommandPrefixes): object {
  const { cluster, pods, claims, backups, restores, operators, complaints, storageClasses, policies } =
    observation;
  const { name, namespace, uid, generation, creationTimestamp, deletionTimestamp } = cluster.metadata;
  const metadata: KubeMetadata = { name, namespace, uid, generation, creationTimestamp, deletionTimestamp };
  return {
    observedAt: new Date(observation.atMs).toISOString(),
    status: clusterReportOf(observation, observation.atMs),
    why: explain(observation, undefined, programs),
    doctor: runDoctorChecks(observation, programs),
    cluster: { metadata, spec: withoutSecrets(cluster.spec), status: cluster.status },
    pods,
    claims: claims.map(({ pendingSpec: _, ...claim }) => claim),
    backups: backups.map((each) => ({ ...each, spec: withoutSecrets(each.spec) })),
    restores: restores.map(({ status: { backup: _, keys: _keys, ...status }, ...each }) => ({
      ...each,
      spec: withoutSecrets({ ...each.spec, keys: each.spec.keys && { ...each.spec.keys, prefix: REDACTED } }),
      status,
    })),
    operators,
    storageClasses,
    policies: policies?.map(({ metadata, spec }) => ({ name: metadata.name, spec })),
    closingPolicies: (policies ?? []).filter(isDenyAll).map(({ metadata }) => metadata.name),
    complaints,
  };
}

/** Returns a copy with the possibly secret fields redacted. The names of Secrets are kept. */
function withoutSecrets(value: unknown): unknown {
  if (Array.isArray(value)) {
    return value.map(withoutSecrets);
  }
  if (typeof value !== 'object' || value === null) {
    return value;
  }
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [
      name,
      MAY_BE_SECRET.has(name) ? REDACTED : withoutSecrets(each),
    ]),
  );
}

function isDenyAll({ spec }: NetworkPolicy): boolean {
  return (
    Object.keys(spec?.podSelector ?? {}).length === 0 &&
    spec?.policyTypes?.includes('Ingress') === true &&
    !spec.ingress?.length
  );
}
