import type { Scenario } from './cluster-fixture.ts';
import { waitUntilHealthy } from './wait-until-healthy.ts';

/** Stops all members and restarts them with another etcd version, as after a node shutdown during an upgrade. */
export async function changeVersionAtOnce(scenario: Scenario, version: string): Promise<void> {
  await scenario.local().setEtcdVersion(version, scenario.t.signal);
  await scenario.stop();
  await scenario.start();
}

/**
 * Restarts the members with another etcd version one at a time, the leader last. Waits for a healthy cluster each time.
 */
export async function rollVersion(scenario: Scenario, version: string): Promise<void> {
  await scenario.local().setEtcdVersion(version, scenario.t.signal);
  const size = scenario.pods().length;
  const left = new Set(scenario.pods());
  while (left.size > 0) {
    const ordinals = [...left];
    const ordinal = ordinals.find((each) => !isLeader(scenario, each)) ?? ordinals[0] ?? 0;
    left.delete(ordinal);
    await scenario.local().deletePod(ordinal);
    await waitUntilHealthy(scenario, size);
  }
}

function isLeader(scenario: Scenario, ordinal: number): boolean {
  const etcd = scenario.journal.statuses.get(ordinal)?.etcd;
  return etcd !== undefined && etcd.leaderId === etcd.memberId;
}
