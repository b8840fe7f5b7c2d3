/** Puts the loop and the preStop hook of an agent together: the same on a node and in the simulator. */

import type { EtcdGate } from '../adapters/etcd/etcd-gate.ts';
import type { Decision } from '../model/decision.ts';
import type { MemberView, Self } from '../model/member-view.ts';
import { clientUrlOf } from '../model/naming.ts';
import { QUOTA_BYTES_DEFAULT } from '../model/space-budget.ts';
import type { Clock } from '../runtime/clock.ts';
import type { Log } from '../runtime/logger.ts';
import { createMembershipCalls } from './act/membership-calls.ts';
import { perform } from './act/perform.ts';
import type { AgentMetrics } from './agent-metrics.ts';
import { ChangeTimer } from './change-timer.ts';
import type { AgentConfig } from './config.ts';
import { Cycle } from './cycle.ts';
import { RULES, type Rules } from './decide/rules.ts';
import { mayTakeClients } from './http/startup.ts';
import { waitForEnd } from './leave/ending.ts';
import { leave } from './leave/leave.ts';
import { removalNote } from './leave/removal-note.ts';
import { type SingleFlight, singleFlight } from './leave/single-flight.ts';
import { HashComparison } from './observe/hash-comparison.ts';
import { LocalEtcdProbe } from './observe/local-etcd-probe.ts';
import { Observer } from './observe/observer.ts';
import type { Ports } from './open-ports.ts';
import type { MemberCertificates } from './tls/member-certificates.ts';
import type { Waker } from './waker.ts';

/** Everything through which the two reach the world. */
export type LoopPorts = Omit<Ports, 'close'> & {
  readonly clock: Clock;
  readonly logger: Log;
  readonly metrics: Pick<AgentMetrics, 'noteDecision' | 'noteChange'> & {
    readonly membershipCalls: Pick<AgentMetrics['membershipCalls'], 'inc'>;
  };
  readonly gate: EtcdGate;
  readonly certificates: Pick<MemberCertificates, 'look' | 'noteStarted'>;
  readonly waker: Waker;
  /** The first port etcd has to listen on that somebody else has; undefined when all are free. */
  readonly takenPort: () => Promise<string | undefined>;
  /** Called with every decision; `sinceMs` is when it was first taken. */
  readonly onDecision: (view: MemberView, decision: Decision, sinceMs: number) => void;
};

export type Loop = {
  /** Turns until the agent's signal fires. */
  readonly run: () => Promise<void>;
  /** The preStop hook. */
  readonly hook: SingleFlight<Awaited<ReturnType<typeof leave>>>;
  /** Makes the loop read the formation record. The operator requests this when a restore needs etcd stopped. */
  readonly recheck: () => void;
  /** Whether clients may be sent to etcd. It is asked anew: what the loop saw last may be of the process before. */
  readonly hasStarted: (asked: AbortSignal) => Promise<boolean>;
};

/** Who the agent of `config` is. */
export function selfOf({ names, ordinal, podUid, etcdVersion, etcdOptions, canStopEtcd }: AgentConfig): Self {
  const quotaBytes = etcdOptions.quotaBackendBytes ?? QUOTA_BYTES_DEFAULT;
  const comparesHashes = etcdOptions.corruptionChecks !== 'AfterCompaction';
  return {
    names,
    ordinal,
    podUid,
    etcdVersion,
    quotaBytes,
    comparesHashes,
    ...(canStopEtcd ? { canStopEtcd } : {}),
  };
}

/** The loop of the agent of `config`, which ends with `signal`. `rules` are the shipped ones but in the simulator. */
export function createLoop(
  config: AgentConfig,
  ports: LoopPorts,
  signal: AbortSignal,
  rules: Rules = RULES,
): Loop {
  const { names, ordinal, agentPort, podAddresses, tls } = config;
  const { clock, logger, metrics, gate, waker, volume, onDecision } = ports;
  const clientUrl = clientUrlOf(names, ordinal);
  const etcd = new LocalEtcdProbe({ ...ports, clientUrl });
  const hashes = new HashComparison({ ...ports, onEnd: () => waker.wake() });
  const membershipCalls = createMembershipCalls(logger, metrics, clock);
  const whoAndWhere = {
    names,
    ordinal,
    agentPort,
    podAddresses,
    channel: tls.channel,
    agentTlsPort: tls.port,
  };
  const parts = {
    ...ports,
    ...whoAndWhere,
    rules,
    config,
    etcd,
    hashes,
    membershipCalls,
    self: selfOf(config),
  };
  const observer = new Observer(parts);
  const noteRemoved = removalNote(volume, () => observer.noteVolumeTouched(), signal);
  const graceMs = config.graceSeconds * 1_000;
  const hook = singleFlight(async () => {
    const askedAtMs = clock.nowMs();
    const verdict = await leave({ ...parts, noteRemoved, graceMs }, signal);
    if (verdict.kind === 'leave') {
      metrics.noteChange({ change: 'leave', durationMs: clock.nowMs() - askedAtMs });
    }
    return waitForEnd(parts, verdict, signal);
  });
  const timer = new ChangeTimer();
  const cycle = new Cycle({
    ...parts,
    observer,
    perform: (view, decision, turn) => perform(parts, view, decision, turn),
    onDecision: (view, decision, sinceMs) => {
      gate.expectSoon(view.etcd.kind !== 'running');
      const timed = timer.note(decision, view.nowMs);
      if (timed !== undefined) {
        metrics.noteChange(timed);
      }
      onDecision(view, decision, sinceMs);
    },
    onGateAnswered: () => etcd.noteAnswered(),
    isLeaving: hook.isRunning,
  });
  const hasStarted = async (asked: AbortSignal): Promise<boolean> =>
    mayTakeClients(await ports.maintenance.status(clientUrl, asked), cycle.isDefragDue);
  return { run: () => cycle.run(signal), hook, hasStarted, recheck: () => observer.requestRecheck() };
}
