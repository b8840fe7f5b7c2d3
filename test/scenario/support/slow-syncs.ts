import { execFileSync } from 'node:child_process';
import type { TestContext } from 'node:test';
import { startDelayingSyncs } from '../../../bench/harness/delay-syncs.ts';
import type { Scenario } from './cluster-fixture.ts';

/** The reason to skip tests that need slow disks, or false if they can run. */
export const NO_SLOW_SYNCS = hasStrace() ? false : 'delaying disk syncs requires strace';

function hasStrace(): boolean {
  try {
    execFileSync('strace', ['--version'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

/**
 * Delays each fdatasync of the process `pid` by `delayMs`, or only the calls for `file`. The delay ends with the test,
 * or with a call of the returned function.
 */
export function delaySyncs(
  t: Pick<TestContext, 'after'>,
  pid: number,
  delayMs: number,
  file?: string,
): () => Promise<void> {
  const stop = startDelayingSyncs(pid, delayMs, file);
  t.after(stop);
  return stop;
}

export function pidOfEtcd(scenario: Scenario, ordinal: number): number {
  return scenario.local().killContainer(ordinal, 'etcd', 'SIGCONT');
}
