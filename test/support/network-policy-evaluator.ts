import assert from 'node:assert/strict';
import { evaluateTraffic, type NetworkPod } from '../../src/resources/read/evaluate-network-policies.ts';

/** Returns whether the policies allow a TCP connection. Fails if they leave that open. */
export function isTrafficAllowed(
  policies: readonly unknown[],
  from: NetworkPod,
  to: NetworkPod,
  port: number,
): boolean {
  const verdict = evaluateTraffic(Object(policies), { from, to, port });
  assert.notEqual(verdict, 'unknown');
  return verdict === 'allowed';
}
