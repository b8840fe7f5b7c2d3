import type { PassThrough } from '../api/types/kubernetes.ts';

/**
 * The `nonroot` user of distroless images. Kubernetes changes the ownership of a volume's files only if the volume does
 * not already belong to this group.
 */
const NON_ROOT_ID = 65_532;

/** The Pod settings that the `restricted` Pod Security Standard requires. */
export const POD_SECURITY: PassThrough = {
  runAsNonRoot: true,
  runAsUser: NON_ROOT_ID,
  runAsGroup: NON_ROOT_ID,
  fsGroup: NON_ROOT_ID,
  fsGroupChangePolicy: 'OnRootMismatch',
  seccompProfile: { type: 'RuntimeDefault' },
};
