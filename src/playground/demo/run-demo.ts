/**
 * Runs a demo from start to finish: the local cluster, a client that writes continuously, the steps, and the final
 * check.
 */

import { createEtcd3Clients } from '../../adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3MemberApi } from '../../adapters/etcd/etcd3-member-api.ts';
import { createPeerHttp, type PeerHttp } from '../../adapters/etcd/peer-http.ts';
import { createHttpClient } from '../../runtime/http-client.ts';
import type { AddressBlock } from '../local/cluster-paths-and-addresses.ts';
import { startLocalCluster } from '../local/local-cluster.ts';
import { BackupSteps, type BackupStepsDeps, type DemoBackup } from './backup-steps.ts';
import { ContinuousWriteClient } from './continuous-write-client.ts';
import { DEMO_CLUSTER, DemoEventRouter } from './demo-event-router.ts';
import type { DemoReport, StepReport } from './demo-report.ts';
import { type DemoStep, memberCountAfter } from './demo-steps.ts';
import type { DemoView } from './demo-view.ts';
import {
  createEtcd3KeyHistoryApi,
  createEtcd3KeyValueApi,
  type KeyHistoryApi,
  type KeyValueApi,
} from './etcd3-key-value-api.ts';
import { collectClusterIds, type FinalCheck, runFinalCheck } from './final-data-integrity-check.ts';
import { endpointsOf } from './member-states.ts';
import { createRandom } from './random.ts';
import { type RunStepsDeps, runDemoSteps } from './run-demo-steps.ts';
import { killEtcds } from './run-step.ts';
import { WriteLedger } from './write-ledger.ts';

export type DemoOptions = {
  /** The state directory of the cluster. `runDemo` does not remove it. */
  readonly folder: string;
  readonly size: number;
  /** For example, `3.6.16`. */
  readonly etcdVersion: string;
  /** The steps that `planDemoSteps` returned for `size`. */
  readonly steps: readonly DemoStep[];
  readonly seed: number;
  /** See `LocalClusterSettings`. */
  readonly block?: AddressBlock;
  readonly settle: boolean;
  /** Whether the data is needed afterward, in which case etcd is stopped gracefully. */
  readonly keep: boolean;
};

type DemoDeps = {
  readonly etcdPath: string;
  /** See `PodTemplate`. */
  readonly agentEntry: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Starts a continuous backup of the running cluster. */
  readonly startBackup: () => DemoBackup;
  readonly recover: BackupStepsDeps['recover'];
  readonly view: DemoView;
};

/**
 * Runs the demo. All processes are stopped afterward, regardless of the outcome.
 * @throws LocalClusterError the same errors as `startLocalCluster`; the signal's reason if it is aborted
 */
export async function runDemo(
  options: DemoOptions,
  deps: DemoDeps,
  signal: AbortSignal,
): Promise<DemoReport> {
  const router = new DemoEventRouter(options.steps, deps.view);
  const { watch } = router;
  await using opened = new AsyncDisposableStack();

  const cluster = await startLocalCluster(
    {
      ...options,
      keep: true,
      name: DEMO_CLUSTER,
      agentEntry: deps.agentEntry,
      // Membership calls are counted from the agents' logs.
      agentEnv: { QUORATE_LOG_LEVEL: 'info' },
      onEvent: (event) => router.recordEvent(event),
      onAgentLine: (ordinal, line) => router.recordLogLine(ordinal, line),
    },
    { findEtcd: () => Promise.resolve(deps.etcdPath), environment: deps.environment },
    signal,
  );
  opened.defer(() => {
    const stopped = cluster.stop();
    // Unless the data is kept, kill etcd instead of waiting for a graceful stop.
    killEtcds(cluster, options.keep ? [] : watch.states.keys());
    return stopped;
  });

  watch.start(cluster);
  opened.defer(() => watch.stop());
  const parts = { ...startClients(router, opened), cluster, watch };

  deps.view.start(() => router.dashboardState(parts));
  opened.defer(() => deps.view.stop());
  const backups = new BackupSteps({ ...deps, ...parts });
  opened.defer(() => backups.stop());

  return await runStepsAndCheck(options, router, { ...parts, backups }, signal);
}

type Clients = Pick<RunStepsDeps, 'ledger' | 'writer' | 'members' | 'maintenance'> & {
  readonly api: KeyValueApi;
  readonly history: KeyHistoryApi;
  readonly peers: PeerHttp;
};

/** Creates the clients of the cluster and starts the writer. They stop when `opened` is disposed of. */
function startClients(router: DemoEventRouter, opened: AsyncDisposableStack): Clients {
  const clients = opened.adopt(createEtcd3Clients(), (each) => each.close());
  const http = opened.adopt(createHttpClient(), (each) => each.close());
  const api = createEtcd3KeyValueApi(clients);
  const ledger = new WriteLedger(performance.now());
  const writer = new ContinuousWriteClient({
    api,
    ledger,
    nowMs: () => performance.now(),
    endpoints: () => endpointsOf(router.watch.states),
    onGap: (gapMs) => router.recordGap(gapMs),
    onUnanswered: (endpoint, why) => router.recordUnanswered(endpoint, why),
  });
  const stopping = new AbortController();
  const writing = writer.run(stopping.signal);
  opened.defer(() => {
    stopping.abort();
    return writing;
  });
  return {
    ledger,
    writer,
    api,
    history: createEtcd3KeyHistoryApi(clients),
    members: createEtcd3MemberApi(clients),
    maintenance: createEtcd3MaintenanceApi(clients),
    peers: createPeerHttp(http),
  };
}

async function runStepsAndCheck(
  options: DemoOptions,
  router: DemoEventRouter,
  parts: Clients & Pick<RunStepsDeps, 'cluster' | 'watch' | 'backups'>,
  signal: AbortSignal,
): Promise<DemoReport> {
  const seenIds: string[] = [];
  const recordClusterIds = async (): Promise<void> => {
    seenIds.push(...(await collectClusterIds(parts, parts.peers, signal)));
  };
  const deps: RunStepsDeps = {
    ...parts,
    calls: router.calls,
    demoStartedMs: router.startedMs,
    random: createRandom(options.seed),
    nowMs: () => performance.now(),
    settle: options.settle,
    onProgress: (index, progress) => router.recordProgress(index, progress),
    onDeadline: (deadline) => {
      router.deadline = deadline;
    },
    afterStep: recordClusterIds,
  };

  const steps = await runDemoSteps(options.steps, deps, signal);
  const hasFailed = steps.some((step) => step.problem !== null);

  const size = memberCountAfter(options.steps, options.size);
  const check = await runFinalCheck({ ...parts, hasFailed }, size, signal);

  await recordClusterIds();
  const clusterIds = [...new Set([...seenIds, ...parts.ledger.clusterIds])];
  return reportOf(options, steps, check, clusterIds, parts.ledger, performance.now() - router.startedMs);
}

function reportOf(
  options: DemoOptions,
  steps: readonly StepReport[],
  check: FinalCheck,
  clusterIds: readonly string[],
  ledger: WriteLedger,
  tookMs: number,
): DemoReport {
  const { acknowledged, unanswered, longestGapMs, longestWakeMs } = ledger.totals(performance.now());
  const { problems: found, ...checked } = check;

  const expectedIds =
    1 +
    steps.filter(
      ({ problem }, index) =>
        problem === null && ['restore', 'recover'].includes(options.steps[index]?.kind ?? ''),
    ).length;
  const problems = [
    ...steps.flatMap((step) => step.problem ?? []),
    ...(steps.length < options.steps.length
      ? [`${options.steps.length - steps.length} step(s) were skipped`]
      : []),
    ...(acknowledged === 0 ? ['no write was ever acknowledged'] : []),
    ...(clusterIds.length === expectedIds
      ? []
      : [`expected ${expectedIds} cluster ID(s), but saw ${clusterIds.length}`]),
    ...found,
  ];

  return {
    ok: problems.length === 0,
    acknowledged,
    unanswered,
    ...checked,
    clusterIds,
    etcdVersion: options.etcdVersion,
    longestWriteGapMs: Math.round(longestGapMs),
    longestWakeMs: Math.round(longestWakeMs),
    seconds: Math.round(tookMs) / 1000,
    size: options.size,
    seed: options.seed,
    steps,
    problems,
  };
}
