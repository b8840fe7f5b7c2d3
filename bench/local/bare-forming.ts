/** Forms a new bare etcd cluster in either of the two ways that are fast and safe. */
import { clientUrlOf } from '../../src/model/member-names-and-urls.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import { poll } from '../harness/poll.ts';
import type { BareCluster } from './bare-cluster.ts';
import { joinBare } from './bare-membership.ts';

const RETRY_MS = 5;

/** Starts all members in state `new`. Each starts after the previous member answers on its peer port. */
export async function formStatic(cluster: BareCluster, size: number, signal: AbortSignal): Promise<void> {
  const listed = ordinalsBelow(size);
  for (const ordinal of listed) {
    await cluster.startAndWaitForPeerPort({ ordinal, state: 'new', listed }, signal);
  }
  await cluster.waitForClientPort(0, signal);
  cluster.serve(listed);
}

/** Starts a one-member cluster, then joins the other members to it. */
export async function formSeeded(cluster: BareCluster, size: number, signal: AbortSignal): Promise<void> {
  cluster.start({ ordinal: 0, state: 'new', listed: [0] });
  await cluster.waitForClientPort(0, signal);
  cluster.serve([0]);
  await joinBare(cluster, ordinalsBelow(size, 1), signal);
}

/** Waits until member 0 acknowledges a write, which requires quorum. */
export async function waitForFirstWrite(
  { access, names }: Pick<BareCluster, 'access' | 'names'>,
  signal: AbortSignal,
): Promise<void> {
  await poll(RETRY_MS, signal, async () => {
    const answer = await access.keys.put(clientUrlOf(names, 0), 'quorate-bench/formed', 'yes', signal);
    return answer.kind === 'acknowledged';
  });
}
