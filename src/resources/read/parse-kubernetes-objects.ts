/**
 * Reduces live Kubernetes objects to the fields that the plans use, so that the operator needs little memory even with
 * a thousand clusters. Fields with unexpected types are omitted. An object of the wrong kind is read as undefined.
 */

import * as v from 'valibot';
import type {
  ClaimSpec,
  ConfigMap,
  PersistentVolumeClaim,
  Pod,
  PodCondition,
  StatefulSet,
} from '../../adapters/kube/kubernetes-models.ts';
import { maybe, schemaFor } from '../../adapters/kube/object-schema.ts';
import { parseQuantity } from '../../api/quantity.ts';
import { type EtcdVersion, parseEtcdVersion } from '../../model/etcd-version.ts';
import { ordinalOfPodName } from '../../model/member-names-and-urls.ts';
import { MIGRATION_KEY } from '../../model/migration/migration-record.ts';
import { parseWithRestores } from '../../model/restore/config-map-state.ts';
import { AGENT_CONTAINER } from '../agent-container.ts';
import { APPLIED_BY_ANNOTATION, appliedByIn } from '../applied-by-annotation.ts';
import { ARGO_CD_NO_PRUNE_ANNOTATIONS } from '../claim-template.ts';
import { CONFIGURATION_ANNOTATION, parseConfigurationRecord } from '../configuration-record.ts';
import { ETCD_CONTAINER } from '../etcd-container.ts';
import { TLS_ANNOTATION, tlsModeIn } from '../tls-mode.ts';
import { VOLUMES_TO_DELETE_ANNOTATION, volumesToDeleteIn } from '../volumes-to-delete-annotation.ts';
import { readPlacement } from './node-placement.ts';
import type { ObservedClaim, ObservedPod, ObservedRecord, ObservedStatefulSet } from './observed-cluster.ts';
import { findPodProblem } from './why-pod-is-not-running.ts';

/** A Pod without its agent's report. */
export type PodFacts = Omit<ObservedPod, 'agent'>;

/** The name prefixes of a cluster's Pods and PVCs, and the name of the etcd container. */
type ClusterParts = {
  readonly cluster: string;
  /** Such as `data-demo`. */
  readonly claims: string;
  readonly etcdContainer: string;
};

/** The label with the etcd version, on Pods and Pod templates. */
const VERSION_LABEL = 'app.kubernetes.io/version';
const REVISION_LABEL = 'controller-revision-hash';

const text = maybe(v.string());
const texts = maybe(v.record(v.string(), v.string()));
const metadataSchema = v.object({
  name: v.string(),
  uid: v.string(),
  generation: maybe(v.number()),
  creationTimestamp: text,
  deletionTimestamp: text,
  labels: texts,
  annotations: texts,
});

const containers = maybe(v.array(v.object({ name: text, image: text })));

const statefulSetSchema = schemaFor<StatefulSet>()(
  v.object({
    metadata: metadataSchema,
    spec: v.object({
      replicas: maybe(v.number()),
      template: maybe(
        v.object({
          metadata: maybe(v.object({ labels: texts, annotations: texts })),
          spec: maybe(v.object({ containers })),
        }),
      ),
    }),
    status: maybe(v.object({ observedGeneration: maybe(v.number()), updateRevision: text })),
  }),
);

/** Reads a StatefulSet. Its revision is known only after its controller has observed the current template. */
export function readStatefulSet(object: unknown): ObservedStatefulSet | undefined {
  const parsed = v.safeParse(statefulSetSchema, object);
  if (!parsed.success) {
    return undefined;
  }
  const { metadata, spec, status } = parsed.output;
  const isObserved = (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
  const appliedBy = appliedByIn(metadata.annotations?.[APPLIED_BY_ANNOTATION]);
  const configurations = parseConfigurationRecord(metadata.annotations?.[CONFIGURATION_ANNOTATION]);
  return {
    name: metadata.name,
    uid: metadata.uid,
    // The Kubernetes default (apps/v1).
    replicas: spec.replicas ?? 1,
    updateRevision: (isObserved ? status?.updateRevision : undefined) ?? null,
    templateVersion: versionIn(spec.template?.metadata?.labels),
    templateImage: spec.template?.spec?.containers?.find(({ name }) => name === ETCD_CONTAINER)?.image,
    tls: tlsModeIn(spec.template?.metadata?.annotations?.[TLS_ANNOTATION]),
    deleting: isDeleting(metadata),
    volumesToDelete: volumesToDeleteIn(metadata.annotations?.[VOLUMES_TO_DELETE_ANNOTATION]),
    ...(appliedBy === undefined ? {} : { appliedBy }),
    ...(configurations === undefined ? {} : { configurations }),
  };
}

const terminated = maybe(v.object({ reason: text, finishedAt: text }));

const containerStatusSchema = v.object({
  name: v.string(),
  ready: maybe(v.boolean()),
  state: maybe(
    v.object({
      waiting: maybe(v.object({ reason: text, message: text })),
      running: maybe(v.object({})),
      terminated,
    }),
  ),
  lastState: maybe(v.object({ terminated })),
});
const conditionSchema = v.object({
  type: v.string(),
  status: v.string(),
  reason: text,
  message: text,
  lastTransitionTime: text,
});
const podStatusSchema = v.object({
  phase: text,
  reason: text,
  message: text,
  podIP: text,
  conditions: maybe(v.array(conditionSchema)),
  initContainerStatuses: maybe(v.array(containerStatusSchema)),
  containerStatuses: maybe(v.array(containerStatusSchema)),
});

const podSchema = schemaFor<Pod>()(
  v.object({
    metadata: metadataSchema,
    spec: maybe(v.object({ nodeName: text, containers })),
    status: maybe(podStatusSchema),
  }),
);

/** Reads a Pod, or returns undefined if it does not belong to this cluster's StatefulSet. */
export function readPod(object: unknown, parts: ClusterParts): PodFacts | undefined {
  const parsed = v.safeParse(podSchema, object);
  if (!parsed.success) {
    return undefined;
  }

  const { metadata, spec, status } = parsed.output;
  const ordinal = ordinalOfPodName(parts.cluster, metadata.name);
  if (ordinal === undefined) {
    return undefined;
  }

  const etcd = status?.containerStatuses?.find(({ name }) => name === parts.etcdContainer);
  const oomKill = [etcd?.state?.terminated, etcd?.lastState?.terminated].find(
    (end) => end?.reason === 'OOMKilled',
  );
  const hasAgent = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].some(
    ({ name }) => name === AGENT_CONTAINER,
  );
  const image = spec?.containers?.find(({ name }) => name === parts.etcdContainer)?.image;
  const { deletionTimestamp } = metadata;
  const isLost = isNodeLost(status?.conditions ?? []);
  // The API server has validated these fields.
  const placement = readPlacement(object as Pod);
  return {
    name: metadata.name,
    ordinal,
    uid: metadata.uid,
    createdAtMs: Date.parse(metadata.creationTimestamp ?? ''),
    deleting: isDeleting(metadata),
    // Kubernetes sets `deletionTimestamp` to the time of the request plus the grace period.
    ...(deletionTimestamp == null ? {} : { endsByMs: Date.parse(deletionTimestamp) }),
    ready: etcd?.ready === true && !isLost,
    etcdRuns: etcd?.state?.running != null,
    ...(etcd?.ready === true && !hasAgent && { hasNoAgent: true }),
    ...(oomKill?.finishedAt && { oomKillTime: oomKill.finishedAt }),
    revision: metadata.labels?.[REVISION_LABEL],
    version: versionIn(metadata.labels),
    ...(image && { image }),
    tls: tlsModeIn(metadata.annotations?.[TLS_ANNOTATION]),
    nodeName: spec?.nodeName,
    ...(isLost && { isNodeLost: true }),
    ...(placement && { placement }),
    podIP: status?.podIP,
    problem: status == null ? undefined : findPodProblem(status),
  };
}

/**
 * Returns whether the Pod's node is lost. The containers on a lost node keep their last status, so the Pod is marked as
 * not ready while all its containers are ready. A kubelet reports this only for a readiness gate.
 */
function isNodeLost(conditions: readonly PodCondition[]): boolean {
  const [ready, containers] = ['Ready', 'ContainersReady'].map((name) =>
    conditions.find(({ type }) => type === name),
  );
  return (
    ready?.status !== 'True' && ready?.reason !== 'ReadinessGatesNotReady' && containers?.status === 'True'
  );
}

const quantities = maybe(v.object({ storage: maybe(v.union([v.string(), v.number()])) }));
/**
 * Set if a volume is dynamically provisioned for a PVC, but not if the PVC binds an existing volume (Kubernetes 1.22+).
 */
const PROVISIONED = [
  'volume.kubernetes.io/storage-provisioner',
  'volume.beta.kubernetes.io/storage-provisioner',
] as const;
/** Set on a bound PVC that was created without `volumeName`. */
const MATCHED = 'pv.kubernetes.io/bound-by-controller';
const claimSchema = schemaFor<PersistentVolumeClaim>()(
  v.object({
    metadata: metadataSchema,
    spec: maybe(
      v.looseObject({
        volumeName: text,
        storageClassName: text,
        dataSource: maybe(v.object({})),
        dataSourceRef: maybe(v.object({})),
        resources: maybe(v.object({ requests: quantities })),
      }),
    ),
    status: maybe(v.object({ capacity: quantities })),
  }),
);

/** Reads a PVC, or returns undefined if it does not belong to this cluster's StatefulSet. */
export function readClaim(object: unknown, parts: ClusterParts): ObservedClaim | undefined {
  const parsed = v.safeParse(claimSchema, object);
  if (!parsed.success) {
    return undefined;
  }

  const { metadata, spec, status } = parsed.output;
  const ordinal = ordinalOfPodName(parts.claims, metadata.name);
  const hasVolume = spec?.volumeName != null || status?.capacity != null;
  const hasSource = spec?.dataSource != null || spec?.dataSourceRef != null;
  const isProvisioned = PROVISIONED.some((name) => metadata.annotations?.[name] != null);

  return ordinal === undefined
    ? undefined
    : {
        name: metadata.name,
        ordinal,
        uid: metadata.uid,
        deleting: isDeleting(metadata),
        createdAtMs: Date.parse(metadata.creationTimestamp ?? ''),
        isNew: !hasSource && (spec?.volumeName == null || isProvisioned),
        ...(!hasSource && !isProvisioned && metadata.annotations?.[MATCHED] != null
          ? { isMatched: true }
          : {}),
        hasVolume,
        ...(spec?.volumeName && { volumeName: spec.volumeName }),
        ...(hasVolume || spec == null ? {} : { pendingSpec: spec as ClaimSpec }),
        ...(Object.keys(ARGO_CD_NO_PRUNE_ANNOTATIONS).every(
          (name) => metadata.annotations?.[name] !== undefined,
        )
          ? {}
          : { isPrunable: true }),
        ...(spec?.storageClassName == null ? {} : { storageClassName: spec.storageClassName }),
        requestedBytes: bytesIn(spec?.resources?.requests),
        capacityBytes: bytesIn(status?.capacity),
      };
}

const recordSchema = schemaFor<ConfigMap>()(
  v.object({
    metadata: v.object({ resourceVersion: v.string() }),
    data: maybe(v.record(v.string(), v.string())),
  }),
);

/** Reads the formation record from its ConfigMap. Pass undefined if the ConfigMap does not exist. */
export function readRecord(object: unknown): ObservedRecord {
  if (object === undefined) {
    return { kind: 'absent' };
  }
  const parsed = v.safeParse(recordSchema, object);
  if (!parsed.success) {
    return { kind: 'unreadable', why: 'the object is not a ConfigMap' };
  }
  const { data, metadata } = parsed.output;
  const entries = parseWithRestores(data ?? {});
  if ('invalid' in entries) {
    const { invalid: why, invalidKeys, valid } = entries;
    const { record } = valid;
    const isKnown = record !== undefined && !invalidKeys.includes(MIGRATION_KEY);
    return { kind: 'unreadable', why, ...(isKnown && { valid: { ...valid, record } }) };
  }
  const { record: _, ...notes } = data ?? {};
  const { resourceVersion } = metadata;
  return { kind: 'present', ...entries, resourceVersion, ...(Object.keys(notes).length > 0 && { notes }) };
}

function isDeleting({ deletionTimestamp }: v.InferOutput<typeof metadataSchema>): boolean {
  return deletionTimestamp != null;
}

function versionIn(labels: Readonly<Record<string, string>> | null | undefined): EtcdVersion | undefined {
  return parseEtcdVersion(labels?.[VERSION_LABEL] ?? '');
}

function bytesIn(amounts: v.InferOutput<typeof quantities>): number | undefined {
  return amounts?.storage == null ? undefined : parseQuantity(amounts.storage);
}
