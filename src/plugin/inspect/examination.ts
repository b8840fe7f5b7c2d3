/** What `doctor` looks at beside all that is seen of a cluster. */
import type { Observation } from './observation.ts';

export type Examination = Observation & {
  /** What etcd itself complains of, lately. */
  readonly complaints: readonly EtcdComplaint[];
  /** Undefined: they may not be read. */
  readonly storageClasses: readonly SeenStorageClass[] | undefined;
  /** NetworkPolicies of the namespace that let nobody in to any Pod. */
  readonly closingPolicies: readonly string[];
};

export type EtcdComplaint = {
  readonly member: string;
  readonly atMs: number;
  readonly message: string;
  /** What caused it, in the words of the system; empty if it is not said. */
  readonly error: string;
};

export type SeenStorageClass = {
  readonly name: string;
  readonly isDefault: boolean;
  readonly canGrow: boolean;
};
