import assert from 'node:assert/strict';
import { LocalClusterError } from '../../../src/playground/local/local-cluster-error.ts';
import { pause } from '../../../src/runtime/abort-signals.ts';
import type { Scenario } from '../support/cluster-fixture.ts';
import type { ScenarioOnDisks } from '../support/power-cuts.ts';
import { delaySyncs, pidOfEtcd } from '../support/slow-syncs.ts';
import type { FaultBurst, RandomFault } from './fault-burst.ts';
import type { PartitionableNetwork } from './partitionable-network.ts';

/** Applies the faults of `burst`. Resolves when all freezes and partitions have ended. */
export async function applyFaultBurst(
  scenario: Scenario,
  network: PartitionableNetwork,
  burst: FaultBurst,
): Promise<void> {
  const pending: Promise<void>[] = [];
  for (const { afterMs, fault } of burst.faults) {
    await pause(afterMs, scenario.t.signal);
    const applied = applyFault(scenario, network, fault).catch(ignoreMissingTarget);
    pending.push(applied);
    if (fault.kind === 'restart-all') {
      await applied;
    }
  }
  await Promise.all(pending);
}

async function applyFault(
  scenario: Scenario,
  network: PartitionableNetwork,
  fault: RandomFault,
): Promise<void> {
  const { signal } = scenario.t;
  switch (fault.kind) {
    case 'kill':
      return signalAll(scenario, fault, 'SIGKILL');
    case 'freeze':
      signalAll(scenario, fault, 'SIGSTOP');
      await pause(fault.forMs, signal);
      return signalAll(scenario, fault, 'SIGCONT');
    case 'cut-off': {
      const reconnect = network.cutOff(
        fault.ordinal,
        scenario.journal.statuses.get(fault.ordinal)?.etcd.memberId ?? undefined,
      );
      await pause(fault.forMs, signal);
      return reconnect();
    }
    case 'delete-pod':
      return scenario.local().deletePod(fault.ordinal, { force: fault.force });
    case 'lose-disk':
      return scenario.local().wipeVolume(fault.ordinal);
    case 'scale':
      return scenario.local().scale(fault.size);
    case 'cut-power':
      return onDisks(scenario).cutPower(...fault.ordinals);
    case 'freeze-disk':
      onDisks(scenario).disk(fault.ordinal).freeze();
      await pause(fault.forMs, signal);
      return onDisks(scenario).disk(fault.ordinal).thaw();
    case 'slow-syncs': {
      const heal = delaySyncs(scenario.t, pidOfEtcd(scenario, fault.ordinal), fault.syncMs);
      await pause(fault.forMs, signal);
      return heal();
    }
    case 'kill-all':
      for (const ordinal of scenario.pods()) {
        signalAll(scenario, { ordinal, containers: ['agent', 'etcd'] }, 'SIGKILL');
      }
      return;
    case 'restart-all':
      await scenario.stop();
      await scenario.start();
  }
}

function onDisks(scenario: Scenario | ScenarioOnDisks): ScenarioOnDisks {
  return 'disk' in scenario ? scenario : assert.fail('this fault needs a cluster on faulty disks');
}

function signalAll(
  scenario: Scenario,
  { ordinal, containers }: Pick<Extract<RandomFault, { kind: 'kill' }>, 'ordinal' | 'containers'>,
  signal: NodeJS.Signals,
): void {
  for (const container of containers) {
    try {
      scenario.kill(ordinal, container, signal);
    } catch (error) {
      ignoreMissingTarget(error);
    }
  }
}

/** Ignores the error of a fault whose target was already removed by another fault. */
function ignoreMissingTarget(error: unknown): void {
  if (!(error instanceof LocalClusterError)) {
    throw error;
  }
}
