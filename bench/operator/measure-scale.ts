/** Measures one operator with many clusters: the time until all are ready, the idle cost, edits, and a restart. */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../src/adapters/kube/http-transport.ts';
import { signalWithTimeout } from '../../src/runtime/abort-signals.ts';
import { startFakeKubernetes } from '../../test/support/fake-kubernetes.ts';
import { claimLoopbackAddresses } from '../../test/support/loopback-address.ts';
import { type RealApiServer, startRealApiServer } from '../../test/support/real-api-server.ts';
import { createRealApiClient } from '../../test/support/real-api-server-client.ts';
import { installKinds } from '../../test/support/real-api-server-kinds.ts';
import { readProcessUsage } from '../harness/process-usage.ts';
import { round } from '../harness/statistics.ts';
import {
  countRunningEvents,
  createClusters,
  createNamespaces,
  editCluster,
  measureEdits,
  SIZE,
  secureContextOf,
} from './cluster-objects.ts';
import { breakCluster, type Fleet, measureDetectionInRollout } from './measure-detection.ts';
import {
  measureQuiet,
  type OperatorLoad,
  type QuietLoad,
  readOperatorLoad,
  waitUntilIdle,
  waitUntilLeader,
  waitUntilReconciled,
} from './operator-load.ts';
import { type OperatorProcess, startOperatorProcess } from './operator-process.ts';
import { createReadinessTracker, type ReadinessTracker } from './readiness-tracker.ts';

export type ScaleOptions = {
  readonly clusters: number;
  /** Whether some clusters have TLS, and some have a backup schedule. */
  readonly isVaried: boolean;
  readonly program: string;
  /** Node flags for the operator process. */
  readonly flags: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The duration of the idle measurement. */
  readonly quietSeconds: number;
  readonly log: (line: string) => void;
  /** Called with the operator's PID when all clusters are ready and the operator is idle. */
  readonly onAllReady: (pid: number) => void;
};

type Percentiles = { readonly median: number; readonly p99: number };

export type ScaleFigures = {
  /** Whether the figures are those of the bundle in `--baseline`. */
  readonly isBaseline?: boolean;
  readonly clusters: number;
  readonly residentMBEmpty: number;
  /** From the creation of the first cluster until all clusters are ready. */
  readonly allRightSeconds: number;
  /** Per cluster, from its creation until it is ready. */
  readonly rightSeconds: Percentiles;
  readonly created: OperatorLoad;
  /** The number of clusters that have a PhaseChanged Event for Running. */
  readonly runningTold: number;
  /** CPU seconds of the servers and the fake controllers (`played`) during the creation, by process name. */
  readonly elsewhere: Readonly<Record<string, number>>;
  readonly quiet: QuietLoad;
  /** From an edit of one cluster, while all others exist, until its status reflects the edit. */
  readonly editSeconds: Percentiles;
  readonly restarted: OperatorLoad & {
    /** Until every cluster has been reconciled and the queue is empty. */
    readonly passedSeconds: number;
    /** Until all clusters are ready, including those that were edited while the operator was down. */
    readonly allRightSeconds: number;
    readonly edited: number;
    /** Until the status of a cluster that broke while the operator was down shows the failure. */
    readonly detectedSeconds: number;
  };
  /** From the failure of a cluster, while nearly all others roll, until its status shows the failure. */
  readonly detectedInRolloutSeconds: number;
};

type Environment = Fleet & {
  /** Starts an operator, which is killed when the environment is cleaned up. */
  readonly start: () => OperatorProcess;
  /** Errors of the fake controllers, by cluster. */
  readonly fakeErrors: ReadonlyMap<string, unknown>;
};

const EDITS = 20;
const FAKE_CONTROLLER_WORKERS = 8;
const ALL_MS_MAX = 3 * 3_600_000;
/** The clusters that break during the mass rollout. One more breaks during the restart. */
const VICTIMS = 3;

export async function measureScale(options: ScaleOptions, interrupted: AbortSignal): Promise<ScaleFigures> {
  await using cleanup = new AsyncDisposableStack();
  const { clusters, log } = options;
  const signal = signalWithTimeout(interrupted, ALL_MS_MAX);
  const environment = await prepare(cleanup, options, signal);
  const keys = await createNamespaces(environment.client, clusters);
  const operator = environment.start();
  await waitUntilLeader(operator, signal);
  await waitUntilIdle(operator, signal);
  const { residentMB: residentMBEmpty } = await readOperatorLoad(operator);
  log(`resident memory without clusters: ${residentMBEmpty} MB`);
  const created = await measureCreation(environment, operator, keys, options, signal);
  const quiet = await measureQuiet(operator, options, signal);
  log(`idle: ${JSON.stringify(quiet)}`);
  const editSeconds = percentilesOf(
    await measureEdits(environment.client, environment.tracker, keys, EDITS, signal),
  );
  log(`edits: ${JSON.stringify(editSeconds)}`);
  await waitUntilIdle(operator, signal);
  options.onAllReady(operator.pid);
  await waitUntilIdle(operator, signal);
  await operator.stop();
  const { restarted, successor } = await measureRestart(environment, keys, signal);
  log(`restarted: ${JSON.stringify(restarted)}`);
  const roles = { rolling: keys.slice(0, -VICTIMS - 1), victims: keys.slice(-VICTIMS - 1, -1) };
  const detectedInRolloutSeconds = await measureDetectionInRollout(environment, roles, signal);
  log(`a failure during the rollout was reported within ${detectedInRolloutSeconds} s`);
  await successor.stop();
  for (const [key, error] of environment.fakeErrors) {
    log(`a fake controller failed for ${key}: ${error}`);
  }
  return { clusters, residentMBEmpty, ...created, quiet, editSeconds, restarted, detectedInRolloutSeconds };
}

async function prepare(
  cleanup: AsyncDisposableStack,
  options: ScaleOptions,
  signal: AbortSignal,
): Promise<Environment> {
  const server = cleanup.use(await startRealApiServer(signal));
  const client = cleanup.use(createRealApiClient(server));
  await installKinds(client, signal);
  const fakeErrors = new Map<string, unknown>();
  const onError = (key: string, error: unknown): void => void fakeErrors.set(key, error);
  const played = cleanup.use(
    await startFakeKubernetes({
      server,
      workers: FAKE_CONTROLLER_WORKERS,
      onError,
      secureContextOf: (name) => secureContextOf(client, name),
    }),
  );
  const addresses = cleanup.use(await claimLoopbackAddresses());
  const folder = cleanup.use(mkdtempDisposableSync(join(tmpdir(), 'quorate-bench-operator-'))).path;
  const metricsAddress = `${addresses.of(0)}:8080`;
  return {
    client,
    played,
    tracker: startTracker(cleanup, server),
    start: () => cleanup.use(startOperatorProcess({ ...options, folder, server, metricsAddress })),
    fakeErrors,
  };
}

function startTracker(cleanup: AsyncDisposableStack, server: RealApiServer): ReadinessTracker {
  const transport = createHttpTransport({
    server: server.url,
    namespace: undefined,
    read: async () => ({ headers: { authorization: `Bearer ${server.token}` }, tls: { ca: server.ca } }),
  });
  cleanup.defer(() => transport.close());
  const tracker = createReadinessTracker(createHttpObjectClient({ transport, fieldManager: 'bench' }));
  const stop = new AbortController();
  const running = tracker.run(stop.signal);
  cleanup.defer(async () => {
    stop.abort();
    await running;
  });
  return tracker;
}

async function measureCreation(
  { client, tracker }: Environment,
  operator: OperatorProcess,
  keys: readonly string[],
  { log, isVaried }: ScaleOptions,
  signal: AbortSignal,
): Promise<Pick<ScaleFigures, 'allRightSeconds' | 'rightSeconds' | 'created' | 'runningTold' | 'elsewhere'>> {
  const before = cpuOfOtherProcesses(operator);
  const startedMs = performance.now();
  const createdAtMs = await createClusters(client, keys, isVaried);
  log(`all clusters created after ${secondsSince(startedMs)} s`);
  await tracker.waitUntilReady(keys.length, new Map(), signal);
  const allRightSeconds = secondsSince(startedMs);
  const rightSeconds = percentilesOf(
    keys.map((key) => ((tracker.firstReadyAtMs(key) ?? 0) - (createdAtMs.get(key) ?? 0)) / 1_000),
  );
  await waitUntilIdle(operator, signal);
  const created = await readOperatorLoad(operator);
  log(`all clusters ready after ${allRightSeconds} s: ${JSON.stringify(created)}`);
  const elsewhere = Object.fromEntries(
    Object.entries(cpuOfOtherProcesses(operator)).map(([name, seconds]) => [
      name,
      round(seconds - (before[name] ?? 0)),
    ]),
  );
  const runningTold = await countRunningEvents(client);
  log(
    `${runningTold} clusters have a Running Event; CPU seconds of other processes: ${JSON.stringify(elsewhere)}`,
  );
  return { allRightSeconds, rightSeconds, created, runningTold, elsewhere };
}

/** Edits some clusters and breaks the last one while the operator is down, then starts the operator and measures its recovery. */
async function measureRestart(
  environment: Environment,
  keys: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly restarted: ScaleFigures['restarted']; readonly successor: OperatorProcess }> {
  const { client, tracker, start } = environment;
  const generations = new Map<string, number>();
  for (const key of keys.slice(0, -VICTIMS - 1).slice(0, EDITS)) {
    generations.set(key, await editCluster(client, key, { spec: { size: SIZE + 2 } }));
  }
  const broken = keys.at(-1) ?? '';
  await breakCluster(environment, broken);
  const startedMs = performance.now();
  const operator = start();
  const timed = (wait: Promise<void>): Promise<number> => wait.then(() => secondsSince(startedMs));
  const [passedSeconds, allRightSeconds, detectedSeconds] = await Promise.all([
    timed(waitUntilReconciled(operator, keys.length, signal)),
    timed(tracker.waitUntilReady(keys.length - 1, generations, signal)),
    timed(tracker.waitUntilUnavailable(broken, signal)),
  ]);
  await waitUntilIdle(operator, signal);
  const load = await readOperatorLoad(operator);
  const restarted = { ...load, passedSeconds, allRightSeconds, detectedSeconds, edited: generations.size };
  return { restarted, successor: operator };
}

/** Returns the CPU seconds of this process, which runs the fake controllers, and of the servers that it started. */
function cpuOfOtherProcesses(operator: OperatorProcess): Readonly<Record<string, number>> {
  const seconds: Record<string, number> = { played: readProcessUsage(process.pid).cpuMs / 1_000 };
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').trim().split(' ');
  for (const pid of children.filter((child) => Number(child) !== operator.pid)) {
    const name = readFileSync(`/proc/${pid}/comm`, 'utf8').trim();
    seconds[name] = (seconds[name] ?? 0) + readProcessUsage(Number(pid)).cpuMs / 1_000;
  }
  return seconds;
}

function secondsSince(startedMs: number): number {
  return round((performance.now() - startedMs) / 1_000);
}

function percentilesOf(values: readonly number[]): Percentiles {
  const sorted = values.toSorted((a, b) => a - b);
  const at = (share: number): number => round(sorted[Math.floor((sorted.length - 1) * share)] ?? 0);
  return { median: at(0.5), p99: at(0.99) };
}
