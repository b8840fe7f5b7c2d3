/** Returns the gate of one Pod. The modeled etcd starts with the actual configuration that the agent renders. */
import type { EtcdGate } from '../../src/adapters/etcd/startup-gate-interface.ts';
import { TEST_START_PORT } from '../../src/model/etcd-termination.ts';
import { recordAction } from './agent-decisions.ts';
import type { Agent, Grounds } from './agent-state.ts';
import { bootEtcd, type EtcdStart } from './etcd-boot.ts';
import { onEtcdExit } from './kubelet.ts';
import { ordinalOf, peerUrl, type World } from './world.ts';

export function createGate(world: World, agent: Agent): EtcdGate {
  const { pod } = agent;
  return {
    start: async () => undefined,
    expectSoon: () => undefined,
    state: () =>
      pod.etcd.kind === 'at-gate' ? { kind: 'asked', sinceMs: pod.etcd.sinceMs } : { kind: 'idle' },
    answer: async (document) => {
      if (pod.etcd.kind !== 'at-gate') {
        return { kind: 'gone' };
      }
      openGate(world, agent, JSON.parse(document), recordAction(world, agent));
      return { kind: 'answered' };
    },
  };
}

/** The configuration fields that the modeled etcd reads. */
type EtcdConfig = {
  readonly 'initial-cluster-state': 'new' | 'existing';
  readonly 'initial-cluster-token'?: string;
  readonly 'initial-cluster': string;
  readonly 'listen-metrics-urls': string;
  readonly 'max-learners'?: number;
};

function openGate(world: World, { pod, view }: Agent, config: EtcdConfig, evidence: Grounds): void {
  const start = startOf(config);
  if (view !== undefined && start.kind !== 'test') {
    const token = start.kind === 'seed' ? start.token : '';
    world.checkFact({ kind: 'started', pod, how: start.kind, token, evidence, view });
  }
  const boot = bootEtcd(
    world,
    {
      ordinal: pod.ordinal,
      address: pod.address,
      node: pod.node,
      disk: pod.volume,
      maxLearners: config['max-learners'] ?? 1,
      peerUrl: peerUrl(pod.ordinal),
      ordinalOf,
      onServing: (proc) => {
        pod.etcd = { kind: 'serving', proc };
        world.checkFact({ kind: 'joined', pod, dir: proc.dir });
      },
      isStarved: () => (world.kube.starvedUntilMs.get(pod.ordinal) ?? 0) > world.nowMs,
      setupError: () =>
        world.kube.brokenSetups.find(
          ({ ordinal = pod.ordinal, untilMs }) => ordinal === pod.ordinal && untilMs > world.nowMs,
        )?.error,
      onExit: (code, why) => onEtcdExit(world, pod, code, why),
    },
    start,
  );
  pod.etcd = { kind: 'booting', boot };
}

/** Returns the start mode. Without a token, a member never joins: it resumes, or fails if its data is gone. */
function startOf(config: EtcdConfig): EtcdStart {
  const token = config['initial-cluster-token'];
  if (config['listen-metrics-urls'].endsWith(`:${TEST_START_PORT}`)) {
    return { kind: 'test' };
  }
  if (config['initial-cluster-state'] === 'new') {
    return { kind: 'seed', token: token ?? 'etcd-cluster' };
  }
  return token === undefined
    ? { kind: 'resume' }
    : {
        kind: 'join',
        peerUrls: config['initial-cluster'].split(',').map((each) => each.split('=')[1] ?? ''),
      };
}
