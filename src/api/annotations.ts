/** Annotations that control the operator, and the restore finalizer. */

/**
 * The value of these two annotations is the cluster ID of the data, or `true` if the volumes hold only one cluster. The
 * first also accepts the name of a Pod, from whose data the cluster is then rebuilt.
 */
export const ADOPT_ANNOTATION = 'etcd.etcd.io/adopt';
export const DISCARD_ANNOTATION = 'etcd.etcd.io/discard';

/** While this annotation is `true`, requests to delete the cluster are denied. */
export const PROTECTION_ANNOTATION = 'etcd.etcd.io/delete-protection';

/** If this annotation is `true`, a migrating cluster is deleted without confirming that its members have left the source. */
export const ABANDON_SOURCE_ANNOTATION = 'etcd.etcd.io/abandon-source';

/** While this annotation is `true`, volumes are replaced without a check that a new volume can be provisioned. */
export const SKIP_VOLUME_CHECK_ANNOTATION = 'etcd.etcd.io/skip-volume-check';

/**
 * On a cluster that an EtcdRestore created: the name of the EtcdRestore. The cluster starts with the restored data, and
 * waits until the data is ready.
 */
export const RESTORE_ANNOTATION = 'etcd.etcd.io/restore';

/** On a scheduled EtcdBackup: the history of an earlier cluster with the same name that is not reported or restored. */
export const IGNORE_PREDECESSOR_ANNOTATION = 'etcd.etcd.io/ignore-predecessor';

/** On a superseded cluster: the time of the takeover mark that the user revokes, so that the cluster stays in use. */
export const REVOKE_TAKEOVER_ANNOTATION = 'etcd.etcd.io/revoke-takeover';

/** Blocks the deletion of an EtcdRestore until its result is recorded and its Job is removed. */
export const RESTORE_FINALIZER = 'etcd.etcd.io/restore';
