import type { Condition } from './types/kubernetes.ts';

/**
 * Returns the `lastTransitionTime` for the condition `next`: `now` if its status changed, and otherwise the previous
 * time.
 */
export function transitionTime(
  before: readonly Condition[] | undefined,
  next: Pick<Condition, 'type' | 'status'>,
  now: string,
): string {
  const last = before?.find(({ type }) => type === next.type);
  return last?.status === next.status ? last.lastTransitionTime : now;
}
