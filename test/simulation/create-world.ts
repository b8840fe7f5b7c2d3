import type { Rules } from '../../src/agent/decide/decision-functions.ts';
import { type EtcdVersion, maxLearnersOf } from '../../src/model/etcd-version.ts';
import { checkFact } from './check-invariants.ts';
import { createDnsModel, resolve } from './dns-model.ts';
import { createEtcdModel } from './etcd-state.ts';
import { createEventQueue } from './event-queue.ts';
import { InvariantBroken, type InvariantName } from './invariant.ts';
import { createKubeModel } from './kube-state.ts';
import { createNetwork } from './network.ts';
import { createPrng } from './prng.ts';
import { armSync } from './stateful-set.ts';
import { type AdapterWrapper, NO_STANDSTILLS, type World, type WorldFact } from './world.ts';
import { startWriter } from './writer.ts';

export type WorldOptions = {
  readonly seed: number;
  readonly version: EtcdVersion;
  readonly replicas: number;
  /** Raft entries per client write. */
  readonly writeWeight: number;
  readonly writeEveryMs: number;
  readonly code: Rules;
  readonly wrapAdapters: AdapterWrapper;
  /** Whether agents can stop etcd, as they can in Pods with ephemeral storage. */
  readonly canStopEtcd?: boolean;
  readonly onFact?: (fact: WorldFact) => void;
  readonly trace?: (line: string) => void;
  /**
   * The invariants to check; the default is all. Other violations are ignored, so that their consequences can be
   * tested.
   */
  readonly checkedInvariants?: readonly InvariantName[];
};

/**
 * Checks a fact. An agent would catch a thrown error, so the first violation is stored and reported before the next
 * step.
 */
function checkAndStoreViolation(
  world: World,
  fact: WorldFact,
  checkedInvariants: readonly InvariantName[] | undefined,
): void {
  try {
    checkFact(world, fact);
  } catch (error) {
    if (
      !(error instanceof InvariantBroken) ||
      checkedInvariants === undefined ||
      checkedInvariants.includes(error.invariant)
    ) {
      world.failure ??= error;
    }
  }
}

/** Creates a world with a new StatefulSet of `replicas` and an unformed cluster. */
export function createWorld(options: WorldOptions): World {
  const { version } = options;
  const record = {
    phase: 'Unformed',
    clusterUid: 'set-1',
    generation: 1,
    maxLearners: maxLearnersOf(version),
  } as const;
  const dns = createDnsModel();
  const world: World = {
    nowMs: 0,
    steps: 0,
    random: createPrng(options.seed),
    queue: createEventQueue(),
    network: createNetwork(),
    trace: options.trace,
    etcd: createEtcdModel(version, options.writeWeight),
    addressOf: (_node, ordinal) => resolve(dns, ordinal),
    kube: createKubeModel(options.replicas, record),
    dns,
    code: options.code,
    wrapAdapters: options.wrapAdapters,
    version,
    canStopEtcd: options.canStopEtcd === true,
    checkFact: (fact) => {
      options.onFact?.(fact);
      checkAndStoreViolation(world, fact, options.checkedInvariants);
    },
    agentCrashes: 0,
    standstills: NO_STANDSTILLS,
    isAwake: false,
    failure: undefined,
    actions: 0,
    isLossAllowed: false,
    isHealed: false,
    writer: { acknowledged: 0, attempted: 0, isOn: true },
  };
  armSync(world);
  startWriter(world, options.writeEveryMs);
  return world;
}
