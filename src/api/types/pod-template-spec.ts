/** What an EtcdCluster says of its Pods; see etcd-cluster.ts for how these types are used. */
import type {
  EnvironmentVariable,
  Labels,
  LocalReference,
  PassThrough,
  TemplateMetadata,
} from './kubernetes.ts';

/** What the members' Pods get beside what the operator sets. */
export interface PodTemplateSpec {
  /** Labels and annotations of the Pods. */
  readonly metadata?: TemplateMetadata;
  /** Nodes the Pods may run on. */
  readonly nodeSelector?: Labels;
  /**
   * Affinity of the Pods.
   * @assumed apart from each other by node, if possible
   */
  readonly affinity?: PassThrough;
  /**
   * Taints the Pods tolerate.
   * @maxItems 64
   */
  readonly tolerations?: readonly PassThrough[];
  /**
   * How the Pods are spread.
   * @assumed over zones, if possible
   * @maxItems 16
   */
  readonly topologySpreadConstraints?: readonly PassThrough[];
  /**
   * PriorityClass of the Pods.
   * @maxLength 253
   */
  readonly priorityClassName?: string;
  /**
   * Secrets to pull images with.
   * @maxItems 16
   */
  readonly imagePullSecrets?: readonly LocalReference[];
  /**
   * Security context of the Pods, laid over the assumed one.
   * @assumed what Pod Security's `restricted` wants
   */
  readonly securityContext?: PassThrough;
  /**
   * Seconds a Pod has to stop; half of them may be spent on leaving.
   * @default 60
   * @format int64
   * @minimum 20
   * @maximum 3600
   */
  readonly terminationGracePeriodSeconds?: number;
  /**
   * Environment of the etcd containers; `ETCD_*` is refused, since `etcd` above is the place for options.
   * @listMapKey name
   * @maxItems 64
   */
  readonly env?: readonly EnvironmentVariable[];
  /**
   * A piece of a Pod's spec, merged into that of the Pods as `kubectl patch` does it: lists by their keys, such as the
   * names of containers, volumes and variables. The containers are `etcd` and `agent`. `$patch: delete` removes, and
   * `$patch: replace` keeps nothing of what was there; `null` removes, too, but `kubectl apply` drops it without
   * `--server-side`. What keeps the data safe is refused by name. Jobs of backups and restores take from it where, and as
   * which user, Pods run.
   */
  readonly spec?: PassThrough;
}
