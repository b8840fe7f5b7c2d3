import { isDeepStrictEqual } from 'node:util';
import type { AgentStatus } from '../../../src/model/agent-status.ts';
import type { AgentLine } from '../../../src/playground/local/agent-log.ts';
import type { LocalClusterEvent } from '../../../src/playground/local/cluster-event.ts';

export type LoggedLine = { readonly ordinal: number; readonly atMs: number; readonly line: AgentLine };

/** The default timeout of a wait. It is generous, because it only turns a hang into a failure. */
export const WAIT_TIMEOUT_MS = 60_000;

/** Records the events, log lines and statuses of one cluster, and lets a test wait for new ones. */
export class Journal {
  readonly events: LocalClusterEvent[] = [];
  readonly lines: LoggedLine[] = [];
  /** The latest status of each agent that responds. */
  readonly statuses = new Map<number, AgentStatus>();
  /** Every cluster ID that any etcd has reported during this scenario. */
  readonly clusterIds = new Set<string>();
  readonly #waiting = new Set<() => void>();
  readonly #lineListeners = new Set<(logged: LoggedLine) => void>();
  readonly #describe: () => string;

  /** `describe` returns the state of the cluster for the message of a failed wait. */
  constructor(describe: () => string) {
    this.#describe = describe;
  }

  recordEvent(event: LocalClusterEvent): void {
    this.events.push(event);
    this.#notifyWaiters();
  }

  recordLine(ordinal: number, line: AgentLine): void {
    const logged = { ordinal, atMs: Date.now(), line };
    this.lines.push(logged);
    for (const listener of this.#lineListeners) {
      listener(logged);
    }
    this.#notifyWaiters();
  }

  recordStatus(ordinal: number, status: AgentStatus | undefined): void {
    if (status === undefined) {
      // Notify only on a change. Otherwise the watchers of unresponsive agents would wake each other indefinitely.
      if (this.statuses.delete(ordinal)) {
        this.#notifyWaiters();
      }
      return;
    }
    this.statuses.set(ordinal, status);
    if (status.etcd.clusterId !== null) {
      this.clusterIds.add(status.etcd.clusterId);
    }
    this.#notifyWaiters();
  }

  /** Returns a human-readable description of the cluster. */
  describe(): string {
    return this.#describe();
  }

  /**
   * Calls `listener` with each new line, before any waiter is notified. Returns a function that removes the listener.
   */
  onLine(listener: (logged: LoggedLine) => void): () => void {
    this.#lineListeners.add(listener);
    return () => this.#lineListeners.delete(listener);
  }

  /** Resolves when `condition` is true. The condition is evaluated after every event, line and status. */
  async until(what: string, condition: () => boolean, timeoutMs: number = WAIT_TIMEOUT_MS): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const timeout = setTimeout(
      () =>
        reject(new Error(`timed out after ${timeoutMs / 1000} s waiting until ${what}\n${this.#describe()}`)),
      timeoutMs,
    );
    const check = (): void => {
      if (condition()) {
        resolve();
      }
    };
    this.#waiting.add(check);
    check();
    await promise.finally(() => {
      clearTimeout(timeout);
      this.#waiting.delete(check);
    });
  }

  /** Resolves at the next event, line or status, or after `ms` at the latest. */
  async next(ms: number, signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, ms);
    signal.addEventListener('abort', () => resolve(), { once: true });
    this.#waiting.add(resolve);
    await promise;
    clearTimeout(timer);
    this.#waiting.delete(resolve);
  }

  /**
   * Returns the log lines with the fields in `matches`, starting at index `from`. An undefined ordinal matches all
   * agents.
   */
  findLines(
    ordinal: number | undefined,
    matches: Readonly<Record<string, unknown>>,
    from = 0,
  ): readonly LoggedLine[] {
    return this.lines
      .slice(from)
      .filter((each) => (ordinal === undefined || each.ordinal === ordinal) && hasFields(each.line, matches));
  }

  /** Resolves with the first matching log line at or after index `from`. */
  async waitForLine(
    ordinal: number | undefined,
    matches: Readonly<Record<string, unknown>>,
    from = this.lines.length,
  ): Promise<LoggedLine> {
    const who = ordinal === undefined ? 'any agent' : `agent ${ordinal}`;
    await this.until(
      `${who} logs ${JSON.stringify(matches)}`,
      () => this.findLines(ordinal, matches, from).length > 0,
    );
    const [first] = this.findLines(ordinal, matches, from);
    if (first === undefined) {
      throw new Error('unreachable');
    }
    return first;
  }

  #notifyWaiters(): void {
    for (const check of this.#waiting) {
      check();
    }
  }
}

/** Returns whether a log line has all the fields in `matches`. */
export function hasFields(line: AgentLine, matches: Readonly<Record<string, unknown>>): boolean {
  return Object.entries(matches).every(([key, value]) => isDeepStrictEqual(line[key], value));
}
