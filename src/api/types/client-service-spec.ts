/** The client Service settings of an EtcdCluster. See etcd-cluster.ts for how these types are used. */

import type { Annotations } from './kubernetes.ts';

/** Settings for the Service that clients connect to. */
export interface ClientServiceSpec {
  /**
   * The type of the Service.
   * @default "ClusterIP"
   */
  readonly type?: 'ClusterIP' | 'NodePort' | 'LoadBalancer';
  /** Annotations to add to the Service. */
  readonly annotations?: Annotations;
  /**
   * The load balancer implementation to use. Requires type `LoadBalancer`.
   * @assumed the default of the Kubernetes cluster
   * @minLength 1
   * @maxLength 317
   */
  readonly loadBalancerClass?: string;
  /**
   * The client networks that the load balancer accepts traffic from, such as `10.0.0.0/8`. Requires type
   * `LoadBalancer`.
   * @assumed all networks
   * @maxItems 64
   */
  readonly loadBalancerSourceRanges?: readonly NetworkRange[];
  /**
   * The port on each node on which the Service is exposed. Requires type `NodePort` or `LoadBalancer`.
   * @assumed a port that Kubernetes allocates
   * @format int32
   * @minimum 1
   * @maximum 65535
   */
  readonly nodePort?: number;
}

/**
 * A network in CIDR notation.
 * @maxLength 64
 */
export type NetworkRange = string;
