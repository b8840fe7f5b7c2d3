import type { Job, PolicyRule } from '../../adapters/kube/kubernetes-models.ts';
import type { BackupEncryption, BackupStore } from '../../api/types/backup-store.ts';
import type { ResourceRequirements, TemplateMetadata } from '../../api/types/kubernetes.ts';
import type { PodTemplateSpec } from '../../api/types/pod-template-spec.ts';
import type { AppliedObject } from '../applied-object-types.ts';
import { membersOf } from '../backup/backup-job.ts';
import { jobRbacObjects } from '../backup/backup-rbac.ts';
import { secretSourcesOf } from '../backup/credential-mount-paths.ts';
import type { JobPod } from '../backup/job-pod.ts';
import { jobSpecOf, jsonVariable, withPodSettings } from '../backup/job-pod.ts';
import { API_VOLUME, storeVolumes, tlsVolumes, workVolume } from '../backup/job-volumes.ts';
import { identityTemplateOf, storeOf } from '../backup/pod-cloud-identity.ts';
import type { StoreConfig } from '../backup/store-config.ts';
import { BACKUP_PROGRAM, IMAGE_NODE } from '../container-paths.ts';
import { RESTORE_RESOURCES } from '../container-resources.ts';
import { jobPodLabelsOf, MANAGED_BY, restoreLabelsOf } from '../labels.ts';
import { jobPolicy } from '../network-policy.ts';
import { withCommonMetadata } from '../object-metadata.ts';
import type { ResourceSettings } from '../operator-wide-settings.ts';
import type { TlsMode } from '../tls-mode.ts';
import {
  POD_ADDRESS_VARIABLE,
  POD_UID_VARIABLE,
  RESTORE_CONFIG_VARIABLE,
  RESTORE_PORT,
  type RestoreJobConfig,
} from './restore-job-config.ts';
import { RESTORE_KEYS_TASK, RESTORE_KEYS_VARIABLE, type RestoreKeysRequest } from './restore-keys-request.ts';

/** All inputs for building the objects of one EtcdRestore. */
export type ResolvedRestore = {
  readonly restore: RestoreJobConfig['restore'];
  /** Undefined if the data does not come from a backup. */
  readonly store: BackupStore | undefined;
  readonly encryption: BackupEncryption | undefined;
  readonly pick: RestoreJobConfig['pick'];
  readonly pinned?: RestoreJobConfig['pinned'] | undefined;
  readonly target: RestoreJobConfig['target'];
  readonly snapshot?: RestoreJobConfig['snapshot'];
  /** Whether the cluster exists. */
  readonly isReplacing: boolean;
  /** Set if the Job restores keys instead of serving the data. */
  readonly keys?: RestoreKeysRequest;
  readonly options?: Pick<
    RestoreJobConfig,
    | 'stage'
    | 'rehearsedSinceMs'
    | 'restoresSecrets'
    | 'takeoverTime'
    | 'specDigest'
    | 'ownUid'
    | 'templateField'
  >;
  /** If not set, a ServiceAccount is created for the Job. */
  readonly serviceAccountName?: string | undefined;
  /** The templates of the cluster, the EtcdBackup and the EtcdRestore. */
  readonly templates?: JobPod['templates'];
  /** The resources that the EtcdRestore sets for its containers. */
  readonly resources?: ResourceRequirements | undefined;
  readonly cluster: {
    readonly name: string;
    /** The etcd image, whose binaries build the restored data. */
    readonly image: string;
    readonly tls: TlsMode;
    readonly commonMetadata?: TemplateMetadata | undefined;
    readonly hasNetworkPolicy?: boolean | undefined;
    readonly podTemplate: PodTemplateSpec | undefined;
    /** The resources that the user set for the etcd containers. */
    readonly resources?: ResourceRequirements | undefined;
    /**
     * The size of the member volumes, such as `10Gi`. A work volume of the same size holds two copies of the database.
     */
    readonly volumeSize: string;
    readonly storageClassName: string | undefined;
  };
  readonly singleNodeClaim?: JobPod['singleNodeClaim'];
  readonly settings: ResourceSettings;
};

/** Returns the name of the restore Job, and of its ServiceAccount, Role and RoleBinding. */
export function restoreJobNameOf(restore: string): string {
  return `${restore}-restore`;
}

/** Returns the command that repeats a restore under a new name. Further flags change the request. */
export function repeatCommandOf(
  { namespace, name }: { readonly namespace: string; readonly name: string },
  cluster: string,
): string {
  return `kubectl etcd restore ${cluster} -n ${namespace} --like ${name}`;
}

/** On the Job: the target that the data is built for. The Job is replaced if the cluster is upgraded or enables TLS. */
export const TARGET_ANNOTATION = 'etcd.etcd.io/restore-target';

export function targetDigestOf({ target, cluster, options }: ResolvedRestore): string {
  return options?.stage ?? `${target.version} ${target.peerUrl} ${cluster.tls.client}`;
}

/** Builds the ServiceAccount, Role, RoleBinding and Job of a restore, and a NetworkPolicy if its cluster has none yet. */
export function restoreObjects(resolved: ResolvedRestore): readonly AppliedObject[] {
  const { restore, cluster, serviceAccountName, isReplacing } = resolved;
  const metadata = restoreMetadata(resolved);
  const podLabels = jobPodLabelsOf(cluster.name, metadata.name, 'restore');
  return [
    ...jobRbacObjects(metadata, serviceAccountName, restoreRules(restore.name)),
    ...(cluster.hasNetworkPolicy && !isReplacing
      ? [jobPolicy({ ...metadata, name: `${restore.name}.restore` }, podLabels, [])]
      : []),
    restoreJob(resolved),
  ];
}

/** Returns the RBAC rules of a restore Job, which may only report its status. */
export function restoreRules(restore: string): readonly PolicyRule[] {
  return [
    {
      apiGroups: ['etcd.etcd.io'],
      resources: ['etcdrestores/status'],
      resourceNames: [restore],
      verbs: ['patch'],
    },
  ];
}

type RestoreOfCluster = Pick<ResolvedRestore, 'restore'> & {
  readonly cluster: Pick<ResolvedRestore['cluster'], 'name' | 'commonMetadata'>;
};

export function restoreMetadata({ restore, cluster }: RestoreOfCluster): AppliedObject['metadata'] {
  return {
    name: restoreJobNameOf(restore.name),
    namespace: restore.namespace,
    ...withCommonMetadata({ labels: labelsOf(cluster.name) }, cluster.commonMetadata),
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

export function restoreJob(resolved: ResolvedRestore): AppliedObject<Job> {
  const { cluster, encryption, pick, restore, settings, target, options } = resolved;
  const buildsData = options?.stage !== 'inspect';
  const isSecure = cluster.tls.client !== 'plain';
  const config: RestoreJobConfig = {
    restore,
    store: resolved.store === undefined ? null : (storeOf(resolved.store) as StoreConfig),
    secrets: resolved.store === undefined ? [] : secretSourcesOf(resolved.store, encryption),
    isEncrypted: encryption !== undefined,
    pick,
    pinned: resolved.pinned,
    selectWith: resolved.keys ? '--history ' : `${repeatCommandOf(restore, cluster.name)} --history `,
    targetFolder: `${restore.namespace}/${cluster.name}/`,
    target,
    snapshot: resolved.snapshot,
    ...options,
    isSecure,
    replaces: resolved.isReplacing ? { cluster: cluster.name, members: membersOf(cluster, settings) } : null,
  };

  return withPodSettings({
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      ...restoreMetadata(resolved),
      annotations: { ...cluster.commonMetadata?.annotations, [TARGET_ANNOTATION]: targetDigestOf(resolved) },
    },
    spec: jobSpecOf({
      task: 'restore',
      ...(resolved.keys && { command: [IMAGE_NODE, BACKUP_PROGRAM, RESTORE_KEYS_TASK] }),
      labels: jobPodLabelsOf(cluster.name, restoreJobNameOf(restore.name), 'restore'),
      serviceAccount: resolved.serviceAccountName ?? restoreJobNameOf(restore.name),
      environment: [
        jsonVariable(RESTORE_CONFIG_VARIABLE, config),
        ...(resolved.keys ? [jsonVariable(RESTORE_KEYS_VARIABLE, resolved.keys)] : []),
        { name: POD_ADDRESS_VARIABLE, valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
        { name: POD_UID_VARIABLE, valueFrom: { fieldRef: { fieldPath: 'metadata.uid' } } },
      ],
      ports: [{ name: 'data', containerPort: RESTORE_PORT, protocol: 'TCP' }],
      volumes: [
        ...(resolved.store === undefined ? [API_VOLUME] : storeVolumes(resolved.store, encryption)),
        ...(options?.stage === undefined ? tlsVolumes(cluster.name, cluster.tls) : []),
        ...(buildsData ? [workVolume(cluster)] : []),
      ],
      defaultResources: RESTORE_RESOURCES,
      configuredResources: { own: resolved.resources, etcd: cluster.resources },
      ...(buildsData ? { etcdImage: cluster.image } : {}),
      singleNodeClaim: resolved.singleNodeClaim,
      commonMetadata: cluster.commonMetadata,
      podTemplate: cluster.podTemplate,
      templates: [identityTemplateOf(resolved.store), ...(resolved.templates ?? [])],
      settings,
    }),
  });
}
