import { checkAccess } from '../adapters/kube/access-review.ts';
import type { ResourceType } from '../adapters/kube/resource-type.ts';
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
  verb: 'create' | 'patch',
  { apiVersion, plural: resource }: Pick<ResourceType, 'apiVersion' | 'plural'>,
  signal: AbortSignal,
): Promise<void> {
  const group = apiVersion.replace(/\/?[^/]+$/, '');
  const review = await checkAccess(transport, { verb, group, resource, namespace }, signal);
  if (review.kind === 'done' && !review.value) {
    throw new CtlError(
      'ACCESS_DENIED',
      `you do not have permission to ${verb} ${resource} in namespace ${namespace}. Ask for the edit role in that namespace.`,
    );
  }
}
