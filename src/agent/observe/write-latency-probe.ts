import type { MemberApi } from '../../adapters/etcd/member-api.ts';
import type { Decision } from '../../model/agent-decision.ts';
import { isLocalEtcdLeader, type MemberView } from '../../model/agent-observed-state.ts';
import type { Clock } from '../../runtime/clock.ts';

type WriteProbeDeps = {
  readonly members: Pick<MemberApi, 'flushChanges'>;
  readonly clock: Pick<Clock, 'nowMs'>;
  /** The client URL of the local etcd. */
  readonly clientUrl: string;
  /** Called with the duration of a write, or with undefined if the write failed or timed out. */
  readonly onWritten: (durationMs: number | undefined) => void;
};

/**
 * Each probe costs one raft entry and one disk sync on every member, which an idle cluster would not otherwise need.
 */
const INTERVAL_MS = 60_000;

/**
 * Measures write latency: the time to replicate an entry to a quorum, sync it to disk and apply it. The entry is a
 * no-op that creates no key, lease or revision. Only the leader's agent probes, and only while no member is joining or
 * leaving.
 */
export class WriteProbe {
  readonly #deps: WriteProbeDeps;
  #nextMs: number | undefined;

  constructor(deps: WriteProbeDeps) {
    this.#deps = deps;
  }

  /** Must be called with every decision. Resolves when any due probe has finished; callers do not need to wait. */
  async onDecision(view: MemberView, decision: Decision, signal: AbortSignal): Promise<void> {
    if (!shouldProbe(decision) || !isLocalEtcdLeader(view)) {
      this.#nextMs = undefined;
      return;
    }
    const { members, clock, clientUrl, onWritten } = this.#deps;
    const startedMs = clock.nowMs();
    // Do not measure right after a change: caches are cold, and other members may be joining.
    this.#nextMs ??= startedMs + INTERVAL_MS;
    if (startedMs < this.#nextMs) {
      return;
    }
    this.#nextMs = startedMs + INTERVAL_MS;
    const isWritten = await members.flushChanges(clientUrl, signal);
    if (!signal.aborted) {
      onWritten(isWritten ? clock.nowMs() - startedMs : undefined);
    }
  }
}

/**
 * Returns whether to probe. Probing continues while a member is down, because users check write latency at those times.
 */
function shouldProbe({ kind, reason }: Decision): boolean {
  return kind === 'settled' || reason === 'MemberUnhealthy';
}
