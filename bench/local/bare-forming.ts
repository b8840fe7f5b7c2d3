/** A new cluster of bare etcds, formed by hand in each of the two fast ways that are correct. */
import { clientUrlOf } from '../../src/model/naming.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import { poll } from '../harness/poll.ts';
import type { BareCluster } from './bare-cluster.ts';
import { joinBare } from './bare-membership.ts';

const RETRY_MS = 5;

/** All members start as `new`, each after the one before it answers on its peer port. */
export async function formStatic(cluster: BareCluster, size: number, signal: AbortSignal): Promise<void> {
  const listed = ordinalsBelow(size);
  for (const ordinal of listed) {
    await cluster.startAndHear({ ordinal, state: 'new', listed }, signal);
  }
  await cluster.untilOpen(0, signal);
  cluster.serve(listed);
}

/** One member starts as `new`, alone; the others join it. */
export async function formSeeded(cluster: BareCluster, size: number, signal: AbortSignal): Promise<void> {
  cluster.start({ ordinal: 0, state: 'new', listed: [0] });
  await cluster.untilOpen(0, signal);
  cluster.serve([0]);
  await joinBare(cluster, ordinalsBelow(size, 1), signal);
}

/** Resolves once a write through the member of ordinal 0 is acknowledged, which takes a quorum. */
export async function untilWritten(
  { access, names }: Pick<BareCluster, 'access' | 'names'>,
  signal: AbortSignal,
): Promise<void> {
  await poll(RETRY_MS, signal, async () => {
    const answer = await access.keys.put(clientUrlOf(names, 0), 'quorate-bench/formed', 'yes', signal);
    return answer.kind === 'acknowledged';
  });
}
