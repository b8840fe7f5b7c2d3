import type { PodSecurityContext, SecurityContext } from '../adapters/kube/kubernetes-models.ts';

/**
 * The `nonroot` user of distroless images. Kubernetes changes the ownership of a volume's files only if the volume does
 * not already belong to this group.
 */
const NON_ROOT_ID = 65_532;

/** The Pod settings that the `restricted` Pod Security Standard requires. */
export const POD_SECURITY: PodSecurityContext = {
  runAsNonRoot: true,
  runAsUser: NON_ROOT_ID,
  runAsGroup: NON_ROOT_ID,
  fsGroup: NON_ROOT_ID,
  fsGroupChangePolicy: 'OnRootMismatch',
  seccompProfile: { type: 'RuntimeDefault' },
};

/** The container settings that the `restricted` Pod Security Standard requires, plus a read-only root file system. */
export const CONTAINER_SECURITY: SecurityContext = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ['ALL'] },
};
