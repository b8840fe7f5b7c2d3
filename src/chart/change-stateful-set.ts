/** The changes that the Jobs make to the StatefulSet, which otherwise belongs to Helm. */

import { isDeepStrictEqual } from 'node:util';
import { failureText, valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import type {
  KubeMetadata,
  LiveObject,
  StatefulSet,
  StatefulSetSpec,
} from '../adapters/kube/kubernetes-models.ts';
import { STATEFUL_SET } from '../resources/kubernetes-resource-kinds.ts';
import { INHERITED_FIELDS } from './config.ts';
import { type ChartContext, FIELD_MANAGER, type JobStepResult, mustSucceed } from './job-context.ts';
import { type ObservedRelease, writeRecordData } from './observe-release.ts';

/** The update strategy with which Kubernetes replaces no Pod. */
export const PAUSED = { type: 'OnDelete' } as const;

/** Without a partition, Kubernetes re-creates a Pod that is deleted during a switch from the old chart's template. */
export const SWITCHING = { type: 'RollingUpdate', rollingUpdate: { partition: 0 } } as const;

/** Changes fields that Helm sets again or leaves alone. After a conflict, the next observation decides again. */
export async function changeSet(
  context: ChartContext,
  set: LiveObject<StatefulSet>,
  fields: Partial<StatefulSetSpec>,
  signal: AbortSignal,
  annotations = set.metadata.annotations,
): Promise<void> {
  const metadata: LiveObject['metadata'] = { ...set.metadata, annotations };
  const changed = await updateSet(
    context,
    { ...set, metadata, spec: set.spec && { ...set.spec, ...fields } },
    signal,
  );
  await releaseFields(context, changed, signal);
}

/**
 * Gives up the ownership of fields, which would make Helm's server-side apply fail, or returns it to `owners`. Returns
 * false on a conflict.
 */
export async function releaseFields(
  context: ChartContext,
  set: LiveObject<StatefulSet> | undefined,
  signal: AbortSignal,
  owners = set?.metadata.managedFields,
): Promise<boolean> {
  if (set?.metadata.managedFields?.some(({ manager }) => manager === FIELD_MANAGER) !== true) {
    return true;
  }
  const managedFields = owners?.filter(({ manager }) => manager !== FIELD_MANAGER);
  const metadata: LiveObject['metadata'] = { ...set.metadata, managedFields };
  return (await updateSet(context, { ...set, metadata }, signal)) !== undefined;
}

async function updateSet(
  { api }: ChartContext,
  set: LiveObject<StatefulSet>,
  signal: AbortSignal,
): Promise<LiveObject<StatefulSet> | undefined> {
  return valueOrRetry(`StatefulSet ${set.metadata.name}`, await api.update(STATEFUL_SET, set, signal));
}

/** The key of the formation ConfigMap that holds the next StatefulSet while the hook replaces the current one. */
const REPLACEMENT_KEY = 'chartStatefulSet';

/** On a StatefulSet that the hook has created: the `claimDigest` of its immutable fields. */
const FIELDS_ANNOTATION = 'etcd.etcd.io/claim-digest';

type Replacement = { readonly format: 1; readonly replaces: string; readonly set: StatefulSet };

/**
 * Returns whether the StatefulSet lacks the immutable fields of the values. If Helm has failed after a replacement, the
 * chart's annotation still describes the earlier fields.
 */
export function needsReplacement(
  { config }: ChartContext,
  { liveSet, annotation }: ObservedRelease,
): boolean {
  const given = liveSet?.metadata.annotations?.[FIELDS_ANNOTATION];
  const current = given ?? annotation?.claimDigest ?? INHERITED_FIELDS;
  return liveSet !== undefined && current !== config.claimDigest;
}

/**
 * Starts to replace the StatefulSet with one that has the immutable fields of the values, and the same Pods. Helm may
 * fail after the hook, so the hook cannot leave the creation to Helm.
 */
export async function beginReplacement(
  context: ChartContext,
  observed: ObservedRelease,
  old: LiveObject<StatefulSet>,
  signal: AbortSignal,
): Promise<void> {
  const { immutableFields, claimDigest } = context.config;
  const { name, namespace, labels, managedFields, uid } = old.metadata;
  const annotations = { ...old.metadata.annotations, [FIELDS_ANNOTATION]: claimDigest };
  const metadata: KubeMetadata = { name, namespace, labels, annotations, managedFields };

  const { template = {} } = old.spec ?? {};
  const podLabels = { ...template.metadata?.labels, ...immutableFields?.selector.matchLabels };
  const isSameTemplate = isDeepStrictEqual(podLabels, template.metadata?.labels);
  const spec = old.spec && {
    ...old.spec,
    ...immutableFields,
    template: { ...template, metadata: { ...template.metadata, labels: podLabels } },
    ...(isSameTemplate ? {} : { updateStrategy: PAUSED }),
  };
  const set: StatefulSet = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec };

  // The API server reports a taken name only after it has admitted the object.
  const trial = await context.api.dryRunCreate(STATEFUL_SET, set, signal);
  if (trial.kind !== 'conflict' && trial.kind !== 'done') {
    throw new Error(
      `the StatefulSet ${name} must be re-created, but Kubernetes would not accept it: ${failureText(trial)}`,
    );
  }
  const replacement: Replacement = { format: 1, replaces: uid, set };
  await writeRecordData(
    context,
    observed,
    { ...observed.data, [REPLACEMENT_KEY]: JSON.stringify(replacement) },
    signal,
  );
}

/** Takes the next step of a replacement, also of one that an earlier hook has begun. Returns undefined if there is none. */
export async function continueReplacement(
  context: ChartContext,
  observed: ObservedRelease,
  signal: AbortSignal,
): Promise<JobStepResult | undefined> {
  const { api, config } = context;
  const { name, namespace } = config;
  const { liveSet, pods, data } = observed;
  const { [REPLACEMENT_KEY]: text, ...others } = data;
  if (text === undefined) {
    return undefined;
  }

  const { replaces: uid, set }: Replacement = JSON.parse(text);
  if (liveSet?.metadata.uid === uid) {
    if (liveSet.metadata.deletionTimestamp === undefined) {
      const options = { uid, propagation: 'Orphan' } as const;
      mustSucceed(
        `delete StatefulSet ${name}`,
        await api.remove(STATEFUL_SET, { namespace, name }, options, signal),
      );
    }
    return { kind: 'again', why: `Waiting for the StatefulSet ${name} to release its Pods.` };
  }
  // Without Pods, nothing needs a StatefulSet before Helm creates it.
  if (liveSet === undefined && pods.length > 0) {
    valueOrRetry(`StatefulSet ${name}`, await api.create(STATEFUL_SET, set, signal));
  } else if (await releaseFields(context, liveSet, signal, set.metadata.managedFields)) {
    await writeRecordData(context, observed, others, signal);
  }
  return { kind: 'again' };
}
