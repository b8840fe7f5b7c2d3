/**
 * Pure functions that compute the restart backoff of a container as the kubelet does (Kubernetes 1.36:
 * pkg/kubelet/kubelet.go `initialCrashLoopBackOff`, `MaxContainerBackOff` and the 600 s rule, kuberuntime_manager.go
 * `doBackOff`, client-go util/flowcontrol/backoff.go).
 *
 * The first restart is immediate. After that the delay, which counts from the exit, doubles with each restart up to a
 * limit. It has no jitter, ignores the exit code, and is tracked separately for each container of each Pod UID. The
 * backoff resets ten minutes after the last restart, whether the container is running or waiting by then.
 */
export type BackOffRule = {
  readonly firstMs: number;
  readonly maxMs: number;
  readonly resetAfterMs: number;
};

export const KUBELET_BACK_OFF: BackOffRule = {
  firstMs: 10_000,
  maxMs: 300_000,
  resetAfterMs: 600_000,
};

/** The backoff state of a container. It is undefined before the first restart. */
export type BackOff = {
  /** The delay between the next exit and the restart. */
  readonly waitMs: number;
  /** When the container was last restarted, in milliseconds on a monotonic clock. */
  readonly restartedAtMs: number;
};

/** Returns the delay before a container that exited at `exitedAtMs` is restarted. */
export function restartDelayMs(
  backOff: BackOff | undefined,
  exitedAtMs: number,
  rule: BackOffRule = KUBELET_BACK_OFF,
): number {
  if (backOff === undefined) {
    return 0;
  }
  const untilResetMs = backOff.restartedAtMs + rule.resetAfterMs - exitedAtMs;
  return Math.max(0, Math.min(backOff.waitMs, untilResetMs));
}

/** Returns the backoff state after the container is restarted at `nowMs`. */
export function afterRestart(
  backOff: BackOff | undefined,
  nowMs: number,
  rule: BackOffRule = KUBELET_BACK_OFF,
): BackOff {
  const isReset = backOff === undefined || nowMs - backOff.restartedAtMs >= rule.resetAfterMs;
  const waitMs = isReset ? rule.firstMs : Math.min(backOff.waitMs * 2, rule.maxMs);
  return { waitMs, restartedAtMs: nowMs };
}
