/** The simulated Kubernetes API adapter of one agent. */
import type {
  DesiredStatefulSet,
  KubernetesClient,
  SwapOutcome,
} from '../../src/agent/kubernetes/kubernetes-client-interface.ts';
import type { VersionedRecord } from '../../src/model/cluster-formation-record.ts';
import { type Known, known, unknown } from '../../src/model/known-or-unknown-value.ts';
import { ordinalOfPodName } from '../../src/model/member-names-and-urls.ts';
import type { SiblingPod } from '../../src/model/peer-pod-state.ts';
import { recordAction } from './agent-decisions.ts';
import { sendRequest } from './agent-requests.ts';
import type { Agent } from './agent-state.ts';
import { agentStep } from './agent-time.ts';
import { schedule } from './base-world.ts';
import { readApi, swapRecord } from './kube-api.ts';
import type { ApiPod, ApiState } from './kube-state.ts';
import { NAMES, type World } from './world.ts';

/** The timeout of the real adapter. */
const API_TIMEOUT_MS = 1_500;
const TRAVEL_MS_MAX = 15;

const LATE = 'the API server did not respond in time';
const TIMED_OUT = unknown(LATE);
const REFUSED = unknown('the API server refuses connections');

/** Returns the API client of `agent`. A network cut drops requests, and a server that is down refuses connections. */
export function createClusterApi(world: World, agent: Agent): KubernetesClient {
  const read = <T>(signal: AbortSignal, pick: (state: ApiState) => T): Promise<Known<T>> =>
    sendRequest<Known<T>>(
      world,
      agent,
      signal,
      () => {
        const state = readApi(world, agent);
        if (state === undefined) {
          return world.kube.isApiDown ? REFUSED : undefined;
        }
        return known(pick(state), world.nowMs);
      },
      TIMED_OUT,
      API_TIMEOUT_MS,
    );
  return {
    readStatefulSet: (signal) => read(signal, desiredSetOf),
    readRecord: (signal) => read(signal, recordOf),
    isNamespaceDeleting: (signal) => read(signal, ({ isNamespaceDeleting }) => isNamespaceDeleting === true),
    readPod: (name, signal) => {
      const ordinal = ordinalOfPodName(NAMES.cluster, name) ?? -1;
      return read(signal, ({ pods }) => podOf(pods[ordinal] ?? null));
    },
    swapRecord: (record, version) => {
      const evidence = recordAction(world, agent);
      return new Promise((resolve) => {
        // A sent request takes effect even if its sender dies.
        schedule(world, world.random.between(1, TRAVEL_MS_MAX), 'swap record', () => {
          const outcome = swapRecord(world, agent.pod.node, record, version, evidence);
          const isLost = outcome.kind === 'unknown' || world.random.chance(world.kube.lostAnswers);
          const delayMs = isLost ? API_TIMEOUT_MS : world.random.between(0, TRAVEL_MS_MAX);
          const response: SwapOutcome = isLost ? { kind: 'unknown', why: LATE } : outcome;
          agentStep(world, agent, delayMs, 'swapped', () => resolve(response));
        });
      });
    },
  };
}

function desiredSetOf({ setUid: uid, replicas, isSetDeleting: deleting }: ApiState): DesiredStatefulSet {
  return { uid, replicas, deleting };
}

function recordOf({
  record,
  recordVersion,
  restore,
  dataReturn,
  adoption,
  hold,
  delivery,
  applied,
  migration,
}: ApiState): VersionedRecord | 'absent' {
  return record === null
    ? 'absent'
    : {
        record,
        resourceVersion: String(recordVersion),
        ...(restore === undefined ? {} : { restore }),
        ...(dataReturn === undefined ? {} : { dataReturn }),
        ...(adoption === undefined ? {} : { adoption }),
        ...(hold === undefined ? {} : { hold }),
        ...(delivery && { delivery }),
        ...(applied === undefined ? {} : { applied }),
        ...(migration === undefined ? {} : { migration }),
      };
}

function podOf(pod: ApiPod | null): SiblingPod {
  return pod === null
    ? { kind: 'absent' }
    : {
        kind: 'present',
        podUid: pod.uid,
        address: String(pod.address),
        running: pod.isRunning,
        deleting: pod.isDeleting,
        ...(pod.etcdEnd === undefined ? {} : { etcdEnd: pod.etcdEnd }),
      };
}
