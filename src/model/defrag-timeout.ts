/**
 * How long etcd may be unresponsive while it defragments, in seconds. A slow disk took 36 s per GB, so 8 GB, the
 * maximum that etcd recommends, takes 288 s. This value is about twice that. A shorter timeout would make etcd start
 * over.
 */
export const DEFRAG_BLOCKED_SECONDS_MAX = 600;
