/** Controls the operator of a test, which is either a local process or the Deployment in the cluster. */

export type OperatorControl = {
  /** Starts the operator unless it is running. `flags` are appended to the default flags. */
  readonly start: (flags?: readonly string[]) => Promise<void>;
  /** Stops the operator gracefully, and resolves once it has exited. */
  readonly stop: () => Promise<void>;
  /** Kills the operator, and resolves once it has exited. Its Lease stays held until it expires. */
  readonly kill: () => Promise<void>;
  /** Moves the operator away from these nodes, so that a test can stop them. */
  readonly moveOffNodes: (...nodes: readonly string[]) => Promise<void>;
  /** Returns the log of all operator instances so far, as JSON lines. */
  readonly log: () => Promise<string>;
  /** Describes an unexpected exit of the operator, or returns undefined if there was none. */
  readonly findCrash: () => Promise<string | undefined>;
};
