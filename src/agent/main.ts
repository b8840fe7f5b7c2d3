/** Builds an agent from its configuration, and runs it until shutdown. */

import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { NamedPipeGate } from '../adapters/etcd/named-pipe-startup-gate.ts';
import { describeIgnoredSettings } from '../adapters/etcd/settings-ignored-by-old-etcd.ts';
import { GateUnusableError } from '../adapters/etcd/startup-gate-interface.ts';
import { clientUrlOf, memberNameOf, SCHEMES } from '../model/member-names-and-urls.ts';
import { systemClock } from '../runtime/clock.ts';
import { errorText } from '../runtime/error-text.ts';
import { createLogger, type Logger } from '../runtime/logger.ts';
import { createBitnamiFilesUpdater } from './act/update-bitnami-files.ts';
import { createAgentMetrics } from './agent-metrics.ts';
import type { PasswordLoopDeps } from './chart/run-password-sync.ts';
import type { AgentConfig } from './config.ts';
import { type AgentAdapters, createAgentAdapters } from './create-adapters.ts';
import { createLoop, selfOf } from './create-control-loop.ts';
import { dataPathForRecovery } from './decide/restore/keep-etcd-stopped-for-recovery.ts';
import { AgentListeners } from './http/agent-listeners.ts';
import { canReach, checkMemberReadiness } from './http/readiness.ts';
import { RecoveryDataEndpoints } from './http/recovery-data-endpoints.ts';
import { StatusPublisher } from './http/status-long-poll-publisher.ts';
import type { StatusServerDeps } from './http/status-server.ts';
import { PeerDiagnosis } from './observe/peer-diagnosis.ts';
import { WriteProbe } from './observe/performance-monitor.ts';
import { findPortInUse } from './observe/port-in-use.ts';
import { MemberCertificates } from './tls/member-certificates.ts';
import { Waker } from './waker.ts';

/**
 * Runs the agent until `signal` aborts. Rejects if the agent cannot start, for example if a port is in use or the gate
 * cannot be created.
 */
export async function runAgent(config: AgentConfig, signal: AbortSignal): Promise<void> {
  const clock = systemClock;
  const { names, ordinal, listenAddress, metricsPort, agentPort } = config;
  const logger = createLogger(config.logLevel, { cluster: names.cluster, ordinal });
  const metrics = createAgentMetrics(() => Date.parse(clock.timestamp()));
  const waker = new Waker(clock);

  const certificates = createCertificates(config, logger, () => waker.wake());
  metrics.registerCertificateExpiry(() => certificates.status());
  const ports = await createAgentAdapters(config, clock, metrics, certificates, signal);
  const gate = await openGate(config, () => waker.wake(), logger, signal);
  const board = new StatusPublisher(selfOf(config), clock, () => certificates.status());
  const etcdPorts = [names.clientPort, names.peerPort, metricsPort];

  const writes = new WriteProbe({
    ...ports,
    clock,
    clientUrl: clientUrlOf(names, ordinal),
    onWritten: (durationMs) => metrics.recordRequest('write', durationMs),
  });
  const diagnosis = new PeerDiagnosis({ ...ports, self: config, clock });
  const heldData = new RecoveryDataEndpoints(memberNameOf(config.names, config.ordinal));
  const updateBitnamiFiles = createBitnamiFilesUpdater(config.volume, logger);
  const loop = createLoop(
    config,
    {
      ...ports,
      clock,
      logger,
      metrics,
      waker,
      certificates,
      gate,
      takenPort: () => findPortInUse(listenAddress, etcdPorts),
      onDecision: (view, decision, sinceMs) => {
        board.publish(view, diagnosis.explain(decision, board, signal), sinceMs);
        const place = dataPathForRecovery(view, decision);
        heldData.offer(place && join(config.volume, place));
        void writes.onDecision(view, decision, signal);
        void updateBitnamiFiles(view);
        void listeners.refresh();
      },
    },
    signal,
  );

  const passwords = await startPasswordSync(
    { config, auth: ports.auth, status: () => board.status, logger },
    signal,
  );
  if (config.syncsPassword && config.tls.folders.peer !== undefined) {
    const { runCaRenewal } = await import('./tls/run-ca-renewal.ts');
    const peerMaterial = () => certificates.materialOf('peer');
    void runCaRenewal({ ...ports, config, status: () => board.status, peerMaterial, logger }, signal);
  }
  const parts = { ...ports, ...loop, config, logger, certificates, board, heldData, signal, passwords };
  const listeners = createListeners({ ...parts, registry: metrics.registry, leave: loop.hook.run });

  for (const warning of describeIgnoredSettings(config.etcdVersion, {
    ...config.etcdOptions,
    ...config.tls,
  })) {
    logger.warn(warning);
  }
  await listeners.listen();
  logger.info({ port: agentPort, volume: config.volume, gate: config.gate }, 'agent started');
  await loop.run();

  listeners.close();
  await ports.close();
}

type PasswordSync = {
  readonly wake: () => void;
  /** An ephemeral cluster can start empty while its clients run, and must first require their password again. */
  readonly mayServeClients: (signal: AbortSignal) => Promise<boolean>;
};

/** Starts the password sync, whose code is loaded only in a release of the etcd chart. */
async function startPasswordSync(
  deps: Omit<PasswordLoopDeps, 'sleep'> & { readonly config: AgentConfig },
  signal: AbortSignal,
): Promise<PasswordSync> {
  const { syncsPassword, isEphemeral } = deps.config;
  const waker = new Waker(systemClock);
  const loaded = syncsPassword ? await import('./chart/run-password-sync.ts') : undefined;
  const sync = loaded?.runPasswordSync({ ...deps, sleep: (ms) => waker.sleep(ms, signal) }, signal);
  return {
    wake: () => waker.wake(),
    mayServeClients: async (scope) => {
      if (sync === undefined || !isEphemeral || (await sync.mayServeClients(scope).catch(() => false))) {
        return true;
      }
      waker.wake();
      return false;
    },
  };
}

async function openGate(
  config: AgentConfig,
  onChange: () => void,
  logger: Logger,
  signal: AbortSignal,
): Promise<NamedPipeGate> {
  await mkdir(dirname(config.gate), { recursive: true }).catch((cause: unknown) => {
    const problem = `failed to create the directory for the gate, the named pipe from which etcd reads its configuration, at ${config.gate} (${errorText(cause)})`;
    throw new GateUnusableError(problem, 'set QUORATE_GATE to a path that the agent can write to', cause);
  });
  const gate = new NamedPipeGate({
    path: config.gate,
    etcdMinor: config.etcdVersion.minor,
    nowMs: () => systemClock.nowMs(),
    onChange,
    onWarning: (message) => logger.warn(message),
  });
  await gate.start(signal);
  return gate;
}

type ListenerDeps = Pick<
  StatusServerDeps,
  'board' | 'registry' | 'logger' | 'signal' | 'leave' | 'hasStarted' | 'recheck' | 'heldData'
> &
  Pick<AgentAdapters, 'members' | 'peers' | 'addresses' | 'etcdPace'> & {
    readonly config: AgentConfig;
    readonly certificates: MemberCertificates;
    readonly passwords: PasswordSync;
  };

function createListeners(parts: ListenerDeps): AgentListeners {
  const { config, members, peers, addresses, certificates } = parts;
  const { names, ordinal, tls } = config;
  const schemes = tls.folders.peer === undefined ? [names.peerScheme] : SCHEMES;
  const reach = { peers, addresses, names, schemes };
  return new AgentListeners({
    ...parts,
    ...config,
    recheck: () => {
      parts.recheck();
      parts.passwords.wake();
    },
    hasStarted: async (scope) => (await parts.hasStarted(scope)) && parts.passwords.mayServeClients(scope),
    identity: () => certificates.materialOf('agent'),
    isReady: (requestSignal) =>
      checkMemberReadiness(parts.board.status, members, clientUrlOf(names, ordinal), requestSignal),
    canReach: (other, requestSignal) =>
      canReach(reach, parts.board.status.etcd.clusterId, other, requestSignal),
  });
}

function createCertificates(config: AgentConfig, logger: Logger, onChange: () => void): MemberCertificates {
  return new MemberCertificates({
    settings: config.tls,
    loadedCasPath: join(dirname(config.gate), 'started.json'),
    clock: systemClock,
    logger,
    onChange,
  });
}
