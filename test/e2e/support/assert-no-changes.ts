import assert from 'node:assert/strict';
import type { ObservedChange } from './namespace-view.ts';
import type { Testbed, TestNamespace } from './testbed.ts';

/**
 * Watches the namespace for `ms`, and fails if a change occurs for which `matters` returns true. This is the only wait
 * that always takes its full time, because the absence of changes has no event.
 */
export async function assertNoChanges(
  { signal }: Testbed,
  { view }: TestNamespace,
  ms: number,
  matters: (seen: ObservedChange) => boolean,
): Promise<void> {
  const changes: string[] = [];
  const stop = view.onSeen((seen) => {
    if (matters(seen)) {
      const { atMs, kind, name, change } = seen;
      changes.push(`${new Date(atMs).toISOString()} ${kind} ${name} ${change}`);
    }
  });
  const over = Promise.withResolvers<void>();
  const timer = setTimeout(over.resolve, ms);
  const onAbort = (): void => over.reject(new Error('the test ran out of time'));
  signal.addEventListener('abort', onAbort, { once: true });
  await over.promise.finally(() => {
    clearTimeout(timer);
    signal.removeEventListener('abort', onAbort);
    stop();
  });
  assert.deepEqual(changes, [], `unexpected changes within ${ms / 1000} s`);
}
