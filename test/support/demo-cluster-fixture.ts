/** Fakes for the demo tour: a cluster that only records actions, and etcd APIs with fixed responses. */

import type { MaintenanceApi, MemberApi } from '../../src/adapters/etcd/member-api.ts';
import type { AgentStatus } from '../../src/model/agent-status.ts';
import type { EtcdStatus } from '../../src/model/local-etcd-state.ts';
import type { EtcdId } from '../../src/model/member.ts';
import { clientUrlOf, memberNameOf, peerUrlOf } from '../../src/model/member-names-and-urls.ts';
import { ContinuousWriteClient } from '../../src/playground/demo/continuous-write-client.ts';
import type { KeyValueApi } from '../../src/playground/demo/etcd3-key-value-api.ts';
import { MemberStateTracker } from '../../src/playground/demo/track-member-states.ts';
import { WriteLedger } from '../../src/playground/demo/write-ledger.ts';
import { addressBlockOf, namesOf, pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import type { LocalCluster } from '../../src/playground/local/local-cluster.ts';
import { anAgentStatus } from './agent-status-fixture.ts';
import { id } from './member-view-fixture.ts';

const BLOCK = addressBlockOf('127.80.7');
if (BLOCK === undefined) {
  throw new Error('127.80.7 is not a valid address block');
}
const NAMES = namesOf('demo', 'default', BLOCK);

function never(): never {
  throw new Error('not part of this test');
}

/** `done` lists the actions on the cluster in order, such as `scale 5` and `kill 0 etcd SIGKILL`. */
export type DemoCluster = LocalCluster & { readonly done: readonly string[] };

type Hooks = {
  /** Called synchronously for each action, so its effects are visible before the action completes. */
  readonly on?: (action: string) => void;
};

/** Returns a cluster with `size` desired members that only records actions. */
export function aDemoCluster(size: number, hooks: Hooks = {}): DemoCluster {
  const done: string[] = [];
  let replicas = size;
  const record = (action: string): void => {
    done.push(action);
    hooks.on?.(action);
  };
  return {
    done,
    template: {
      names: NAMES,
      clusterUid: 'set-1',
      block: BLOCK ?? never(),
      paths: pathsOf('/nowhere'),
      etcdVersion: '3.6.16',
      etcdPath: '/nowhere/etcd',
      agentEntry: [],
      agentEnv: {},
      etcdOptions: {},
      apiUrl: '',
      graceSeconds: 30,
      supervisorMark: '',
      environment: {},
    },
    replicas: () => replicas,
    scale: (desired) => {
      replicas = desired;
      record(`scale ${desired}`);
    },
    resize: (desired) => {
      replicas = desired;
      record(`resize ${desired}`);
    },
    killContainer: (ordinal, container, signal) => {
      record(`kill ${ordinal} ${container} ${signal}`);
      return 200 + ordinal;
    },
    deletePod: async (ordinal) => record(`delete ${ordinal}`),
    wipeVolume: async (ordinal) => record(`wipe ${ordinal}`),
    formWithout: never,
    deleteStatefulSet: never,
    snapshot: never,
    agentStatus: never,
    setEtcdVersion: never,
    setApiFault: never,
    setDnsFault: never,
    onEvent: never,
    stop: never,
    stopped: Promise.resolve(),
  };
}

/** Returns a watch that has observed `size` serving members. */
export function aServingWatch(size: number): MemberStateTracker {
  const watch = new MemberStateTracker();
  for (let ordinal = 0; ordinal < size; ordinal++) {
    bringUp(watch, ordinal);
  }
  return watch;
}

/** Records a new Pod for `ordinal` that replaces any earlier Pod and serves. */
export function bringUp(watch: MemberStateTracker, ordinal: number): void {
  const pod = { ordinal, podUid: `uid-${ordinal}-${watch.states.size}` };
  const atMs = 0;
  watch.recordEvent({ ...pod, kind: 'pod-created', atMs });
  watch.recordEvent({
    ...pod,
    kind: 'container-started',
    container: 'agent',
    pid: 100 + ordinal,
    restarts: 0,
    atMs,
  });
  watch.recordEvent({
    ...pod,
    kind: 'container-started',
    container: 'etcd',
    pid: 200 + ordinal,
    restarts: 0,
    atMs,
  });
  watch.recordStatus(pod, servingStatus(ordinal));
}

function servingStatus(ordinal: number): AgentStatus {
  return {
    ...anAgentStatus({ ordinal }),
    clientUrl: clientUrlOf(NAMES, ordinal),
    peerUrl: peerUrlOf(NAMES, ordinal),
  };
}

/** Returns a MemberApi that lists `size` voters at every URL. */
export function votersListed(size: () => number): MemberApi {
  const members = (): ReturnType<typeof Array.from<number>> =>
    Array.from({ length: size() }, (_, index) => index);
  return {
    listMembers: async () => ({
      kind: 'answered',
      value: {
        clusterId: id('c1'),
        members: members().map((ordinal) => ({
          id: id(`${ordinal + 1}`),
          name: memberNameOf(NAMES, ordinal),
          peerUrls: [peerUrlOf(NAMES, ordinal)],
          clientUrls: [clientUrlOf(NAMES, ordinal)],
          isLearner: false,
        })),
      },
    }),
    addLearner: never,
    updatePeerUrl: never,
    promote: never,
    remove: never,
    flushChanges: never,
    moveLeader: never,
  };
}

/** Returns a MaintenanceApi that reports `leader` as the leader. */
export function ledBy(leader: () => number): MaintenanceApi {
  const idOf = (ordinal: number): EtcdId => id(`${ordinal + 1}`);
  return {
    status: async (clientUrl) => {
      const ordinal = Number(/1([0-8]):/.exec(clientUrl)?.[1]);
      return { kind: 'answered', value: etcdStatus(idOf(ordinal), idOf(leader())) };
    },
    revision: never,
    hashKv: never,
    flushCompaction: never,
    defragment: never,
    raiseSpaceAlarm: never,
    disarmAlarms: never,
  };
}

function etcdStatus(memberId: EtcdId, leaderId: EtcdId): EtcdStatus {
  return {
    clusterId: id('c1'),
    memberId,
    leaderId,
    isLearner: false,
    version: '3.6.16',
    raftTerm: 2n,
    raftIndex: 1n,
    raftAppliedIndex: 1n,
    dbSizeBytes: 0,
    dbSizeInUseBytes: 0,
    errors: [],
  };
}

/** Returns a writer whose puts are acknowledged immediately. Start it with `writer.run(t.signal)`. */
export function aHappyWriter(watch: MemberStateTracker): {
  readonly writer: ContinuousWriteClient;
  readonly ledger: WriteLedger;
} {
  const api: KeyValueApi = {
    put: async () => ({ kind: 'acknowledged', clusterId: id('c1') }),
    readPage: never,
  };
  const ledger = new WriteLedger(0);
  const writer = new ContinuousWriteClient({
    api,
    ledger,
    nowMs: () => performance.now(),
    endpoints: () => (watch.states.size === 0 ? [] : ['http://any']),
    onGap: () => undefined,
    onUnanswered: () => undefined,
  });
  return { writer, ledger };
}
