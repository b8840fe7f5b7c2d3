/** Annotations by which humans speak to the operator. */

/** Their value is the ID of the cluster whose data is meant, or `true` where there is only one. */
export const ADOPT_ANNOTATION = 'etcd.etcd.io/adopt';
export const DISCARD_ANNOTATION = 'etcd.etcd.io/discard';

/** While it is `true`, a request to delete the cluster is refused. */
export const PROTECTION_ANNOTATION = 'etcd.etcd.io/delete-protection';

/** On a cluster that an EtcdRestore has made: its name. The cluster begins with the data of that restore, or waits for it. */
export const RESTORE_ANNOTATION = 'etcd.etcd.io/restore';

/** On a schedule: the history of an earlier cluster of the same name that is not to be reported or restored. */
export const IGNORE_PREDECESSOR_ANNOTATION = 'etcd.etcd.io/ignore-predecessor';

/** Keeps an EtcdRestore until its result is recorded and its Job is removed. */
export const RESTORE_FINALIZER = 'etcd.etcd.io/restore';
