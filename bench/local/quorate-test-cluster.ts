/** Implements `TestCluster` for quorate, whose agents make all membership changes. */

import { clientUrlOf, memberNameOf, peerUrlOf } from '../../src/model/member-names-and-urls.ts';
import {
  type DesiredMember,
  findMemberProblems,
  verifyMemberLists,
} from '../../src/playground/demo/cluster-health.ts';
import { endpointsOf } from '../../src/playground/demo/member-states.ts';
import { createRandom } from '../../src/playground/demo/random.ts';
import { runStep, type StepDeps } from '../../src/playground/demo/run-step.ts';
import type { LocalCluster } from '../../src/playground/local/local-cluster.ts';
import { signalWithTimeout } from '../../src/runtime/abort-signals.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import type { LocalBenchConfig } from './bench-config.ts';
import { joinTimelinesOf } from './join-timeline.ts';
import { idOf } from './leadership.ts';
import { type QuorateCluster, startQuorateCluster } from './quorate-cluster.ts';
import type { StepTime, TestCluster } from './test-cluster.ts';
import { startTraffic, type Traffic } from './traffic.ts';

/** Starts a cluster of `size` members and waits until it is healthy. */
export async function openQuorateTestCluster(
  config: LocalBenchConfig,
  size: number,
  signal: AbortSignal,
): Promise<TestCluster> {
  const product = await startQuorateCluster(config, size, signal);
  product.watch.start(product.local);
  const { watch, access } = product;
  const traffic = startTraffic(access.keys, () => endpointsOf(watch.states));
  const cluster = toTestCluster(product, traffic);
  try {
    await cluster.untilQuiet(signal);
    return cluster;
  } catch (error) {
    await cluster.close();
    throw error;
  }
}

function toTestCluster(product: QuorateCluster, traffic: Traffic): TestCluster {
  const { local, access, trace } = product;
  const { names } = local.template;
  return {
    names,
    access,
    traffic,
    size: local.replicas,
    scale: async (size, signal) => {
      const added = ordinalsBelow(size, local.replicas());
      const startedMs = trace.begin();
      local.scale(size);
      await product.waitForMembers({ size, without: null }, 0, signal);
      return timeOf(product, startedMs, added);
    },
    loseDisk: async (ordinal, signal) => {
      const through = ordinal === 0 ? 1 : 0;
      const id = await idOf({ names, access }, ordinal, through, signal);
      if (id === undefined) {
        throw new Error(`cannot simulate a lost disk: member ${ordinal} was not found in the member list`);
      }
      const startedMs = trace.begin();
      await local.wipeVolume(ordinal);
      await product.waitForMembers({ size: local.replicas(), without: id }, through, signal);
      return timeOf(product, startedMs, [ordinal]);
    },
    roll: async (signal) => {
      const startedMs = trace.begin();
      await runStep({ kind: 'roll', text: 'roll' }, rollDeps(product, traffic), signal);
      return timeOf(product, startedMs, []);
    },
    untilQuiet: (signal) => waitUntilHealthy(product, signal),
    close: async () => {
      await traffic.stop();
      await product.close();
    },
  };
}

function timeOf({ trace }: QuorateCluster, startedMs: number, ordinals: readonly number[]): StepTime {
  return {
    ms: performance.now() - startedMs,
    joins: joinTimelinesOf(trace.entries, ordinals, startedMs),
  };
}

function rollDeps(product: QuorateCluster, traffic: Traffic): StepDeps {
  const { local, watch, access } = product;
  return {
    cluster: local,
    watch,
    writer: traffic.writer,
    maintenance: access.maintenance,
    random: createRandom(0),
    waitUntilHealthy: (signal) => waitUntilHealthy(product, signal),
    onChosen: () => undefined,
  };
}

/** Detects changes that have no event, such as the first member list after a promotion. */
const POLL_MS = 50;

/** Waits until all desired members serve clients, and all other members and their Pods are gone. */
async function waitUntilHealthy(
  { local, watch, access }: QuorateCluster,
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    const desired = desiredMembersOf(local);
    const missing = findMemberProblems(watch.states, desired);
    if (missing.length === 0 && (await verifyMemberLists(access.members, desired, signal)).kind === 'whole') {
      return;
    }
    if (signal.aborted) {
      throw new Error(`the cluster did not become healthy: ${missing.join('; ')}`);
    }
    await watch.changed(signalWithTimeout(signal, POLL_MS));
  }
}

function desiredMembersOf(local: LocalCluster): readonly DesiredMember[] {
  const { names } = local.template;
  return ordinalsBelow(local.replicas()).map((ordinal) => ({
    ordinal,
    name: memberNameOf(names, ordinal),
    clientUrl: clientUrlOf(names, ordinal),
    peerUrl: peerUrlOf(names, ordinal),
  }));
}
