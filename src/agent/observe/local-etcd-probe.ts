import { causeOfFailure, isAccessDenied } from '../../adapters/etcd/classify-error.ts';
import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { EtcdGate } from '../../adapters/etcd/startup-gate-interface.ts';
import type { BootStatus, BootStatusApi } from '../../adapters/etcd/startup-status-reader.ts';
import { DEFRAG_BLOCKED_SECONDS_MAX } from '../../model/defrag-at-startup.ts';
import type { EtcdStatus, LocalEtcd } from '../../model/local-etcd-state.ts';
import { withAbortScope } from '../../runtime/abort-signals.ts';
import type { Clock } from '../../runtime/clock.ts';

type LocalEtcdProbeDeps = {
  readonly gate: EtcdGate;
  readonly maintenance: MaintenanceApi;
  readonly boot: BootStatusApi;
  readonly clock: Clock;
  /** The client URL of the local etcd. */
  readonly clientUrl: string;
  /** Returns the first of etcd's ports that another process is using, or undefined if all are free. */
  readonly takenPort: () => Promise<string | undefined>;
};

type ProbeResult = {
  readonly status: EtcdStatus | undefined;
  readonly boot: BootStatus | undefined;
  readonly isDenied?: true;
  readonly error?: string | undefined;
};
type AtGate = Extract<LocalEtcd, { kind: 'at-gate' }>;

/**
 * A started process counts as gone if it neither waits at the gate nor responds for this long. etcd defragments and
 * hashes its database before it opens its metrics port.
 */
const STARTING_MS_MAX = DEFRAG_BLOCKED_SECONDS_MAX * 1_000;
/** A serving etcd responds within this time, even on a busy machine. */
const STATUS_LATE_MS = 60;
/** The metrics response is 160 KB, so it is not fetched on every observation during startup. */
const BOOT_STATUS_EVERY_MS = 50;
/** A starting voter needs no action from the agent, and responds to the status request as soon as it serves. */
const STARTING_VOTER_EVERY_MS = 250;

/** Observes the local etcd process through the gate and through status requests. */
export class LocalEtcdProbe {
  readonly #deps: LocalEtcdProbeDeps;
  #answeredAtMs: number | undefined;
  #runningSinceMs: number | undefined;
  #failedStarts = 0;
  #served = false;
  #boot: { readonly status: BootStatus; readonly readAtMs: number } | undefined;
  /** Whether the last observation saw a learner whose client port was still closed. */
  #wasLearnerNotServing = false;

  constructor(deps: LocalEtcdProbeDeps) {
    this.#deps = deps;
  }

  /** Must be called after the gate is answered. From then on, an etcd that does not respond counts as starting. */
  recordGateAnswered(): void {
    this.#answeredAtMs = this.#deps.clock.nowMs();
    this.#runningSinceMs = undefined;
    this.#boot = undefined;
    this.#served = false;
  }

  /** Must be called after the data is quarantined, because earlier failures say nothing about the next data. */
  resetFailedStarts(): void {
    this.#failedStarts = 0;
  }

  /** Returns the current state of the process. */
  async observe(signal: AbortSignal): Promise<LocalEtcd> {
    const before = this.#atGate();
    if (before !== undefined) {
      return this.#withTakenPort(before);
    }
    const { status, boot, isDenied, error } = await this.#query(signal);
    // etcd may have exited and returned to the gate during the request.
    const after = this.#atGate();
    if (after !== undefined) {
      return this.#withTakenPort(after);
    }
    if (status !== undefined) {
      this.#served = true;
      this.#answeredAtMs = undefined;
      this.#failedStarts = 0;
      return this.#running(status);
    }
    if (isDenied) {
      // etcd has started, so its next request at the gate is not a failed start.
      this.#answeredAtMs = undefined;
      return { kind: 'unresponsive', isDenied };
    }
    this.#wasLearnerNotServing = boot?.kind === 'learner';
    return boot?.kind === 'learner' ? this.#running(boot.status) : this.#notServing(boot, error);
  }

  /**
   * Requests the status, and also reads the metrics if the status is slow. A client port that is not serving yet
   * accepts connections but does not respond, which would delay a learner by half a second on every observation.
   */
  #query(signal: AbortSignal): Promise<ProbeResult> {
    return withAbortScope(signal, (querySignal, stop) =>
      this.#queryUntilConclusive(signal, querySignal).finally(() => stop()),
    );
  }

  async #queryUntilConclusive(signal: AbortSignal, querySignal: AbortSignal): Promise<ProbeResult> {
    const { maintenance, clientUrl, clock } = this.#deps;
    const statusRequest = maintenance.status(clientUrl, querySignal);
    for (;;) {
      const answer = await Promise.race([statusRequest, clock.pause(STATUS_LATE_MS, querySignal)]);
      if (answer?.kind === 'answered') {
        return { status: answer.value, boot: undefined };
      }
      if (answer?.kind === 'unknown' && isAccessDenied(answer.why)) {
        return { status: undefined, boot: undefined, isDenied: true };
      }
      const boot = await this.#readBoot(signal);
      // Report a promotion immediately, even if the client port is not open yet.
      const isPromoted = this.#wasLearnerNotServing && boot.kind === 'alive';
      if (answer !== undefined || boot.kind === 'learner' || isPromoted || signal.aborted) {
        return {
          status: undefined,
          boot,
          error: answer?.kind === 'unknown' ? causeOfFailure(answer.why) : undefined,
        };
      }
    }
  }

  #running(status: EtcdStatus): LocalEtcd {
    this.#runningSinceMs ??= this.#deps.clock.nowMs();
    return { kind: 'running', sinceMs: this.#runningSinceMs, status };
  }

  #notServing(boot: BootStatus | undefined, error: string | undefined): LocalEtcd {
    this.#runningSinceMs = undefined;
    const nowMs = this.#deps.clock.nowMs();
    const listens = boot !== undefined && boot.kind !== 'silent';
    const alive = listens && boot.kind !== 'late';
    const failure = error === undefined ? {} : { error };
    if (listens && this.#served) {
      return { kind: 'unresponsive', ...failure };
    }
    if (listens) {
      this.#answeredAtMs ??= nowMs;
    }
    return this.#answeredAtMs !== undefined && (listens || nowMs - this.#answeredAtMs < STARTING_MS_MAX)
      ? {
          kind: 'starting',
          sinceMs: this.#answeredAtMs,
          alive,
          hasLeader: boot?.kind === 'alive' && boot.hasLeader,
          ...(this.#failedStarts > 0 && { failedStarts: this.#failedStarts }),
          ...(alive ? failure : {}),
        }
      : this.#notDetected();
  }

  #notDetected(): LocalEtcd {
    const gate = this.#deps.gate.state();
    return gate.kind === 'unusable' ? { kind: 'gate-unusable', why: gate.error.message } : { kind: 'absent' };
  }

  /** Returns the cached boot status, and refreshes it from the metrics endpoint if it is stale. */
  async #readBoot(signal: AbortSignal): Promise<BootStatus> {
    const nowMs = this.#deps.clock.nowMs();
    const isStartingVoter = this.#boot?.status.kind === 'alive' && !this.#served;
    const everyMs = isStartingVoter ? STARTING_VOTER_EVERY_MS : BOOT_STATUS_EVERY_MS;
    if (this.#boot === undefined || nowMs - this.#boot.readAtMs >= everyMs) {
      this.#boot = { status: await this.#deps.boot.read(signal), readAtMs: nowMs };
    }
    return this.#boot.status;
  }

  /** Checks for a port conflict after a failed start. A port in use fails every start, whatever the volume contains. */
  async #withTakenPort(waiting: AtGate): Promise<AtGate> {
    const taken = waiting.failedStarts > 0 ? await this.#deps.takenPort() : undefined;
    return taken === undefined ? waiting : { ...waiting, takenPort: taken };
  }

  /**
   * Returns the state of an etcd that waits at the gate. Counts a failed start if etcd came back without ever serving.
   */
  #atGate(): AtGate | undefined {
    const gate = this.#deps.gate.state();
    if (gate.kind !== 'asked') {
      return undefined;
    }
    if (this.#answeredAtMs !== undefined) {
      this.#failedStarts += 1;
      this.#answeredAtMs = undefined;
    }
    this.#runningSinceMs = undefined;
    this.#boot = undefined;
    return { kind: 'at-gate', sinceMs: gate.sinceMs, failedStarts: this.#failedStarts };
  }
}
