import { mayDo, type Wish } from '../adapters/kube/access-review.ts';
import type { Access } from './access.ts';
import { CtlError } from './ctl-error.ts';

/**
 * Asks before anything is begun. Where nobody can tell, it is tried: the API server has the last word anyway.
 *
 * @throws CtlError ACCESS_DENIED
 */
export async function requireRight(
  { transport, namespace }: Pick<Access, 'transport' | 'namespace'>,
  wish: Omit<Wish, 'namespace'>,
  signal: AbortSignal,
): Promise<void> {
  const answer = await mayDo(transport, { ...wish, namespace }, signal);
  if (answer.kind === 'done' && !answer.value) {
    throw new CtlError(
      'ACCESS_DENIED',
      `you may not ${wish.verb} ${wish.resource} in namespace ${namespace}: ask for the role edit there.`,
    );
  }
}
