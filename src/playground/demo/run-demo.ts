/**
 * Runs a demo from start to finish: the local cluster, a client that writes continuously, the steps, and the final
 * check.
 */
import { createEtcd3Clients } from '../../adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3MemberApi } from '../../adapters/etcd/etcd3-member-api.ts';
import type { MaintenanceApi, MemberApi } from '../../adapters/etcd/member-api.ts';
import { createPeerHttp, type PeerHttp } from '../../adapters/etcd/peer-http.ts';
import { createHttpClient } from '../../runtime/http-client.ts';
import type { AddressBlock } from '../local/cluster-paths-and-addresses.ts';
import { type LocalCluster, startLocalCluster } from '../local/local-cluster.ts';
import type { DemoBackup } from './backup-steps.ts';
import { BackupSteps, type BackupStepsDeps } from './backup-steps.ts';
import { Writer } from './continuous-write-client.ts';
import type { DashboardState } from './dashboard.ts';
import { DemoEventRouter } from './demo-event-router.ts';
import type { DemoReport, StepReport } from './demo-report.ts';
import type { Step } from './demo-steps.ts';
import { memberCountAfter } from './demo-steps.ts';
import type { DemoView } from './demo-view.ts';
import type { KeyValueApi } from './etcd3-key-value-api.ts';
import {
  createEtcd3KeyHistoryApi,
  createEtcd3KeyValueApi,
  type KeyHistoryApi,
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
  readonly steps: readonly Step[];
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

/** The name of the cluster, which is also the prefix of the member names. */
const CLUSTER = 'demo';

/**
 * Runs the demo. All processes are stopped afterward, regardless of the outcome.
 * @throws LocalClusterError the same errors as `startLocalCluster`; the signal's reason if it is aborted
 */
export async function runDemo(
  options: DemoOptions,
  deps: DemoDeps,
  signal: AbortSignal,
): Promise<DemoReport> {
  const start = { atMs: Date.now(), monotonicMs: performance.now() };
  const router = new DemoEventRouter(options.steps, CLUSTER, deps.view, start);
  await using opened = new AsyncDisposableStack();
  const cluster = await startLocalCluster(
    {
      folder: options.folder,
      keep: true,
      name: CLUSTER,
      size: options.size,
      etcdVersion: options.etcdVersion,
      seed: options.seed,
      ...(options.block === undefined ? {} : { block: options.block }),
      agentEntry: deps.agentEntry,
      // Membership calls are counted from the agents' logs.
      agentEnv: { QUORATE_LOG_LEVEL: 'info' },
      onEvent: (event) => router.recordEvent(event),
      onAgentLine: (ordinal, line) => router.recordLogLine(ordinal, line),
    },
    { findEtcd: () => Promise.resolve(deps.etcdPath), environment: deps.environment },
    signal,
  );
  opened.defer(() => stopCluster(cluster, router, options.keep));
  router.watch.start(cluster);
  opened.defer(() => router.watch.stop());
  const parts = partsOf(router, opened);
  const writing = parts.writer.run(parts.stopped.signal);
  opened.defer(async () => {
    parts.stopped.abort();
    await writing;
  });
  deps.view.start(() => dashboardStateOf(cluster, router, parts));
  opened.defer(() => deps.view.stop());
  const { startBackup, recover } = deps;
  const backups = new BackupSteps({ ...parts, cluster, watch: router.watch, startBackup, recover });
  opened.defer(() => backups.stop());
  return await runStepsAndCheck(options, cluster, router, { ...parts, backups }, start.monotonicMs, signal);
}

type Parts = {
  readonly ledger: WriteLedger;
  readonly writer: Writer;
  readonly api: KeyValueApi;
  readonly history: KeyHistoryApi;
  readonly members: MemberApi;
  readonly maintenance: MaintenanceApi;
  readonly peers: PeerHttp;
  readonly stopped: AbortController;
};

function partsOf(router: DemoEventRouter, opened: AsyncDisposableStack): Parts {
  const clients = createEtcd3Clients();
  opened.defer(() => clients.close());
  const http = createHttpClient();
  opened.defer(() => http.close());
  const api = createEtcd3KeyValueApi(clients);
  const ledger = new WriteLedger(performance.now());
  const writer = new Writer({
    api,
    ledger,
    nowMs: () => performance.now(),
    endpoints: () => endpointsOf(router.watch.states),
    onGap: (gapMs) => router.recordGap(gapMs),
    onUnanswered: (endpoint, why) => router.recordUnanswered(endpoint, why),
  });
  return {
    ledger,
    writer,
    api,
    history: createEtcd3KeyHistoryApi(clients),
    members: createEtcd3MemberApi(clients),
    maintenance: createEtcd3MaintenanceApi(clients),
    peers: createPeerHttp(http),
    stopped: new AbortController(),
  };
}

function dashboardStateOf(
  cluster: LocalCluster,
  router: DemoEventRouter,
  { ledger, writer }: Parts,
): DashboardState {
  const nowMs = performance.now();
  const writes = { ...ledger.totals(nowMs), isPaused: writer.isPaused };
  return router.state.toDashboardState(cluster, router.watch.states, writes, nowMs);
}

async function runStepsAndCheck(
  options: DemoOptions,
  cluster: LocalCluster,
  router: DemoEventRouter,
  parts: Parts & { readonly backups: BackupSteps },
  startedMs: number,
  signal: AbortSignal,
): Promise<DemoReport> {
  const { watch, calls } = router;
  const clusterIds = new Set<string>();
  const recordClusterIds = async (): Promise<void> => {
    for (const id of await collectClusterIds({ cluster, watch }, parts.peers, signal)) {
      clusterIds.add(id);
    }
  };
  const deps: RunStepsDeps = {
    ...parts,
    cluster,
    watch,
    calls,
    demoStartedMs: startedMs,
    random: createRandom(options.seed),
    nowMs: () => performance.now(),
    settle: options.settle,
    onProgress: (index, progress) => router.recordProgress(index, progress),
    onDeadline: (deadline) => router.setDeadline(deadline),
    afterStep: recordClusterIds,
  };
  const steps = await runDemoSteps(options.steps, deps, signal);
  const hasFailed = steps.some((step) => step.problem !== null);
  const check = await runFinalCheck(
    { ...parts, cluster, watch, hasFailed },
    memberCountAfter(options.steps, options.size),
    signal,
  );
  await recordClusterIds();
  for (const id of parts.ledger.clusterIds) {
    clusterIds.add(id);
  }
  return reportOf(options, steps, check, [...clusterIds], parts.ledger, performance.now() - startedMs);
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

/** Stops the cluster. Unless the data is kept, it kills etcd instead of waiting for a graceful stop. */
async function stopCluster(cluster: LocalCluster, { watch }: DemoEventRouter, keep: boolean): Promise<void> {
  const stopped = cluster.stop();
  killEtcds(cluster, keep ? [] : watch.states.keys());
  await stopped;
}
