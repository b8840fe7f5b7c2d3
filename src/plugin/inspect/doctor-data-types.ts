/** The data that `doctor` needs in addition to the observation of a cluster. */
import type { Observation } from './observed-cluster-state.ts';

export type Examination = Observation & {
  /** Recent warnings and errors from etcd's logs. */
  readonly complaints: readonly EtcdLogWarning[];
  /** Undefined if the user cannot list StorageClasses. */
  readonly storageClasses: readonly InspectedStorageClass[] | undefined;
  /** The names of the namespace's NetworkPolicies that deny all ingress to all Pods. */
  readonly closingPolicies: readonly string[];
};

export type EtcdLogWarning = {
  readonly member: string;
  readonly atMs: number;
  readonly message: string;
  /** The underlying system error; empty if the log line has none. */
  readonly error: string;
};

export type InspectedStorageClass = {
  readonly name: string;
  readonly isDefault: boolean;
  readonly canGrow: boolean;
};
