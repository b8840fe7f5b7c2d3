/** The namespace in which the clusters are measured, with functions to observe them. Times are epoch milliseconds. */
import { type AgentLine, parseAgentLine } from '../../src/playground/local/agent-log.ts';
import { PORTS } from '../../src/resources/ports.ts';
import type { ClusterAccess } from '../../test/e2e/support/cluster-access.ts';
import { createEtcdGateway } from '../../test/e2e/support/etcd-gateway.ts';
import { plaintextRequester } from '../../test/e2e/support/etcd-request.ts';
import type { Kubectl } from '../../test/e2e/support/kubectl.ts';
import type { ObservedChange } from '../../test/e2e/support/namespace-view.ts';
import { sumMetric } from '../harness/metrics.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import {
  type ClusterDeps,
  type ClusterKind,
  defineCluster,
  type MeasuredCluster,
} from './measured-cluster.ts';
import type { OperatorCost } from './operator-cost.ts';
import type { Prober } from './prober.ts';

export type KubeEnvironment = ClusterDeps & {
  readonly prober: Prober;
  readonly kubectl: Kubectl;
  /** Returns a cluster with an unused name, without creating it in Kubernetes. */
  readonly cluster: (kind: ClusterKind) => MeasuredCluster;
  /** Returns the time at which the status reported `size` ready members for the current spec. */
  readonly waitUntilRunning: (clusterName: string, size: number) => Promise<number>;
  /** Returns the time at which the status listed exactly `size` members, all voters, for the current spec. */
  readonly waitForVotersInStatus: (clusterName: string, size: number) => Promise<number>;
  /** Returns the name of the leader's Pod. */
  readonly leaderOf: (clusterName: string, size: number) => Promise<string>;
  /** Returns the member ID in decimal. */
  readonly memberIdOf: (pod: string) => Promise<string>;
  /** Returns the client URL of a running Pod. */
  readonly clientUrlOf: (pod: string) => string;
  /** Waits until the Pod is replaced, and returns the client URL of the new Pod. */
  readonly successorOf: (pod: string) => Promise<string>;
  /** Returns the time at which the current Pod with this name was deleted. */
  readonly waitUntilDeleted: (pod: string) => Promise<number>;
  /** Returns the resident memory of the Pod's agent. */
  readonly agentBytes: (pod: string) => Promise<number>;
  /** Returns the CPU time and the API calls of the Pod's agent since its start. */
  readonly agentCost: (pod: string) => Promise<AgentCost>;
  /** Returns the log of the Pod's agent. */
  readonly agentLines: (pod: string) => Promise<readonly AgentLine[]>;
  /** Measures the operator's resource usage for one minute. */
  readonly measureOperator: () => Promise<OperatorCost>;
};

export type AgentCost = { readonly cpuSeconds: number; readonly apiCalls: number };

export type EnvironmentDeps = ClusterDeps & {
  readonly access: ClusterAccess;
  readonly prober: Prober;
  readonly kubectl: Kubectl;
  readonly measureOperator: () => Promise<OperatorCost>;
};

const CLIENT_PORT = 2379;

export function createEnvironment(deps: EnvironmentDeps): KubeEnvironment {
  const { view, access, signal } = deps;
  const gateway = createEtcdGateway(plaintextRequester(access, view.namespace, signal));
  let created = 0;
  return {
    ...deps,
    cluster: (kind) => {
      created += 1;
      return defineCluster(kind, `${kind === 'quorate' ? 'q' : 'p'}${created}`, deps);
    },
    waitUntilRunning: (clusterName, size) => waitUntilRunning(deps, clusterName, size),
    waitForVotersInStatus: (clusterName, size) => waitForVotersInStatus(deps, clusterName, size),
    leaderOf: async (clusterName, size) => {
      const names = ordinalsBelow(size).map((ordinal) => `${clusterName}-${ordinal}`);
      const statuses = await Promise.all(names.map((pod) => gateway.status(pod)));
      const leader = names.find((_, at) => statuses[at]?.leaderId === statuses[at]?.memberId);
      if (leader === undefined) {
        throw new Error(`cluster ${clusterName} has no leader`);
      }
      return leader;
    },
    memberIdOf: async (pod) => BigInt(`0x${(await gateway.status(pod)).memberId}`).toString(),
    clientUrlOf: (pod) => `http://${addressOf(view.history, pod)}:${CLIENT_PORT}`,
    successorOf: (pod) => successorOf(deps, pod),
    waitUntilDeleted: (pod) => waitUntilDeleted(deps, pod),
    agentBytes: (pod) => agentBytes(deps, pod),
    agentCost: (pod) => agentCost(deps, pod),
    agentLines: async (pod) =>
      (await deps.kubectl.must(['logs', pod, '-c', 'agent']))
        .split('\n')
        .map(parseAgentLine)
        .filter((line) => line !== undefined),
  };
}

async function waitUntilRunning(
  { view }: EnvironmentDeps,
  clusterName: string,
  size: number,
): Promise<number> {
  return view.until(`${clusterName} reports ${size} ready members`, () => {
    const object = view.cluster(clusterName);
    const { status } = object ?? {};
    const isRunning =
      object?.spec.size === size &&
      status?.observedGeneration === object.metadata.generation &&
      status?.readyReplicas === size &&
      status.phase === 'Running';
    return isRunning ? lastSeenMs(view.history, 'EtcdCluster', clusterName) : undefined;
  });
}

async function waitForVotersInStatus(
  { view }: EnvironmentDeps,
  clusterName: string,
  size: number,
): Promise<number> {
  return view.until(`${clusterName} lists ${size} voters`, () => {
    const object = view.cluster(clusterName);
    const { members = [], observedGeneration } = object?.status ?? {};
    const isListed =
      object?.spec.size === size &&
      observedGeneration === object.metadata.generation &&
      members.length === size &&
      members.every(({ role }) => role === 'Leader' || role === 'Voter');
    return isListed ? lastSeenMs(view.history, 'EtcdCluster', clusterName) : undefined;
  });
}

function lastSeenMs(history: readonly ObservedChange[], kind: string, name: string): number {
  return history.findLast((seen) => seen.kind === kind && seen.name === name)?.atMs ?? Date.now();
}

async function waitUntilDeleted({ view }: EnvironmentDeps, pod: string): Promise<number> {
  const uid = view.pod(pod)?.uid;
  await view.until(`Pod ${pod} is gone`, () => view.pod(pod)?.uid !== uid);
  const gone = view.history.findLast(({ kind, object }) => kind === 'Pod' && object.metadata.uid === uid);
  return gone?.atMs ?? Date.now();
}

async function agentCost({ access, view, signal }: EnvironmentDeps, pod: string): Promise<AgentCost> {
  const place = { namespace: view.namespace, pod, port: PORTS.agent };
  const reply = await access.askPod(place, { method: 'GET', path: '/metrics' }, signal);
  if (reply.kind !== 'answered' || reply.status !== 200) {
    throw new Error(`failed to read the metrics of ${pod}: ${JSON.stringify(reply)}`);
  }
  return {
    cpuSeconds: sumMetric(reply.body, 'process_cpu_seconds_total'),
    apiCalls: sumMetric(reply.body, 'quorate_agent_api_calls_total'),
  };
}

/** Reads /proc/1/status in the agent container, in which the agent is PID 1 and Node is available. */
async function agentBytes({ kubectl }: EnvironmentDeps, pod: string): Promise<number> {
  const script =
    "console.log(/VmRSS:\\s+(\\d+) kB/.exec(require('node:fs').readFileSync('/proc/1/status','utf8'))[1])";
  const command = ['exec', pod, '-c', 'agent', '--', '/usr/local/bin/node', '--eval', script];
  return Number((await kubectl.must(command)).trim()) * 1_024;
}

async function successorOf({ view }: EnvironmentDeps, pod: string): Promise<string> {
  const uid = view.pod(pod)?.uid;
  const address = await view.until(`Pod ${pod} is replaced`, () =>
    view.pod(pod)?.uid === uid ? undefined : addressOf(view.history, pod),
  );
  return `http://${address}:${CLIENT_PORT}`;
}

function addressOf(history: readonly ObservedChange[], pod: string): string | undefined {
  const seen = history.findLast(({ kind, name }) => kind === 'Pod' && name === pod);
  const status = seen?.object['status'] as { readonly podIP?: string } | undefined;
  return seen?.change === 'removed' ? undefined : status?.podIP;
}
