/** Records the actions of agents, with timestamps from this process's monotonic clock. */
import { membershipCallIn } from '../../src/playground/demo/membership-call-count.ts';
import type { AgentLine } from '../../src/playground/local/agent-log.ts';
import type { LocalClusterEvent } from '../../src/playground/local/cluster-event.ts';

export type TraceEntry = { readonly atMs: number; readonly ordinal: number } & (
  | { readonly kind: 'process'; readonly pid: number }
  | { readonly kind: 'started' }
  | { readonly kind: 'decision'; readonly decision: string }
  | { readonly kind: 'call'; readonly call: string; readonly outcome: string }
);

/** A step produces tens of entries. The limit only protects against an agent that never settles. */
const ENTRIES_MAX = 20_000;

export class ClusterTrace {
  #entries: TraceEntry[] = [];
  #calls = 0;
  readonly #waiting = new Set<() => void>();

  /** The entries since the last `begin`. */
  get entries(): readonly TraceEntry[] {
    return this.#entries;
  }

  /** The total number of completed membership calls. */
  get calls(): number {
    return this.#calls;
  }

  /** Clears the entries and returns the current time on the trace's clock. */
  begin(): number {
    this.#entries = [];
    return performance.now();
  }

  recordEvent(event: LocalClusterEvent): void {
    if (event.kind === 'container-started' && event.container === 'agent') {
      this.#record({ ...at(event.ordinal), kind: 'process', pid: event.pid });
    }
  }

  recordLine(ordinal: number, line: AgentLine): void {
    const call = membershipCallIn(line);
    const decision = line['decision'];
    if (call !== undefined) {
      this.#calls += 1;
      this.#record({ ...at(ordinal), kind: 'call', call: call.call, outcome: call.outcome });
    } else if (line['msg'] === 'agent started') {
      this.#record({ ...at(ordinal), kind: 'started' });
    } else if (typeof decision === 'string' && typeof line['stage'] === 'string') {
      this.#record({ ...at(ordinal), kind: 'decision', decision });
    }
  }

  /**
   * Waits until `condition` is true, checking after each new entry.
   *
   * @throws the abort reason if `signal` is aborted first
   */
  async until(condition: () => boolean, signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const check = (): void => {
      if (signal.aborted || condition()) {
        resolve();
      }
    };
    this.#waiting.add(check);
    signal.addEventListener('abort', check, { once: true });
    check();
    await promise;
    signal.removeEventListener('abort', check);
    this.#waiting.delete(check);
    signal.throwIfAborted();
  }

  #record(entry: TraceEntry): void {
    if (this.#entries.length < ENTRIES_MAX) {
      this.#entries.push(entry);
    }
    for (const check of this.#waiting) {
      check();
    }
  }
}

function at(ordinal: number): { readonly atMs: number; readonly ordinal: number } {
  return { atMs: performance.now(), ordinal };
}
