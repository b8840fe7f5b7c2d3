/** The state of etcd as seen from the gate. */
export type GateState =
  /** No process is waiting: etcd is either running or has not started yet. */
  | { readonly kind: 'idle' }
  /** etcd is waiting for its configuration, so no etcd is running on this volume. `sinceMs` uses the gate's clock. */
  | { readonly kind: 'asked'; readonly sinceMs: number }
  /** The gate is not working. Setup is retried about once a second. */
  | { readonly kind: 'unusable'; readonly error: GateUnusableError };

/**
 * `gone`: etcd stopped waiting before it received the complete document, so it did not start with that configuration.
 */
export type GateAnswer = { readonly kind: 'answered' } | { readonly kind: 'gone' };

/**
 * The gate controls when etcd starts: on every start, etcd requests its configuration and blocks until the agent
 * answers. If the agent dies while etcd waits, etcd exits instead of starting with built-in defaults.
 */
export type EtcdGate = {
  /**
   * Opens the gate until `signal` aborts. Resolves when the etcd process may be launched. Rejects with
   * `GateUnusableError`.
   */
  start(signal: AbortSignal): Promise<void>;
  state(): GateState;
  /** Sends the waiting etcd its configuration: one JSON object from `renderConfig`. */
  answer(document: string): Promise<GateAnswer>;
  /** Sets whether etcd is expected at the gate soon. If so, the gate polls more often. */
  expectSoon(soon: boolean): void;
};

/** The gate is not working. The message contains the problem and the remedy. */
export class GateUnusableError extends Error {
  readonly code = 'GATE_UNUSABLE';

  constructor(problem: string, remedy: string, cause?: unknown) {
    super(`${problem}; ${remedy}`, { cause });
    this.name = 'GateUnusableError';
  }
}
