/** The Pod settings of an EtcdCluster. See etcd-cluster.ts for how these types are used. */
import type {
  EnvironmentVariable,
  Labels,
  LocalReference,
  PassThrough,
  TemplateMetadata,
} from './kubernetes.ts';

/** Settings for the member Pods, in addition to those that the operator sets. */
export interface PodTemplateSpec {
  /** Labels and annotations to add to the Pods. */
  readonly metadata?: TemplateMetadata;
  /** The node selector of the Pods. */
  readonly nodeSelector?: Labels;
  /**
   * The affinity rules of the Pods. They replace the default Pod anti-affinity.
   * @assumed an anti-affinity that prefers a different node for each member
   */
  readonly affinity?: PassThrough;
  /**
   * The tolerations of the Pods.
   * @maxItems 64
   */
  readonly tolerations?: readonly PassThrough[];
  /**
   * The topology spread constraints of the Pods.
   * @assumed the Pods are spread across zones if possible
   * @maxItems 16
   */
  readonly topologySpreadConstraints?: readonly PassThrough[];
  /**
   * The PriorityClass of the Pods.
   * @maxLength 253
   */
  readonly priorityClassName?: string;
  /**
   * The Secrets to use for pulling images.
   * @maxItems 16
   */
  readonly imagePullSecrets?: readonly LocalReference[];
  /**
   * The security context of the Pods. Each field that you set overrides the default for that field.
   * @assumed the settings that the `restricted` Pod Security Standard requires
   */
  readonly securityContext?: PassThrough;
  /**
   * How long a Pod may take to stop, in seconds. A member can use this time, except for the last 2 seconds, to leave
   * the cluster or transfer leadership.
   * @default 60
   * @format int64
   * @minimum 20
   * @maximum 3600
   */
  readonly terminationGracePeriodSeconds?: number;
  /**
   * Environment variables of the etcd containers. `ETCD_*` variables are rejected; set etcd options in `spec.etcd`
   * instead.
   * @listMapKey name
   * @maxItems 64
   */
  readonly env?: readonly EnvironmentVariable[];
  /**
   * A partial Pod spec that is merged into the member Pods as a strategic merge patch, as with `kubectl patch`. Lists
   * such as containers, volumes and environment variables are merged by key. The containers are named `etcd` and
   * `agent`. `$patch: delete` removes a value, and `$patch: replace` replaces it completely. `null` also removes a
   * value, but `kubectl apply` drops `null` values unless you use `--server-side`. Changes to the Pod settings that
   * protect etcd's data, such as the command of the etcd container, are rejected. Backup and restore Jobs inherit from
   * this spec the settings that control on which nodes, and as which user, Pods run.
   */
  readonly spec?: PassThrough;
}
