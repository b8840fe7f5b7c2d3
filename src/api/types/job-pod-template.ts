/** Settings for Job Pods. See etcd-cluster.ts for how these types are used. */
import type { Labels, PassThrough, TemplateMetadata } from './kubernetes.ts';

/**
 * Settings for the Pods of backups, continuous backup, backup store checks, restore tests, restores and
 * defragmentation.
 */
export interface JobPodTemplate {
  /** Labels and annotations to add to the Pods. */
  readonly metadata?: TemplateMetadata;
  /**
   * The node selector of the Pods.
   * @assumed inherited from the member Pods
   */
  readonly nodeSelector?: Labels;
  /**
   * The affinity rules of the Pods.
   * @assumed the node affinity of the members
   */
  readonly affinity?: PassThrough;
  /**
   * The tolerations of the Pods.
   * @assumed inherited from the member Pods
   * @maxItems 64
   */
  readonly tolerations?: readonly PassThrough[];
  /**
   * The PriorityClass of the Pods.
   * @assumed inherited from the member Pods
   * @maxLength 253
   */
  readonly priorityClassName?: string;
  /**
   * A partial Pod spec, merged in the same way as `podTemplate.spec` of an EtcdCluster. The container name `job`
   * matches the main container of every Job Pod. The names `backup`, `archive`, `check`, `drill`, `restore` and
   * `defrag` each match the main container of one kind of Pod.
   */
  readonly spec?: PassThrough;
}
