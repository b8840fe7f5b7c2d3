import type { MemberApi } from '../../adapters/etcd/member-api.ts';
import type { Decision } from '../../model/decision.ts';
import { isBesideLeader, type MemberView } from '../../model/member-view.ts';
import type { Clock } from '../../runtime/clock.ts';

type WriteProbeDeps = {
  readonly members: Pick<MemberApi, 'flushChanges'>;
  readonly clock: Pick<Clock, 'nowMs'>;
  /** The client URL of the etcd beside this agent. */
  readonly clientUrl: string;
  /** Told how long a write took; undefined where no answer came in time. */
  readonly onWritten: (durationMs: number | undefined) => void;
};

/** Each is one entry of the log and one sync of each member's disk, which an idle cluster would do without. */
const EVERY_MS = 60_000;

/**
 * Measures what a write takes: an entry goes to a quorum, to its disks, and is applied. It is one that changes nothing, so
 * no key, lease or revision comes of it. Only the agent beside the leader asks, while nobody is on the way.
 */
export class WriteProbe {
  readonly #deps: WriteProbeDeps;
  #nextMs: number | undefined;

  constructor(deps: WriteProbeDeps) {
    this.#deps = deps;
  }

  /** To be told every decision. Resolves once a probe that was due is over; nobody has to wait for it. */
  async note(view: MemberView, decision: Decision, signal: AbortSignal): Promise<void> {
    if (!isQuiet(decision) || !isBesideLeader(view)) {
      this.#nextMs = undefined;
      return;
    }
    const { members, clock, clientUrl, onWritten } = this.#deps;
    const startedMs = clock.nowMs();
    // What has just changed is not measured: caches are cold, and others join.
    this.#nextMs ??= startedMs + EVERY_MS;
    if (startedMs < this.#nextMs) {
      return;
    }
    this.#nextMs = startedMs + EVERY_MS;
    const isWritten = await members.flushChanges(clientUrl, signal);
    if (!signal.aborted) {
      onWritten(isWritten ? clock.nowMs() - startedMs : undefined);
    }
  }
}

/** Also while a member is down, which is when people look at what writes take. */
function isQuiet({ kind, reason }: Decision): boolean {
  return kind === 'settled' || reason === 'MemberUnhealthy';
}
