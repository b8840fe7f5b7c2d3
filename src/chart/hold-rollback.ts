/**
 * Keeps etcd as it is during a rollback that it cannot follow. A hook that failed would keep the parent chart from rolling
 * back, and would lock the release. Helm therefore applies the earlier StatefulSet, but a partition keeps its template
 * from the Pods. The Pods that its size would remove belong to the formation ConfigMap until the size is put back.
 */

import { isDeepStrictEqual } from 'node:util';
import { valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import type { KubeMetadata, LiveObject, Pod, StatefulSet } from '../adapters/kube/kubernetes-models.ts';
import { POD } from '../adapters/kube/resource-type.ts';
import { parseConfigMapEntry } from '../model/stored-format-versioning.ts';
import {
  HOLD_ANNOTATION,
  holdSchema,
  type RollbackHold,
  readRollbackHold,
} from '../resources/chart-annotation.ts';
import { CONFIG_MAP } from '../resources/kubernetes-resource-kinds.ts';
import { everyPodNameOf } from '../resources/object-names.ts';
import { changeSet } from './change-stateful-set.ts';
import type { ChartContext } from './job-context.ts';
import { type ObservedRelease, writeRecordData } from './observe-release.ts';

// Each function returns whether it has made a change, after which the release must be observed again.

/** Takes one step toward holding the rollback. `message` says why etcd cannot follow. */
export async function holdRollback(
  context: ChartContext,
  observed: ObservedRelease,
  message: string,
  signal: AbortSignal,
): Promise<boolean> {
  const { liveSet, liveRecord, livePods, annotation, recorded, pods } = observed;
  const { name, setupJob, size: target } = context.config;
  if (liveSet === undefined || annotation === undefined) {
    return false;
  }

  const before = readRollbackHold(liveSet);
  // A cluster can always stop, and a stopped cluster can only start with all its members.
  const size = target === 0 ? 0 : liveSet.spec?.replicas || (recorded?.size ?? 0);
  const generation = liveSet.metadata.generation ?? 0;
  const partition = everyPodNameOf(name).length;
  const isChanged = liveSet.spec?.updateStrategy?.rollingUpdate?.partition !== partition;
  if (isChanged || !before?.setupJobs.includes(setupJob) || before.size !== size) {
    const template = before?.isInEffect ? before.template : unrecordedTemplateOf(observed);
    const hold: RollbackHold = {
      format: 1,
      setupJobs: before?.isInEffect ? [annotation.setupJob, setupJob] : [setupJob],
      served: before?.isInEffect ? before.served : annotation,
      ...(template && { template: { ...template } }),
      size,
      generation: generation + Number(isChanged),
      message,
    };
    await applyHold(context, liveSet, hold, signal);
    return true;
  }
  if (await copyHold(context, observed, before, signal)) {
    return true;
  }

  const atRisk = pods.filter(({ ordinal }) => ordinal >= target && ordinal < size).map((pod) => pod.name);
  const exposed = livePods.find((pod) => atRisk.includes(pod.metadata.name) && !isSheltered(pod));
  if (exposed === undefined || liveRecord === undefined) {
    return false;
  }
  const { name: record, uid } = liveRecord.metadata;
  await setOwners(
    context,
    exposed,
    [{ apiVersion: 'v1', kind: CONFIG_MAP.kind, name: record, uid, controller: true }],
    signal,
  );
  return true;
}

function applyHold(
  context: ChartContext,
  set: LiveObject<StatefulSet>,
  hold: RollbackHold,
  signal: AbortSignal,
): Promise<void> {
  const rollingUpdate = { partition: everyPodNameOf(context.config.name).length };
  const annotations = { ...set.metadata.annotations, [HOLD_ANNOTATION]: JSON.stringify(hold) };
  return changeSet(
    context,
    set,
    { updateStrategy: { type: 'RollingUpdate', rollingUpdate } },
    signal,
    annotations,
  );
}

function servedTemplateOf({ liveSet, pods }: ObservedRelease) {
  const isRolledOut = pods.every(({ revision }) => revision === liveSet?.status?.updateRevision);
  return isRolledOut && pods.some(({ ready }) => ready) ? liveSet?.spec?.template : undefined;
}

/** A partition selects the last template with which all Pods were ready at once. The data may have outgrown that one. */
function unrecordedTemplateOf(observed: ObservedRelease) {
  const { currentRevision, updateRevision } = observed.liveSet?.status ?? {};
  return currentRevision === updateRevision ? undefined : servedTemplateOf(observed);
}

/** The key of the formation ConfigMap with a copy of the hold. A forced rollback replaces the whole StatefulSet. */
const COPY_KEY = 'chartHold';

function readCopy({ data }: ObservedRelease): RollbackHold | undefined {
  const copy = parseConfigMapEntry(holdSchema, data[COPY_KEY] ?? '');
  return 'invalid' in copy ? undefined : copy;
}

/** The copy has the template in any case, because a partition does not bring back a Pod that was replaced. */
async function copyHold(
  context: ChartContext,
  observed: ObservedRelease,
  { isInEffect: _, ...hold }: RollbackHold & { readonly isInEffect: boolean },
  signal: AbortSignal,
): Promise<boolean> {
  const before = readCopy(observed);
  const template = hold.template ?? servedTemplateOf(observed) ?? before?.template;
  const text = JSON.stringify({ ...hold, template });
  const isOutdated = observed.data[COPY_KEY] !== text;
  if (isOutdated) {
    await writeRecordData(context, observed, { ...observed.data, [COPY_KEY]: text }, signal);
  }
  return isOutdated;
}

/** Puts the hold back after a forced rollback has removed it. */
export async function reinstateHold(
  context: ChartContext,
  observed: ObservedRelease,
  signal: AbortSignal,
): Promise<boolean> {
  const { liveSet, annotation } = observed;
  const copy = readCopy(observed);
  if (
    liveSet === undefined ||
    readRollbackHold(liveSet) ||
    !copy?.setupJobs.includes(annotation?.setupJob ?? '')
  ) {
    return false;
  }
  await applyHold(context, liveSet, copy, signal);
  return true;
}

/** Puts the template of the Pods back after the rollback, if the partition cannot keep it. */
export async function returnTemplate(
  context: ChartContext,
  { liveSet }: ObservedRelease,
  signal: AbortSignal,
): Promise<boolean> {
  const { template } = readRollbackHold(liveSet) ?? {};
  const { template: applied, updateStrategy } = liveSet?.spec ?? {};
  const isReturned = isDeepStrictEqual(template, applied) && !updateStrategy?.rollingUpdate?.partition;
  if (liveSet === undefined || template === undefined || isReturned) {
    return false;
  }
  await changeSet(context, liveSet, { template, updateStrategy: { type: 'RollingUpdate' } }, signal);
  return true;
}

/**
 * Gives the StatefulSet the size that its members need, and then its Pods. `isApplied` is set right after the rollback.
 * Later, a smaller size can be the step of a scale-down.
 */
export async function returnPods(
  context: ChartContext,
  { liveSet, livePods }: ObservedRelease,
  isApplied: boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const { size = 0 } = readRollbackHold(liveSet) ?? {};
  const sheltered = livePods.find(isSheltered);
  if (
    liveSet !== undefined &&
    (liveSet.spec?.replicas ?? 0) < size &&
    (sheltered !== undefined || isApplied)
  ) {
    await changeSet(context, liveSet, { replicas: size }, signal);
    return true;
  }
  if (sheltered !== undefined) {
    await setOwners(context, sheltered, [], signal);
  }
  return sheltered !== undefined;
}

/**
 * Lets Kubernetes replace the Pods again, once the StatefulSet has a template that they can follow. Only a setup Job
 * knows that, because Helm can fail after a hook.
 */
export async function endHold(
  context: ChartContext,
  { liveSet }: ObservedRelease,
  signal: AbortSignal,
): Promise<boolean> {
  const hold = readRollbackHold(liveSet);
  // The Job of the served revision can still run between the hook and the rollback.
  const isBeforeRollback =
    hold?.served.setupJob === context.config.setupJob && hold.generation === liveSet?.metadata.generation;
  if (liveSet === undefined || hold === undefined || isBeforeRollback) {
    return false;
  }
  const { [HOLD_ANNOTATION]: _, ...annotations } = liveSet.metadata.annotations ?? {};
  // Helm removes only the fields that it has applied, and not those of a template that was put back.
  const template = hold.template && context.config.podTemplate;
  const fields = { ...(template && { template }), updateStrategy: { type: 'RollingUpdate' } };
  await changeSet(context, liveSet, fields, signal, annotations);
  return true;
}

/** Prepares a hold for a change that the hook has accepted. */
export async function acceptDuringHold(
  context: ChartContext,
  observed: ObservedRelease,
  signal: AbortSignal,
): Promise<boolean> {
  const { liveSet } = observed;
  const { [COPY_KEY]: copy, ...data } = observed.data;
  if (copy !== undefined) {
    await writeRecordData(context, observed, data, signal);
    return true;
  }

  const { isInEffect: _, ...hold } = readRollbackHold(liveSet) ?? { isInEffect: false, setupJobs: [] };
  // Without Pods, Kubernetes forgets the template that has served, so the partition would select the wrong one.
  if (liveSet?.spec?.replicas === 0) {
    return endHold(context, observed, signal);
  }
  const setupJobs = hold.setupJobs.filter((job) => job !== context.config.setupJob);
  if (liveSet === undefined || setupJobs.length === hold.setupJobs.length) {
    return false;
  }
  const text = JSON.stringify({ ...hold, setupJobs });
  await changeSet(context, liveSet, {}, signal, { ...liveSet.metadata.annotations, [HOLD_ANNOTATION]: text });
  return true;
}

function isSheltered({ metadata }: LiveObject<Pod>): boolean {
  return (
    metadata.ownerReferences?.some(({ kind, controller }) => kind === CONFIG_MAP.kind && controller) === true
  );
}

async function setOwners(
  { api }: ChartContext,
  pod: LiveObject<Pod>,
  ownerReferences: KubeMetadata['ownerReferences'],
  signal: AbortSignal,
): Promise<void> {
  const metadata: KubeMetadata = { ...pod.metadata, ownerReferences };
  valueOrRetry(`Pod ${metadata.name}`, await api.update(POD, { ...pod, metadata }, signal));
}
