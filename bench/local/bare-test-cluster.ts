/** Implements `TestCluster` for bare etcd. */
import { clientUrlOf } from '../../src/model/member-names-and-urls.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import { poll } from '../harness/poll.ts';
import { type BareCluster, newBareCluster } from './bare-cluster.ts';
import { formStatic } from './bare-forming.ts';
import { joinBare, replaceBare, shrinkBare } from './bare-membership.ts';
import type { LocalBenchConfig } from './bench-config.ts';
import { idOf, waitForLeaderAmong } from './leadership.ts';
import { waitForDesiredMemberList } from './member-list.ts';
import type { StepTime, TestCluster } from './test-cluster.ts';
import { startTraffic } from './traffic.ts';

const RETRY_MS = 5;

/** Starts a cluster of `size` members and waits until it has formed. */
export async function openBareTestCluster(
  config: LocalBenchConfig,
  size: number,
  signal: AbortSignal,
): Promise<TestCluster> {
  const cluster = await newBareCluster(config);
  try {
    await formStatic(cluster, size, signal);
  } catch (error) {
    await cluster.close();
    throw error;
  }
  return toTestCluster(cluster, size);
}

function toTestCluster(cluster: BareCluster, formedSize: number): TestCluster {
  const { names, access } = cluster;
  const traffic = startTraffic(access.keys, () => cluster.endpoints);
  let size = formedSize;
  /** Removed members exit on their own. This function kills any that are still running, and deletes their data. */
  const removeDepartedMembers = async (): Promise<void> => {
    for (const ordinal of cluster.ordinals.filter((each) => each >= size)) {
      await cluster.killAndWipe(ordinal);
    }
  };
  return {
    names,
    access,
    traffic,
    size: () => size,
    scale: async (desired, signal) => {
      const added = ordinalsBelow(desired, size);
      const isShrinking = desired < size;
      size = desired;
      return timed(async () => {
        await (isShrinking ? shrinkBare(cluster, desired, signal) : joinBare(cluster, added, signal));
        await confirmMemberList(cluster, size, 0, signal);
      });
    },
    loseDisk: async (ordinal, signal) => {
      const through = cluster.ordinals.find((each) => each !== ordinal) ?? 0;
      const id = await idOf(cluster, ordinal, through, signal);
      if (id === undefined) {
        throw new Error(`cannot simulate a lost disk: member ${ordinal} was not found in the member list`);
      }
      return timed(async () => {
        await replaceBare(cluster, ordinal, id, signal);
        await confirmMemberList(cluster, size, through, signal);
      });
    },
    roll: (signal) => timed(() => roll(cluster, signal)),
    untilQuiet: removeDepartedMembers,
    close: async () => {
      await traffic.stop();
      await cluster.close();
    },
  };
}

async function timed(action: () => Promise<void>): Promise<StepTime> {
  const startedMs = performance.now();
  await action();
  return { ms: performance.now() - startedMs, joins: [] };
}

/** Confirms the member list. All changes have already been applied, so the first list should match. */
function confirmMemberList(
  cluster: BareCluster,
  size: number,
  through: number,
  signal: AbortSignal,
): Promise<void> {
  const watchChanges = () => (limitedSignal: AbortSignal) => pause(RETRY_MS, limitedSignal);
  return waitForDesiredMemberList(
    cluster.access,
    cluster.names,
    { size, without: null },
    through,
    watchChanges,
    signal,
  );
}

/**
 * Restarts all members, the leader last. On SIGTERM, etcd transfers leadership as fast as an explicit transfer would.
 */
async function roll(cluster: BareCluster, signal: AbortSignal): Promise<void> {
  const waiting = new Set(cluster.ordinals);
  const listedAll = cluster.ordinals;
  while (waiting.size > 0) {
    const leader = await waitForLeaderAmong(cluster, listedAll, signal);
    const others = [...waiting].filter((ordinal) => ordinal !== leader);
    const next = Math.max(...(others.length > 0 ? others : waiting));
    waiting.delete(next);
    cluster.serve(listedAll.filter((ordinal) => ordinal !== next));
    await cluster.end(next, 'SIGTERM');
    await cluster.startAndWaitForPeerPort({ ordinal: next, state: 'existing', listed: listedAll }, signal);
    await waitUntilCaughtUp(cluster, next, signal);
    cluster.serve(listedAll);
  }
}

/** Uses a linearizable read, which returns only after the member has applied all committed entries. */
async function waitUntilCaughtUp(cluster: BareCluster, ordinal: number, signal: AbortSignal): Promise<void> {
  await cluster.waitForClientPort(ordinal, signal);
  const { members } = cluster.access;
  const url = clientUrlOf(cluster.names, ordinal);
  await poll(RETRY_MS, signal, async () => (await members.listMembers(url, true, signal)).kind !== 'unknown');
}
