/** An agent process: the shipped loop and hook over the ports of this world. */

import type { AgentConfig } from '../../src/agent/config.ts';
import { createLoop, type LoopDeps } from '../../src/agent/create-loop.ts';
import { createAddressBook } from '../../src/agent/observe/address-book.ts';
import { Waker } from '../../src/agent/waker.ts';
import { DEFAULT_ETCD_OPTIONS } from '../../src/model/etcd-options.ts';
import { hostOf } from '../../src/model/naming.ts';
import { notedRules } from './agent-grounds.ts';
import type { Agent, Grounds } from './agent-state.ts';
import { agentStep, createAgentClock } from './agent-time.ts';
import { note } from './base-world.ts';
import type { Pod } from './kube-state.ts';
import { killEtcd } from './kubelet.ts';
import { createClusterApi } from './port-api.ts';
import { createBootStatusApi, createMaintenanceApi, createPeerHttp } from './port-etcd.ts';
import { createGate } from './port-gate.ts';
import { createMemberApi, type SimulatedMemberApi } from './port-membership.ts';
import { createResolver } from './port-names.ts';
import { createAgentHttp } from './port-siblings.ts';
import { createVolumeStore } from './port-volume.ts';
import { fetchBackup } from './restored-data.ts';
import { NAMES, type World } from './world.ts';

/** terminationGracePeriodSeconds. */
export const GRACE_SECONDS = 30;
/** Since when the runtime knows of the end of a container, as the agent is told to assume. */
const RUNTIME_LAG_MS = 500;

/** What an agent reaches the world through; mutants of the shell wrap some of it. */
export type AgentPorts = Omit<LoopDeps, 'members'> & { readonly members: SimulatedMemberApi };

/** Starts an agent process in `pod`; it knows nothing of the one before. */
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
    stopEtcd: async () => killEtcd(world, pod, 'its agent stops it'),
    members: createMemberApi(world, agent),
    maintenance: createMaintenanceApi(world, agent),
    peers: createPeerHttp(world, agent),
    boot: createBootStatusApi(world, agent),
    etcdPace: { read: async () => undefined },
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
  const loop = createLoop(config, world.shell(ports, world, agent), stop.signal, notedRules(world, agent));
  agent.loop = loop;
  pod.agent = agent;
  agentStep(world, agent, world.random.between(20, 200), 'agent starts', () => void loop.run());
}

/** Runs the preStop hook; `done` is its HTTP answer, which never comes when the agent dies. */
export function runLeaveHook(world: World, agent: Agent, done: () => void): void {
  agentStep(world, agent, 0, 'preStop', () => void agent.loop?.hook.run().then(done));
}

const NO_GROUNDS: Grounds = {
  who: '',
  ordinal: -1,
  podUid: '',
  askedAtMs: 0,
  sinceMs: 0,
  look: 0,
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
    lane: undefined,
    view: undefined,
    decision: undefined,
    decisionBefore: undefined,
    grounds: NO_GROUNDS,
    groundsOfHook: NO_GROUNDS,
    looks: 0,
    calledOnLook: -1,
    handOvers: 0,
    oldAnswers: [],
    wake: () => undefined,
  };
}

function configOf(world: World, { ordinal, uid, clusterUid, address }: Pod): AgentConfig {
  return {
    names: NAMES,
    ordinal,
    podUid: uid,
    clusterUid,
    formCommand: undefined,
    podAddresses: [String(address)],
    listenAddress: '0.0.0.0',
    metricsPort: 2381,
    agentPort: 2382,
    agentMetricsPort: 2386,
    tls: {
      folders: {},
      takesPlainClients: false,
      trust: {},
      peerName: undefined,
      channel: 'plain',
      port: 2383,
    },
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
    runtimeLagMs: RUNTIME_LAG_MS,
    logLevel: 'info',
  };
}

/** Its lines go to the trace. A turn that throws is a bug of the agent or of this world, and ends the run. */
function createLog(world: World, { pod }: Agent): LoopDeps['logger'] {
  const say = (_fields: unknown, message?: string): void =>
    note(world, () => `m${pod.ordinal} ${message ?? ''}`);
  return {
    info: say,
    warn: say,
    error: (fields: { readonly err?: unknown }, message?: string) => {
      world.failure ??= fields.err ?? new Error(message);
    },
  };
}
