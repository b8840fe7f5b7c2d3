/** Settings for the Pods of Jobs; see etcd-cluster.ts for how these types are used. */
import type { Labels, PassThrough, TemplateMetadata } from './kubernetes.ts';

/** Settings for the Pods that back up, archive, check, test, restore and defragment. */
export interface JobPodTemplate {
  /** Labels and annotations of the Pods. */
  readonly metadata?: TemplateMetadata;
  /**
   * Nodes that the Pods may run on.
   * @assumed that of the members
   */
  readonly nodeSelector?: Labels;
  /**
   * Affinity of the Pods.
   * @assumed the node affinity of the members
   */
  readonly affinity?: PassThrough;
  /**
   * Taints that the Pods tolerate.
   * @assumed those of the members
   * @maxItems 64
   */
  readonly tolerations?: readonly PassThrough[];
  /**
   * PriorityClass of the Pods.
   * @assumed that of the members
   * @maxLength 253
   */
  readonly priorityClassName?: string;
  /**
   * A part of a Pod spec, merged like `podTemplate.spec` of an EtcdCluster. The container name `job` stands for the main
   * container of every Pod. The names `backup`, `archive`, `check`, `drill`, `restore` and `defrag` apply to one kind of Pod.
   */
  readonly spec?: PassThrough;
}
