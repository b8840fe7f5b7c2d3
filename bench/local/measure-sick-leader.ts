/** Measures how long a leader with a failing disk stays in office, and whether a lease survives that. */

import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { databaseOf } from '../../src/adapters/etcd/read-offline-cluster-metadata.ts';
import { clientUrlOf } from '../../src/model/member-names-and-urls.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import { startDelayingSyncs } from '../harness/delay-syncs.ts';
import { buildFigure, type Figure } from '../harness/figure.ts';
import { type RunContext, runSeries, side } from '../harness/series.ts';
import { allAtMost } from '../harness/target.ts';
import type { LocalBenchConfig } from './bench-config.ts';
import { makeMemberLeader, waitForLeaderAmong } from './leadership.ts';
import { startQuorateCluster } from './quorate-cluster.ts';
import { startTraffic } from './traffic.ts';

const FAULTS = [
  { name: 'syncs of 1 s', delayMs: 1_000, isDatabaseOnly: false },
  { name: 'stalled database syncs', delayMs: 600_000, isDatabaseOnly: true },
] as const;

const LEASE_SECONDS = 30;

/** Long enough for the lease to expire if it is not renewed. */
export const FAULT_MS = 40_000;

type Outcome = { readonly transferMs: number; readonly isLeaseLost: boolean };

export async function measureSickLeader(config: LocalBenchConfig, context: RunContext): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const fault of FAULTS) {
    const runs = await runSeries(context, {
      name: fault.name,
      sides: {
        product: side('quorate', 3 * FAULT_MS, (signal) => runFault(config, fault, true, signal)),
        floor: side('etcd alone', 3 * FAULT_MS, (signal) => runFault(config, fault, false, signal)),
      },
    });
    figures.push(
      buildFigure(`${fault.name}: new leader`, 's', runs, (run) => run.transferMs / 1e3, allAtMost(10, 's')),
      buildFigure('  lease lost', '%', runs, (run) => (run.isLeaseLost ? 100 : 0), allAtMost(0, '%')),
    );
  }
  return figures;
}

async function runFault(
  config: LocalBenchConfig,
  { delayMs, isDatabaseOnly }: (typeof FAULTS)[number],
  hasAgent: boolean,
  signal: AbortSignal,
): Promise<Outcome> {
  await using cleanup = new AsyncDisposableStack();
  const { local, access, waitForMembers, close } = await startQuorateCluster(config, 3, signal);
  cleanup.defer(close);
  const { names, paths } = local.template;
  await waitForMembers({ size: 3, without: null }, 0, signal);
  await makeMemberLeader({ names, access }, [0, 1, 2], 0, signal);

  const clients = createEtcd3Clients();
  cleanup.defer(clients.close);
  const follower = clients.of(clientUrlOf(names, 1));
  const lease = follower.lease(LEASE_SECONDS).on('lost', () => undefined);
  cleanup.defer(() => lease.release());
  await lease.put('leased').value('yes');
  const endpoints = [1, 2].map((ordinal) => clientUrlOf(names, ordinal));
  const traffic = startTraffic(access.keys, () => endpoints);
  cleanup.defer(traffic.stop);

  if (!hasAgent) {
    local.killContainer(0, 'agent', 'SIGSTOP');
    cleanup.defer(() => void local.killContainer(0, 'agent', 'SIGCONT'));
  }
  const { value: transferMs } = await traffic.during(async () => {
    const file = isDatabaseOnly ? databaseOf(paths.dataOf(0)) : undefined;
    await using fault = new AsyncDisposableStack();
    fault.defer(startDelayingSyncs(local.killContainer(0, 'etcd', 'SIGCONT'), delayMs, file));
    const startedMs = performance.now();
    const limited = AbortSignal.any([signal, AbortSignal.timeout(FAULT_MS)]);
    const elapsedMs = await waitForLeaderAmong({ names, access }, [1, 2], limited).then(
      () => performance.now() - startedMs,
      () => FAULT_MS,
    );
    await pause(FAULT_MS - elapsedMs, signal);
    return elapsedMs;
  }, signal);

  return { transferMs, isLeaseLost: (await follower.get('leased').string()) === null };
}
