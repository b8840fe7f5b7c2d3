import type { PassThrough } from '../api/types/kubernetes.ts';

/**
 * The user of distroless images, `nonroot`. Kubernetes only changes the files of a volume if it does not belong to
 * this group yet.
 */
const NON_ROOT_ID = 65_532;

/** What Pod Security's `restricted` asks of each Pod. */
export const POD_SECURITY: PassThrough = {
  runAsNonRoot: true,
  runAsUser: NON_ROOT_ID,
  runAsGroup: NON_ROOT_ID,
  fsGroup: NON_ROOT_ID,
  fsGroupChangePolicy: 'OnRootMismatch',
  seccompProfile: { type: 'RuntimeDefault' },
};
