/** Assembles the agent's control loop and preStop hook. Production and the simulator share this code. */

import type { EtcdGate } from '../adapters/etcd/startup-gate-interface.ts';
import type { Decision } from '../model/agent-decision.ts';
import type { MemberView, Self } from '../model/agent-observed-state.ts';
import { QUOTA_BYTES_DEFAULT } from '../model/disk-space-budget.ts';
import { clientUrlOf } from '../model/member-names-and-urls.ts';
import type { Clock } from '../runtime/clock.ts';
import type { Log } from '../runtime/logger.ts';
import { applyDecision } from './act/apply-decision.ts';
import { createMembershipCalls } from './act/membership-calls.ts';
import { type AgentMetrics, ChangeTimer } from './agent-metrics.ts';
import type { AgentConfig } from './config.ts';
import { ControlLoop } from './control-loop.ts';
import type { AgentAdapters } from './create-adapters.ts';
import { RULES, type Rules } from './decide/decision-functions.ts';
import { migrationOf } from './decide/migration/join-source.ts';
import { canAcceptClients } from './http/readiness.ts';
import { createRemovalRecorder, waitForEtcdExit } from './leave/finish-removal.ts';
import { runPreStopHook } from './leave/run-prestop-hook.ts';
import { Observer } from './observe/collect-observations.ts';
import { HashComparison } from './observe/hash-comparison.ts';
import { LocalEtcdProbe } from './observe/local-etcd-probe.ts';
import type { MemberCertificates } from './tls/member-certificates.ts';
import type { Waker } from './waker.ts';

/** All external dependencies of the loop and the hook. */
export type LoopDeps = Omit<AgentAdapters, 'close'> & {
  readonly clock: Clock;
  readonly logger: Log;
  readonly metrics: Pick<AgentMetrics, 'recordDecision' | 'recordChange'> & {
    readonly membershipCalls: Pick<AgentMetrics['membershipCalls'], 'inc'>;
  };
  readonly gate: EtcdGate;
  readonly certificates: Pick<MemberCertificates, 'refresh' | 'recordLoadedCas'>;
  readonly waker: Waker;
  /** Returns the first of etcd's ports that another process is using, or undefined if all are free. */
  readonly takenPort: () => Promise<string | undefined>;
  /** Called with every decision. `sinceMs` is when the decision was first made. */
  readonly onDecision: (view: MemberView, decision: Decision, sinceMs: number) => void;
};

export type Loop = {
  /** Runs the loop until the agent's signal aborts. */
  readonly run: () => Promise<void>;
  /** The preStop hook. */
  readonly hook: SingleFlight<Awaited<ReturnType<typeof runPreStopHook>>>;
  /** Makes the loop read the formation record. The operator requests this when a restore needs etcd stopped. */
  readonly recheck: () => void;
  /**
   * Returns whether clients may be sent to etcd. Queries etcd each time, because the last view may be of the previous
   * process.
   */
  readonly hasStarted: (requestSignal: AbortSignal) => Promise<boolean>;
};

/** Returns the identity of the agent that `config` describes. */
export function selfOf({
  names,
  ordinal,
  podUid,
  etcdVersion,
  etcdOptions,
  canStopEtcd,
  isEphemeral,
  sourceCredentials,
  memoryBytes,
  milliCpu,
}: AgentConfig): Self {
  const quotaBytes = etcdOptions.quotaBackendBytes ?? QUOTA_BYTES_DEFAULT;
  const comparesHashes = etcdOptions.corruptionChecks !== 'AfterCompaction';
  return {
    names,
    ordinal,
    podUid,
    etcdVersion,
    etcdOptions,
    quotaBytes,
    comparesHashes,
    memoryBytes,
    milliCpu,
    ...(isEphemeral ? { isEphemeral } : {}),
    ...(canStopEtcd ? { canStopEtcd } : {}),
    ...(sourceCredentials === undefined ? {} : { isMigrating: true }),
  };
}

/** Creates the agent's loop, which stops when `signal` aborts. Only the simulator overrides `rules`. */
export function createLoop(
  config: AgentConfig,
  ports: LoopDeps,
  signal: AbortSignal,
  rules: Rules = RULES,
): Loop {
  const { names, ordinal, agentPort, podAddresses, tls } = config;
  const { clock, logger, metrics, gate, waker, volume, onDecision } = ports;
  const clientUrl = clientUrlOf(names, ordinal);
  const etcd = new LocalEtcdProbe({ ...ports, clientUrl });
  const hashes = new HashComparison({ ...ports, onEnd: () => waker.wake() });
  const membershipCalls = createMembershipCalls(logger, metrics, clock);

  const addressing = {
    names,
    ordinal,
    agentPort,
    podAddresses,
    channel: tls.channel,
    agentTlsPort: tls.port,
  };
  const parts = {
    ...ports,
    ...addressing,
    rules,
    config,
    etcd,
    hashes,
    membershipCalls,
    self: selfOf(config),
  };
  const observer = new Observer(parts);

  const recordRemoval = createRemovalRecorder(volume, () => observer.invalidate(), signal);
  const lastMigration = () => migrationOf({ record: observer.lastRecord });
  const graceMs = config.graceSeconds * 1_000;
  const hook = singleFlight(async () => {
    const calledAtMs = clock.nowMs();
    const verdict = await runPreStopHook({ ...parts, recordRemoval, lastMigration, graceMs }, signal);
    if (verdict.kind === 'leave') {
      metrics.recordChange({ change: 'leave', durationMs: clock.nowMs() - calledAtMs });
    }
    return waitForEtcdExit(parts, verdict, signal);
  });

  const timer = new ChangeTimer();
  const cycle = new ControlLoop({
    ...parts,
    observer,
    applyDecision: (view, decision, iterationSignal) => applyDecision(parts, view, decision, iterationSignal),
    onDecision: (view, decision, sinceMs) => {
      gate.expectSoon(view.etcd.kind !== 'running');
      const timed = timer.recordDecision(decision, view.nowMs);
      if (timed !== undefined) {
        metrics.recordChange(timed);
      }
      onDecision(view, decision, sinceMs);
    },
    onGateAnswered: () => etcd.recordGateAnswered(),
    onDataQuarantined: () => etcd.resetFailedStarts(),
    isLeaving: hook.isRunning,
  });

  const hasStarted = async (requestSignal: AbortSignal): Promise<boolean> =>
    canAcceptClients(await ports.maintenance.status(clientUrl, requestSignal), cycle.isDefragDue);
  return { run: () => cycle.run(signal), hook, hasStarted, recheck: () => observer.requestRecheck() };
}

/** Concurrent calls to `run` share one result. */
type SingleFlight<T> = { readonly run: () => Promise<T>; readonly isRunning: () => boolean };

/** Runs at most one `start` at a time. The kubelet may call a hook more than once. */
export function singleFlight<T>(start: () => Promise<T>): SingleFlight<T> {
  let current: Promise<T> | undefined;
  return {
    isRunning: () => current !== undefined,
    run: () => {
      current ??= start().finally(() => {
        current = undefined;
      });
      return current;
    },
  };
}
