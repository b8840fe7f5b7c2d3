/** Wires one agent out of its configuration and runs it until it is told to stop. */

import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { GateUnusableError } from '../adapters/etcd/etcd-gate.ts';
import { NamedPipeGate } from '../adapters/etcd/named-pipe-gate.ts';
import { unreadSettings } from '../adapters/etcd/unread-settings.ts';
import { clientUrlOf, SCHEMES } from '../model/naming.ts';
import { systemClock } from '../runtime/clock.ts';
import { errorText } from '../runtime/error-text.ts';
import { createLogger, type Logger } from '../runtime/logger.ts';
import { createAgentMetrics } from './agent-metrics.ts';
import type { AgentConfig } from './config.ts';
import { createLoop, selfOf } from './create-loop.ts';
import { placeForRecovery } from './decide/restore/held-data.ts';
import { HeldData } from './http/held-data.ts';
import { Pages } from './http/pages.ts';
import { canReach } from './http/reach.ts';
import { readinessOf } from './http/readiness.ts';
import { StatusBoard } from './http/status-board.ts';
import type { StatusServerDeps } from './http/status-server.ts';
import { takenPort } from './observe/taken-port.ts';
import { WriteProbe } from './observe/write-probe.ts';
import { openPorts, type Ports } from './open-ports.ts';
import { MemberCertificates } from './tls/member-certificates.ts';
import { Waker } from './waker.ts';

/** Runs the agent until `signal` fires. Rejects when it cannot start: a port in use, a gate that cannot be. */
export async function runAgent(config: AgentConfig, signal: AbortSignal): Promise<void> {
  const clock = systemClock;
  const { names, ordinal, listenAddress, metricsPort, agentPort } = config;
  const logger = createLogger(config.logLevel, { cluster: names.cluster, ordinal });
  const metrics = createAgentMetrics(() => Date.parse(clock.timestamp()));
  const waker = new Waker(clock);
  const certificates = certificatesOf(config, logger, () => waker.wake());
  metrics.showCertificates(() => certificates.status());
  const ports = await openPorts(config, clock, metrics, certificates, signal);
  const gate = await openGate(config, () => waker.wake(), logger, signal);
  const board = new StatusBoard(selfOf(config), clock, () => certificates.status());
  const takenPorts = [names.clientPort, names.peerPort, metricsPort];
  const writes = new WriteProbe({
    ...ports,
    clock,
    clientUrl: clientUrlOf(names, ordinal),
    onWritten: (durationMs) => metrics.noteRequest('write', durationMs),
  });
  const heldData = new HeldData();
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
      takenPort: () => takenPort(listenAddress, takenPorts),
      onDecision: (view, decision, sinceMs) => {
        board.show(view, decision, sinceMs);
        const place = placeForRecovery(view, decision);
        heldData.offer(place && join(config.volume, place));
        void writes.note(view, decision, signal);
        void pages.refresh();
      },
    },
    signal,
  );
  const parts = { ...ports, ...loop, config, logger, certificates, board, heldData, signal };
  const pages = pagesOf({ ...parts, registry: metrics.registry, leave: loop.hook.run });
  for (const sentence of unreadSettings(config.etcdVersion, { ...config.etcdOptions, ...config.tls })) {
    logger.warn(sentence);
  }
  await pages.listen();
  logger.info({ port: agentPort, volume: config.volume, gate: config.gate }, 'agent started');
  await loop.run();
  pages.close();
  await ports.close();
}

async function openGate(
  config: AgentConfig,
  onChange: () => void,
  logger: Logger,
  signal: AbortSignal,
): Promise<NamedPipeGate> {
  await mkdir(dirname(config.gate), { recursive: true }).catch((cause: unknown) => {
    const seen = `the directory of the gate ${config.gate} cannot be made (${errorText(cause)})`;
    throw new GateUnusableError(seen, 'set QUORATE_GATE to a path the agent may write to', cause);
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

type PagesParts = Pick<
  StatusServerDeps,
  'board' | 'registry' | 'logger' | 'signal' | 'leave' | 'hasStarted' | 'recheck' | 'heldData'
> &
  Pick<Ports, 'members' | 'peers' | 'addresses'> & {
    readonly config: AgentConfig;
    readonly certificates: MemberCertificates;
  };

function pagesOf(parts: PagesParts): Pages {
  const { config, members, peers, addresses, certificates } = parts;
  const { names, ordinal, tls } = config;
  const schemes = tls.folders.peer === undefined ? [names.peerScheme] : SCHEMES;
  const reach = { peers, addresses, names, schemes };
  return new Pages({
    ...parts,
    ...config,
    identity: () => certificates.materialOf('agent'),
    isReady: (asked) => readinessOf(parts.board.status, members, clientUrlOf(names, ordinal), asked),
    canReach: (other, asked) => canReach(reach, parts.board.status.etcd.clusterId, other, asked),
  });
}

function certificatesOf(config: AgentConfig, logger: Logger, onChange: () => void): MemberCertificates {
  return new MemberCertificates({
    settings: config.tls,
    notePath: join(dirname(config.gate), 'started.json'),
    clock: systemClock,
    logger,
    onChange,
  });
}
