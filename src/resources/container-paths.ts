/** The mount paths of volumes, which are the same in the etcd and agent containers. */

/** The member's volume. */
export const VOLUME_PATH = '/var/lib/etcd';

/**
 * The directory of the gate. The entire directory is mounted, so that a pipe created later appears in both containers.
 */
export const GATE_DIRECTORY = '/run/quorate';

/** The named pipe that etcd reads as its configuration file. */
export const GATE_PATH = `${GATE_DIRECTORY}/etcd.yaml`;

/** The mount path of the certificates, with one subdirectory each for client, peer and agent. */
export const TLS_PATH = '/etc/quorate/tls';

/** The mount path of the key that signs JWTs. Only the etcd container has it. */
export const SIGNING_KEY_DIRECTORY = '/etc/quorate/token';

/** The mount path of the credentials for the source of a live migration. */
export const SOURCE_PATH = '/etc/quorate/source';

/** The path at which client libraries expect the ServiceAccount token and the API server's CA certificate. */
export const API_ACCESS_PATH = '/var/run/secrets/kubernetes.io/serviceaccount';

/** The Node.js binary and the main program in the quorate image (see `scripts/image`). */
export const IMAGE_NODE = '/usr/local/bin/node';
export const IMAGE_PROGRAM = '/app/bin/quorate.cjs';
/** The program for Jobs, which the agents and the operator never load. */
export const BACKUP_PROGRAM = '/app/bin/backup.cjs';
