/** The models of @kubernetes/client-node, as the JSON that the API server exchanges. Nothing here exists at run time. */

import type * as k8s from '@kubernetes/client-node';

/**
 * The library represents times as dates, and prefixes reserved words such as `from` with an underscore. An optional field
 * may be undefined, because JSON omits such a field.
 */
type Json<T> = T extends Date
  ? string
  : T extends readonly (infer Item)[]
    ? readonly Json<Item>[]
    : T extends object
      ? {
          readonly [K in keyof T as K extends `_${infer Name}` ? Name : K]:
            | Json<T[K]>
            | (undefined extends T[K] ? undefined : never);
        }
      : T;

export type OwnerReference = Json<k8s.V1OwnerReference>;
export type KubeMetadata = Json<k8s.V1ObjectMeta> & { readonly name: string };

/** The fields that objects of all kinds have. List items have no kind. */
export type KubeObject = {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: KubeMetadata;
};

/** An object that was read from the API server, so it has a UID and a resourceVersion. */
export type LiveObject<T extends KubeObject = KubeObject> = T & {
  readonly metadata: { readonly uid: string; readonly resourceVersion: string };
};

/** The fields that one manager sets with a server-side apply. */
export type PartialObject<T extends KubeObject> = KubeObject & Fields<T>;

type Fields<T> = T extends object ? { readonly [K in keyof T]?: Fields<T[K]> | undefined } : T;

type Model<T> = Omit<Json<T>, keyof KubeObject> & KubeObject;

export type ConfigMap = Model<k8s.V1ConfigMap>;
export type CronJob = Model<k8s.V1CronJob>;
export type Deployment = Model<k8s.V1Deployment>;
export type EndpointSlice = Model<k8s.V1EndpointSlice>;
export type Eviction = Model<k8s.V1Eviction>;
export type Job = Model<k8s.V1Job>;
export type KubeEvent = Model<k8s.CoreV1Event>;
export type KubeNode = Model<k8s.V1Node>;
export type Lease = Model<k8s.V1Lease>;
export type Namespace = Model<k8s.V1Namespace>;
export type NetworkPolicy = Model<k8s.V1NetworkPolicy>;
export type PersistentVolume = Model<k8s.V1PersistentVolume>;
export type PersistentVolumeClaim = Model<k8s.V1PersistentVolumeClaim>;
export type Pod = Model<k8s.V1Pod>;
export type PodDisruptionBudget = Model<k8s.V1PodDisruptionBudget>;
export type Role = Model<k8s.V1Role>;
export type RoleBinding = Model<k8s.V1RoleBinding>;
export type Secret = Model<k8s.V1Secret>;
export type Service = Model<k8s.V1Service>;
export type ServiceAccount = Model<k8s.V1ServiceAccount>;
export type StatefulSet = Model<k8s.V1StatefulSet>;
export type StorageClass = Model<k8s.V1StorageClass>;
export type ValidatingWebhookConfiguration = Model<k8s.V1ValidatingWebhookConfiguration>;

export type AccessReviewSpec = Json<k8s.V1SubjectAccessReviewSpec>;
export type Affinity = Json<k8s.V1Affinity>;
export type ClaimSpec = Json<k8s.V1PersistentVolumeClaimSpec>;
export type ClaimTemplate = Json<k8s.V1PersistentVolumeClaim>;
export type Container = Json<k8s.V1Container>;
export type ContainerResources = Json<k8s.V1ResourceRequirements>;
export type ContainerState = Json<k8s.V1ContainerState>;
export type CronJobSpec = Json<k8s.V1CronJobSpec>;
export type DeleteOptions = Json<k8s.V1DeleteOptions>;
export type EnvVar = Json<k8s.V1EnvVar>;
export type JobSpec = Json<k8s.V1JobSpec>;
export type KubeStatus = Json<k8s.V1Status>;
export type NetworkPolicyPeer = Json<k8s.V1NetworkPolicyPeer>;
export type NetworkPolicyPort = Json<k8s.V1NetworkPolicyPort>;
export type PodCondition = Json<k8s.V1PodCondition>;
export type PodSecurityContext = Json<k8s.V1PodSecurityContext>;
export type PodSpec = Json<k8s.V1PodSpec>;
export type PodStatus = Json<k8s.V1PodStatus>;
export type PodTemplate = Json<k8s.V1PodTemplateSpec>;
export type PodVolume = Json<k8s.V1Volume>;
export type PolicyRule = Json<k8s.V1PolicyRule>;
export type Probe = Json<k8s.V1Probe>;
export type SecurityContext = Json<k8s.V1SecurityContext>;
export type ServicePort = Json<k8s.V1ServicePort>;
export type ServiceSpec = Json<k8s.V1ServiceSpec>;
export type StatefulSetSpec = Json<k8s.V1StatefulSetSpec>;
export type TopologySpreadConstraint = Json<k8s.V1TopologySpreadConstraint>;
export type VolumeMount = Json<k8s.V1VolumeMount>;
export type VolumeProjection = Json<k8s.V1VolumeProjection>;
