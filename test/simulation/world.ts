/** The types and names of the simulated world. */
import type { Rules } from '../../src/agent/decide/decision-functions.ts';
import type { Decision } from '../../src/model/agent-decision.ts';
import type { MemberView } from '../../src/model/agent-observed-state.ts';
import type { FormationRecord } from '../../src/model/cluster-formation-record.ts';
import type { EtcdVersion } from '../../src/model/etcd-version.ts';
import {
  type ClusterNames,
  clientUrlOf,
  ORDINAL_MAX,
  peerUrlOf,
} from '../../src/model/member-names-and-urls.ts';
import type { AgentPorts } from './agent-process.ts';
import type { Agent, Grounds } from './agent-state.ts';
import type { DnsModel } from './dns-model.ts';
import type { MembershipCall } from './etcd-calls.ts';
import type { DataDir, Evidence } from './etcd-log.ts';
import type { EtcdFact, EtcdProc, EtcdWorld } from './etcd-state.ts';
import type { KubeModel, Pod } from './kube-state.ts';

/** Returns an agent's adapters, either unchanged or wrapped by a mutant. */
export type AdapterWrapper = (ports: AgentPorts, world: World, agent: Agent) => AgentPorts;

/** An event of an agent, a kubelet or etcd that is checked against the invariants. */
export type WorldFact =
  | EtcdFact
  | {
      readonly kind: 'decided';
      readonly agent: Agent;
      readonly view: MemberView;
      readonly decision: Decision;
    }
  | {
      readonly kind: 'started';
      readonly pod: Pod;
      readonly how: 'resume' | 'seed' | 'join';
      readonly token: string;
      readonly evidence: Evidence;
      readonly view: MemberView;
    }
  | {
      readonly kind: 'called';
      readonly agent: Agent;
      readonly call: MembershipCall;
      readonly evidence: Evidence;
    }
  | {
      readonly kind: 'acted';
      readonly agent: Agent;
      readonly grounds: Grounds;
      /** Whether the preStop hook acted, instead of the loop. */
      readonly isHook: boolean;
    }
  /** A client's write was acknowledged. */
  | { readonly kind: 'acknowledged'; readonly proc: EtcdProc }
  | { readonly kind: 'joined'; readonly pod: Pod; readonly dir: DataDir }
  | {
      readonly kind: 'quarantined' | 'pruned';
      readonly pod: Pod;
      readonly data: DataDir;
      readonly evidence: Evidence;
    }
  | {
      readonly kind: 'record';
      readonly before: FormationRecord | null;
      readonly after: FormationRecord;
      readonly evidence: Evidence;
    };

/** The facts of the specified kinds. */
export type FactOf<K extends WorldFact['kind']> = Extract<WorldFact, { readonly kind: K }>;

export type World = EtcdWorld & {
  readonly kube: KubeModel;
  readonly dns: DnsModel;
  /** The production rules, or mutants of them. */
  readonly code: Rules;
  readonly wrapAdapters: AdapterWrapper;
  readonly version: EtcdVersion;
  readonly canStopEtcd: boolean;
  readonly checkFact: (fact: WorldFact) => void;
  /** The probability that an agent crashes at any of its steps. */
  agentCrashes: number;
  /** The probability that an agent pauses before an action, and the length of the pause in ms. */
  standstills: { readonly probability: number; readonly forMs: number };
  /** Whether this step resolved a promise that an agent waits for. */
  isAwake: boolean;
  /** The first violation or error that occurred while agents were running. */
  failure: unknown;
  /** Membership calls and marker writes made by agents. */
  actions: number;
  /** Whether a fault outside the guarantees (a rolled-back disk) may have lost acknowledged writes. */
  isLossAllowed: boolean;
  /** Whether the faults have ended. Scheduled faults are then skipped. */
  isHealed: boolean;
  readonly writer: { acknowledged: number; attempted: number; isOn: boolean };
};

/** Agents never pause. */
export const NO_STANDSTILLS: World['standstills'] = { probability: 0, forMs: 0 };

/** The names of every simulated cluster. */
export const NAMES: ClusterNames = {
  cluster: 'sim',
  namespace: 'sim',
  service: 'sim-peer',
  clusterDomain: 'cluster.local',
  hostTemplate: 'm{ordinal}',
  peerScheme: 'http',
  clientScheme: 'http',
  peerPort: 2380,
  clientPort: 2379,
};

/** The members of a migration's source have the host names and nodes of these ordinals, which no Pod can have. */
export const SOURCE_ORDINALS = [20, 21, 22];

/** Every ordinal that has a host name. */
export const ORDINALS = [
  ...Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) => ordinal),
  ...SOURCE_ORDINALS,
];
const PEER_URLS = new Map(ORDINALS.map((ordinal) => [ordinal, peerUrlOf(NAMES, ordinal)]));
const ORDINAL_OF_URL = new Map<string, number>([
  ...ORDINALS.map((ordinal) => [peerUrlOf(NAMES, ordinal), ordinal] as const),
  ...ORDINALS.map((ordinal) => [clientUrlOf(NAMES, ordinal), ordinal] as const),
]);

/** Returns the peer URL of `ordinal`. */
export function peerUrl(ordinal: number): string {
  return PEER_URLS.get(ordinal) ?? '';
}

/** Returns the ordinal of a peer or client URL. */
export function ordinalOf(url: string): number | undefined {
  return ORDINAL_OF_URL.get(url);
}

export function podOfAddress(world: World, address: number): Pod | undefined {
  return world.kube.pods.find((pod) => pod.address === address);
}
