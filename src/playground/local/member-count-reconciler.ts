import { readWal } from '../../adapters/etcd/read-wal-member-identity.ts';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import { pause } from '../../runtime/abort-signals.ts';
import type { AgentStatusResult } from './agent-client.ts';
import type { ClusterPaths } from './cluster-paths-and-addresses.ts';
import { readRemovedMember } from './cluster-state-for-restore.ts';
import { type ApiStore, desiredSizeOf, setInitialReplicas, setReplicas } from './fake-api-state.ts';
import { initialReplicas, planReplicaCount } from './plan-replica-count.ts';

type MemberCountReconcilerDeps = {
  readonly store: ApiStore;
  readonly paths: ClusterPaths;
  readonly fetchAgentStatus: (ordinal: number, signal: AbortSignal) => Promise<AgentStatusResult>;
  /** Called when a step fails. The step is retried. */
  readonly onError: (error: unknown) => void;
};

/** Agents poll settled members once per second, and this interval adds to that delay. */
const POLL_MS = 100;

export class MemberCountReconciler {
  readonly #deps: MemberCountReconcilerDeps;
  readonly #stopping = new AbortController();
  #unsubscribe: () => void = () => undefined;
  #isRunning = false;
  #isComplete = true;
  /** A sentence that explains why the number of Pods differs from the desired size. Undefined if they are equal. */
  held: string | undefined;

  constructor(deps: MemberCountReconcilerDeps) {
    this.#deps = deps;
  }

  /** Starts reconciling. Call this before any Pod is created: an existing cluster may need more Pods than desired. */
  async start(isNew: boolean): Promise<void> {
    const { store, paths } = this.#deps;
    if (!isNew) {
      const onVolumes = await sizeOnVolumes(paths, this.#stopping.signal);
      store.update((state) => setInitialReplicas(state, initialReplicas(desiredSizeOf(state), onVolumes)));
    }
    this.#unsubscribe = store.subscribe(() => this.#wake());
    this.#wake();
  }

  stop(): void {
    this.#unsubscribe();
    this.#stopping.abort();
  }

  #wake(): void {
    if (!this.#isRunning && !this.#hasDesiredSize()) {
      this.#isRunning = true;
      void this.#run();
    }
  }

  #hasDesiredSize(): boolean {
    const state = this.#deps.store.read();
    const isScaledDirectly = state.wantedSize === null;
    return desiredSizeOf(state) === state.statefulSet.replicas && (this.#isComplete || isScaledDirectly);
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    while (!this.#hasDesiredSize() && !signal.aborted) {
      try {
        await this.#takeStep(signal);
      } catch (error) {
        this.#deps.onError(error);
      }
      await pause(POLL_MS, signal);
    }
    this.held = undefined;
    this.#isRunning = false;
  }

  async #takeStep(signal: AbortSignal): Promise<void> {
    const { store, paths, fetchAgentStatus } = this.#deps;
    const { statefulSet, pods } = store.read();
    const results = await Promise.all(
      pods.map(async ({ ordinal }) => ({ ordinal, word: await fetchAgentStatus(ordinal, signal) })),
    );
    const onVolumes = statefulSet.replicas === 0 ? await sizeOnVolumes(paths, signal) : 0;
    const now = store.read();
    if (signal.aborted || now.statefulSet.replicas !== statefulSet.replicas) {
      return;
    }
    const step = planReplicaCount({
      state: now,
      statuses: new Map(
        results.flatMap(({ ordinal, word }) => (word.kind === 'answers' ? [[ordinal, word.status]] : [])),
      ),
      sizeOnVolumes: onVolumes,
      nowMs: Date.now(),
    });
    this.held = step.blocked?.message;
    // Only a scale-down can leave a voter without a Pod.
    this.#isComplete =
      step.isComplete === true || (this.#isComplete && step.replicas >= statefulSet.replicas);
    store.update((state) => setReplicas(state, step.replicas));
  }
}

/**
 * Returns the smallest size that gives a Pod to every volume with member data, except for members that are known to
 * have left. With fewer Pods, the cluster might not reach quorum.
 */
async function sizeOnVolumes(volumes: ClusterPaths, signal: AbortSignal): Promise<number> {
  for (let ordinal = ORDINAL_MAX; ordinal >= 0; ordinal--) {
    if (await mayHoldMember(volumes, ordinal, signal)) {
      return ordinal + 1;
    }
  }
  return 0;
}

async function mayHoldMember(volumes: ClusterPaths, ordinal: number, signal: AbortSignal): Promise<boolean> {
  try {
    const wal = await readWal(volumes.dataOf(ordinal), signal);
    return wal.kind === 'present'
      ? wal.memberId !== (await readRemovedMember(volumes.volumeOf(ordinal)))
      : wal.kind !== 'none';
  } catch {
    // An unreadable volume may still contain data. Its Pod will report the error.
    return true;
  }
}
