import { type AccessReviewRequest, checkAccess } from '../adapters/kube/access-review.ts';
import type { Access } from './connect-to-kubernetes.ts';
import { CtlError } from './plugin-error.ts';

/**
 * Checks an RBAC permission before a command changes anything. If the check itself fails, the command continues,
 * because the API server enforces the permission anyway.
 *
 * @throws CtlError ACCESS_DENIED
 */
export async function requirePermission(
  { transport, namespace }: Pick<Access, 'transport' | 'namespace'>,
  request: Omit<AccessReviewRequest, 'namespace'>,
  signal: AbortSignal,
): Promise<void> {
  const review = await checkAccess(transport, { ...request, namespace }, signal);
  if (review.kind === 'done' && !review.value) {
    throw new CtlError(
      'ACCESS_DENIED',
      `you do not have permission to ${request.verb} ${request.resource} in namespace ${namespace}. Ask for the edit role in that namespace.`,
    );
  }
}
