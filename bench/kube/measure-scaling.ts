import { pause } from '../../src/runtime/abort-signals.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import type { KubeEnvironment } from './environment.ts';

export type ScalingStep = {
  readonly from: number;
  readonly to: number;
  /** From the size change until exactly `to` voters are listed and have started. */
  readonly listedMs: number;
  /** From the size change until, in addition, each member has served a linearizable read. */
  readonly servingMs: number;
  /** From the listing until the status lists those voters. */
  readonly statusLagMs: number;
  /** From the listing until the status reports all members as ready. */
  readonly servingLagMs: number;
  readonly longestGapMs: number;
  /** The longest write gap afterwards, in a period of the same length. */
  readonly undisturbedGapMs: number;
};

const SIZES = [1, 3, 5, 3] as const;

/**
 * Scales one cluster through `SIZES` while a client writes. The cluster first receives so many writes that new members
 * need a snapshot, as in any cluster that is in use.
 */
export async function measureScaling(environment: KubeEnvironment): Promise<readonly ScalingStep[]> {
  const cluster = environment.cluster('quorate');
  const [first, ...others] = SIZES;
  await cluster.create(first);
  const endpoint = await cluster.clientEndpoint();
  await environment.prober.waitUntilHealthy({ door: endpoint, voters: first });
  await environment.prober.throughput([environment.clientUrlOf(`${cluster.name}-0`)]);
  const scaled: ScalingStep[] = [];
  let from: number = first;
  for (const to of others) {
    await environment.waitUntilRunning(cluster.name, from);
    const [times, written] = await environment.prober.whileWriting(endpoint, async () => {
      const editedMs = await cluster.resize(to);
      const listedMs = await environment.prober.waitUntilHealthy({ door: endpoint, voters: to });
      const [reportedMs, ...servedMs] = await Promise.all([
        environment.waitForVotersInStatus(cluster.name, to),
        ...ordinalsBelow(to).map((ordinal) =>
          environment.prober.waitUntilServing({
            base: environment.clientUrlOf(`${cluster.name}-${ordinal}`),
          }),
        ),
      ]);
      return {
        editedMs,
        listedMs,
        servingMs: Math.max(...servedMs),
        reportedMs,
        runningMs: await environment.waitUntilRunning(cluster.name, to),
      };
    });
    const [, undisturbed] = await environment.prober.whileWriting(endpoint, () =>
      pause(times.runningMs - times.editedMs, environment.signal),
    );
    scaled.push({
      from,
      to,
      listedMs: times.listedMs - times.editedMs,
      servingMs: times.servingMs - times.editedMs,
      statusLagMs: Math.max(0, times.reportedMs - times.listedMs),
      servingLagMs: Math.max(0, times.runningMs - times.listedMs),
      longestGapMs: written.longestGapMs,
      undisturbedGapMs: undisturbed.longestGapMs,
    });
    from = to;
  }
  await cluster.remove();
  return scaled;
}
