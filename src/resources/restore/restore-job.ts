import type { BackupEncryption, BackupStore } from '../../api/types/backup-store.ts';
import type { ResourceRequirements } from '../../api/types/kubernetes.ts';
import type { PodTemplateSpec } from '../../api/types/pod-template-spec.ts';
import type { AppliedObject } from '../applied-object.ts';
import { membersOf } from '../backup/backup-job.ts';
import type { OrderedStore } from '../backup/backup-order.ts';
import type { JobPod } from '../backup/job-pod.ts';
import { type JobSpec, jobSpecOf, jsonVariable } from '../backup/job-pod.ts';
import { API_VOLUME, storeVolumes, tlsVolumes, workVolume } from '../backup/job-volumes.ts';
import { secretSourcesOf } from '../backup/secret-files.ts';
import { identityTemplateOf, storeOf } from '../backup/store-identity.ts';
import { RESTORE_RESOURCES } from '../container-resources.ts';
import { jobPodLabelsOf, MANAGED_BY, restoreLabelsOf } from '../labels.ts';
import type { ResourceSettings } from '../resource-settings.ts';
import type { TlsMode } from '../tls-mode.ts';
import {
  POD_ADDRESS_VARIABLE,
  POD_UID_VARIABLE,
  RESTORE_ORDER_VARIABLE,
  RESTORE_PORT,
  type RestoreOrder,
} from './restore-order.ts';

/** Everything that the objects of one EtcdRestore are built from. */
export type ResolvedRestore = {
  readonly restore: RestoreOrder['restore'];
  /** Undefined where no backup is restored. */
  readonly store: BackupStore | undefined;
  readonly encryption: BackupEncryption | undefined;
  readonly pick: RestoreOrder['pick'];
  readonly target: RestoreOrder['target'];
  readonly isReplacing: boolean;
  /** Without it, the Job gets a ServiceAccount of its own. */
  readonly serviceAccountName?: string | undefined;
  /** The templates of the cluster, the EtcdBackup and the EtcdRestore. */
  readonly templates?: JobPod['templates'];
  /** What the EtcdRestore says of its containers. */
  readonly resources?: ResourceRequirements | undefined;
  readonly cluster: {
    readonly name: string;
    /** etcd's, whose programs make the data. */
    readonly image: string;
    readonly tls: TlsMode;
    readonly podTemplate: PodTemplateSpec | undefined;
    /** What its owner says of etcd's containers. */
    readonly resources?: ResourceRequirements | undefined;
    /** Of its members' volumes, such as `10Gi`: whatever fits there fits twice on one of that size. */
    readonly volumeSize: string;
    readonly storageClassName: string | undefined;
  };
  readonly settings: ResourceSettings;
};

type Job = AppliedObject & { readonly apiVersion: 'batch/v1'; readonly kind: 'Job'; readonly spec: JobSpec };

/** Name of the Job, of its ServiceAccount and of what that may do. */
export function restoreJobNameOf(restore: string): string {
  return `${restore}-restore`;
}

/** On the Job: what its data is built for. If the cluster is upgraded or gets TLS meanwhile, the Job is replaced. */
export const TARGET_ANNOTATION = 'etcd.etcd.io/restore-target';

export function targetDigestOf({ target, cluster }: ResolvedRestore): string {
  return `${target.version} ${target.peerUrl} ${cluster.tls.client}`;
}

/** Who the Job is to the API server, the one thing that it may do there, and the Job itself. */
export function restoreObjects(resolved: ResolvedRestore): readonly AppliedObject[] {
  const { restore } = resolved;
  const metadata = metadataOf(resolved);
  const group = 'rbac.authorization.k8s.io';
  const access: readonly (AppliedObject & Readonly<Record<string, unknown>>)[] = [
    ...(resolved.serviceAccountName === undefined
      ? [{ apiVersion: 'v1', kind: 'ServiceAccount', metadata, automountServiceAccountToken: false }]
      : []),
    {
      apiVersion: `${group}/v1`,
      kind: 'Role',
      metadata,
      rules: restoreRules(restore.name),
    },
    {
      apiVersion: `${group}/v1`,
      kind: 'RoleBinding',
      metadata,
      roleRef: { apiGroup: group, kind: 'Role', name: metadata.name },
      subjects: [{ kind: 'ServiceAccount', name: resolved.serviceAccountName ?? metadata.name }],
    },
  ];
  return [...access, jobOf(resolved)];
}

/** The Job of a restore tells how it goes, and does nothing else. */
export function restoreRules(restore: string) {
  return [
    {
      apiGroups: ['etcd.etcd.io'],
      resources: ['etcdrestores/status'],
      resourceNames: [restore],
      verbs: ['patch'],
    },
  ];
}

function metadataOf({ restore, cluster }: ResolvedRestore): AppliedObject['metadata'] {
  return {
    name: restoreJobNameOf(restore.name),
    namespace: restore.namespace,
    labels: labelsOf(cluster.name),
    ownerReferences: [
      {
        apiVersion: 'etcd.etcd.io/v1alpha1',
        kind: 'EtcdRestore',
        name: restore.name,
        uid: restore.uid,
        controller: true,
        blockOwnerDeletion: false,
      },
    ],
  };
}

function labelsOf(cluster: string): Readonly<Record<string, string>> {
  return { ...restoreLabelsOf(cluster), 'app.kubernetes.io/managed-by': MANAGED_BY };
}

function jobOf(resolved: ResolvedRestore): Job {
  const { cluster, encryption, pick, restore, settings, target } = resolved;
  const isSecure = cluster.tls.client !== 'plain';
  const order: RestoreOrder = {
    restore,
    store: resolved.store === undefined ? null : (storeOf(resolved.store) as OrderedStore),
    secrets: resolved.store === undefined ? [] : secretSourcesOf(resolved.store, encryption),
    isEncrypted: encryption !== undefined,
    pick,
    target,
    isSecure,
    replaces: resolved.isReplacing ? { cluster: cluster.name, members: membersOf(cluster, settings) } : null,
  };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { ...metadataOf(resolved), annotations: { [TARGET_ANNOTATION]: targetDigestOf(resolved) } },
    spec: jobSpecOf({
      task: 'restore',
      labels: jobPodLabelsOf(cluster.name, restoreJobNameOf(restore.name), 'restore'),
      serviceAccount: resolved.serviceAccountName ?? restoreJobNameOf(restore.name),
      environment: [
        jsonVariable(RESTORE_ORDER_VARIABLE, order),
        { name: POD_ADDRESS_VARIABLE, valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
        { name: POD_UID_VARIABLE, valueFrom: { fieldRef: { fieldPath: 'metadata.uid' } } },
      ],
      ports: [{ name: 'data', containerPort: RESTORE_PORT, protocol: 'TCP' }],
      volumes: [
        ...(resolved.store === undefined ? [API_VOLUME] : storeVolumes(resolved.store, encryption)),
        ...tlsVolumes(cluster.name, cluster.tls),
        workVolume(cluster),
      ],
      needs: RESTORE_RESOURCES,
      stated: { own: resolved.resources, ofEtcd: cluster.resources },
      etcdImage: cluster.image,
      podTemplate: cluster.podTemplate,
      templates: [identityTemplateOf(resolved.store), ...(resolved.templates ?? [])],
      settings,
    }),
  };
}
