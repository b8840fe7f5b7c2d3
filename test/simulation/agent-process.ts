/** A simulated agent process: the production loop and preStop hook, connected to simulated adapters. */

import type { AgentConfig } from '../../src/agent/config.ts';
import { createLoop, type LoopDeps } from '../../src/agent/create-control-loop.ts';
import { createAddressBook } from '../../src/agent/observe/host-name-resolver.ts';
import { Waker } from '../../src/agent/waker.ts';
import { DEFAULT_ETCD_OPTIONS } from '../../src/model/etcd-options.ts';
import { hostOf } from '../../src/model/member-names-and-urls.ts';
import { recordingRules } from './agent-decisions.ts';
import type { Agent, Grounds } from './agent-state.ts';
import { agentStep, createAgentClock } from './agent-time.ts';
import { writeTrace } from './base-world.ts';
import type { Pod } from './kube-state.ts';
import { killEtcd } from './kubelet.ts';
import { createClusterApi } from './port-api.ts';
import { createResolver } from './port-dns.ts';
import {
  createBootStatusApi,
  createMaintenanceApi,
  createPeerHttp,
  createPerformanceApi,
  createSourceApi,
} from './port-etcd.ts';
import { createGate } from './port-gate.ts';
import { createMemberApi, type SimulatedMemberApi } from './port-membership.ts';
import { createAgentHttp } from './port-siblings.ts';
import { createVolumeStore } from './port-volume.ts';
import { fetchBackup } from './restored-data.ts';
import { NAMES, type World } from './world.ts';

/** terminationGracePeriodSeconds. */
export const GRACE_SECONDS = 30;
/** The delay with which the container runtime notices an exit, as configured for the agent. */
const RUNTIME_LAG_MS = 500;

/** The adapters of an agent. Adapter mutants wrap some of them. */
export type AgentPorts = Omit<LoopDeps, 'members'> & { readonly members: SimulatedMemberApi };

/** Starts an agent process in `pod`. The process has no state from its predecessor. */
export function runAgent(world: World, pod: Pod): void {
  const agent = createAgent(pod);
  const config = configOf(world, pod);
  const clock = createAgentClock(world, agent);
  const stop = new AbortController();
  const resolver = createResolver(world, agent);
  const waker = new Waker(clock);
  agent.wake = () => waker.wake();
  const ports: AgentPorts = {
    clock,
    waker,
    resolver,
    addresses: createAddressBook(resolver, { host: hostOf(NAMES, pod.ordinal), address: '' }, stop.signal),
    api: createClusterApi(world, agent),
    fetchRestored: async () => {
      fetchBackup(world, pod);
      return { kind: 'fetched', place: 'restored' };
    },
    stopEtcd: async () => killEtcd(world, pod, 'stopped by its agent'),
    members: createMemberApi(world, agent),
    maintenance: createMaintenanceApi(world, agent),
    peers: createPeerHttp(world, agent),
    source: createSourceApi(world, agent),
    boot: createBootStatusApi(world, agent),
    etcdPace: createPerformanceApi(world, agent),
    agents: createAgentHttp(world, agent),
    volume: createVolumeStore(world, agent),
    gate: createGate(world, agent),
    certificates: { refresh: async () => ({ kind: 'unused' }), recordLoadedCas: async () => undefined },
    takenPort: async () => undefined,
    metrics: {
      recordDecision: () => undefined,
      recordChange: () => undefined,
      membershipCalls: { inc: () => undefined },
    },
    logger: createLog(world, agent),
    onDecision: () => undefined,
  };
  const loop = createLoop(
    config,
    world.wrapAdapters(ports, world, agent),
    stop.signal,
    recordingRules(world, agent),
  );
  agent.loop = loop;
  pod.agent = agent;
  agentStep(world, agent, world.random.between(20, 200), 'agent starts', () => void loop.run());
}

/** Runs the preStop hook. `done` represents the HTTP response, and is never called if the agent dies. */
export function runLeaveHook(world: World, agent: Agent, done: () => void): void {
  agentStep(world, agent, 0, 'preStop', () => void agent.loop?.hook.run().then(done));
}

const NO_GROUNDS: Grounds = {
  who: '',
  ordinal: -1,
  podUid: '',
  askedAtMs: 0,
  sinceMs: 0,
  observation: 0,
  reason: '',
  lag: 0,
};

function createAgent(pod: Pod): Agent {
  return {
    pod,
    loop: undefined,
    isAlive: true,
    pausedUntilMs: 0,
    held: [],
    batch: undefined,
    view: undefined,
    decision: undefined,
    decisionBefore: undefined,
    sawFence: false,
    grounds: NO_GROUNDS,
    groundsOfHook: NO_GROUNDS,
    observations: 0,
    lastCallObservation: -1,
    leaderTransfers: 0,
    staleResponses: [],
    wake: () => undefined,
  };
}

function configOf(world: World, { ordinal, uid, clusterUid, address }: Pod): AgentConfig {
  return {
    names: NAMES,
    ordinal,
    podUid: uid,
    clusterUid: world.kube.hasClusterUid ? clusterUid : undefined,
    formCommand: undefined,
    podAddresses: [String(address)],
    listenAddress: '0.0.0.0',
    metricsPort: 2381,
    agentPort: 2382,
    agentMetricsPort: 2386,
    tls: {
      folders: {},
      takesPlainClients: false,
      dialsTls: false,
      trust: {},
      peerName: undefined,
      channel: 'plain',
      port: 2383,
    },
    sourceCredentials: world.kube.api.migration === undefined ? undefined : '/source',
    volume: '/var/lib/etcd',
    volumeBytes: undefined,
    gate: '/run/quorate/etcd.yaml',
    etcdVersion: world.version,
    etcdOptions: DEFAULT_ETCD_OPTIONS,
    dnsServers: undefined,
    apiUrl: '',
    apiTokenFile: undefined,
    apiCaFile: undefined,
    recordConfigMap: 'sim-formation',
    graceSeconds: GRACE_SECONDS,
    canStopEtcd: world.canStopEtcd,
    isEphemeral: world.kube.isEphemeralRelease === true,
    runtimeLagMs: RUNTIME_LAG_MS,
    logLevel: 'info',
  };
}

/**
 * Returns a logger that writes to the trace. A logged error is a bug in the agent or the simulator, and ends the run.
 */
function createLog(world: World, { pod }: Agent): LoopDeps['logger'] {
  const log = (_fields: unknown, message?: string): void =>
    writeTrace(world, () => `m${pod.ordinal} ${message ?? ''}`);
  return {
    info: log,
    warn: log,
    error: (fields: { readonly err?: unknown }, message?: string) => {
      world.failure ??= fields.err ?? new Error(message);
    },
  };
}
