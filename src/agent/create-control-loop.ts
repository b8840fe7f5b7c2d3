/** Assembles the agent's control loop and preStop hook. Production and the simulator share this code. */

import type { EtcdGate } from '../adapters/etcd/startup-gate-interface.ts';
import type { Decision } from '../model/agent-decision.ts';
import type { MemberView, Self } from '../model/agent-observed-state.ts';
import { isOwnPodStaying } from '../model/agent-observed-state.ts';
import { QUOTA_BYTES_DEFAULT } from '../model/disk-space-budget.ts';
import { clientUrlOf } from '../model/member-names-and-urls.ts';
import type { Clock } from '../runtime/clock.ts';
import type { Log } from '../runtime/logger.ts';
import { applyDecision } from './act/apply-decision.ts';
import { BackgroundDownload } from './act/background-download.ts';
import { createMembershipCalls } from './act/membership-calls.ts';
import { type AgentMetrics, ChangeTimer } from './agent-metrics.ts';
import type { AgentConfig } from './config.ts';
import { ControlLoop } from './control-loop.ts';
import type { AgentAdapters } from './create-adapters.ts';
import { RULES, type Rules } from './decide/decision-functions.ts';
import { migrationOf } from './decide/migration/join-source.ts';
import { canAcceptClients } from './http/readiness.ts';
import { createRemovalRecorder, waitForEtcdExit } from './leave/finish-removal.ts';
import type { LeaveDeps } from './leave/run-prestop-hook.ts';
import { runPreStopHook } from './leave/run-prestop-hook.ts';
import type { PeerLinksDeps } from './leave/wait-for-peer-links.ts';
import { waitForPeerLinks } from './leave/wait-for-peer-links.ts';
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
  const { clock, logger, metrics, gate, waker, onDecision } = ports;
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

  const hook = createHook({ ...parts, observer }, signal);
  const recheck = (): void => observer.requestRecheck();
  const onVolumeChanged = (): void => {
    observer.invalidate();
    waker.wake();
  };
  const download = new BackgroundDownload({ ...ports, recheck, onVolumeChanged });
  const effects = { ...parts, fetchRestored: download.fetchRestored };

  const timer = new ChangeTimer();
  const cycle = new ControlLoop({
    ...parts,
    observer,
    applyDecision: (view, decision, iterationSignal) =>
      applyDecision(effects, view, decision, iterationSignal),
    onDecision: (view, decision, sinceMs) => {
      gate.expectSoon(view.etcd.kind !== 'running');
      const timed = timer.recordDecision(decision, view.nowMs);
      if (timed !== undefined) {
        metrics.recordChange(timed);
      }
      download.onView(view, signal);
      onDecision(download.error ? { ...view, downloadError: download.error } : view, decision, sinceMs);
    },
    onGateAnswered: () => etcd.recordGateAnswered(),
    onDataQuarantined: () => etcd.resetFailedStarts(),
    isLeaving: hook.isStopping,
  });

  const hasStarted = async (requestSignal: AbortSignal): Promise<boolean> =>
    canAcceptClients(await ports.maintenance.status(clientUrl, requestSignal), cycle.isDefragDue);
  return { run: () => cycle.run(signal), hook, hasStarted, recheck };
}

type HookDeps = LoopDeps &
  PeerLinksDeps &
  Omit<LeaveDeps, 'recordRemoval' | 'graceMs'> & {
    readonly config: AgentConfig;
    readonly observer: Observer;
  };

/** Any client can call the hook, so `isStopping` is true only if the hook finds that this Pod may really stop. */
function createHook(
  deps: HookDeps,
  signal: AbortSignal,
): Loop['hook'] & { readonly isStopping: () => boolean } {
  const { config, clock, metrics, volume, observer } = deps;
  let isStopping = false;
  const leaveDeps: LeaveDeps = {
    ...deps,
    graceMs: config.graceSeconds * 1_000,
    recordRemoval: createRemovalRecorder(volume, () => observer.invalidate(), signal),
    lastMigration: () => migrationOf({ record: observer.lastRecord }),
    waitForPeers: (view, scope) => waitForPeerLinks(deps, view, scope),
    onIntent: (intent) => {
      isStopping ||= !intent.known || !isOwnPodStaying(intent.value, deps.self);
    },
  };

  const hook = singleFlight(async () => {
    isStopping = false;
    const calledAtMs = clock.nowMs();
    const verdict = await runPreStopHook(leaveDeps, signal);
    if (verdict.kind === 'leave') {
      metrics.recordChange({ change: 'leave', durationMs: clock.nowMs() - calledAtMs });
    }
    return waitForEtcdExit(deps, verdict, signal);
  });
  return { ...hook, isStopping: () => isStopping && hook.isRunning() };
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
