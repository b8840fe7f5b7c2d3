import type { Condition } from './types/kubernetes.ts';

/** Since when a condition has the status that `next` gives it, if it was as in `before`: it moves with a change only. */
export function transitionTime(
  before: readonly Condition[] | undefined,
  next: Pick<Condition, 'type' | 'status'>,
  now: string,
): string {
  const last = before?.find(({ type }) => type === next.type);
  return last?.status === next.status ? last.lastTransitionTime : now;
}
