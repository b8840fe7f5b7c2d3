/** The plan that a seed generates: a cluster, and a schedule of edits and faults. */
import { type EtcdVersion, parseEtcdVersion, TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import { keysOf } from '../support/keys-of.ts';
import { faultsOf, type PlanKind } from './draw-fault.ts';
import type { Fault, FaultOf } from './fault.ts';
import type { UnmanagedVolume, UserChoice } from './old-data.ts';
import { createPrng, type Prng } from './prng.ts';

export type Plan = {
  readonly seed: number;
  readonly version: EtcdVersion;
  readonly replicas: number;
  /** The number of raft entries per client write, and the interval between writes. */
  readonly writeWeight: number;
  readonly writeEveryMs: number;
  /** Whether disks are lost one at a time. Otherwise any number may be lost, and only safety is checked. */
  readonly guardsDisks: boolean;
  /** An ordinal whose volume holds another cluster's data from the start. */
  readonly foreignOrdinal: number | undefined;
  /** A volume that holds unmanaged etcd data from the start. */
  readonly unmanaged: UnmanagedVolume | undefined;
  /** The user's choice for data that blocks formation. Undefined if the user never decides. */
  readonly userChoice: UserChoice | undefined;
  readonly faults: readonly Fault[];
  /** When all faults end and the final size is set, in ms. */
  readonly healAtMs: number;
  readonly lastReplicas: number;
  /** Whether the quorum must return at the final size, without a user who scales the cluster up. */
  readonly mustRecoverUnaided: boolean;
};

/** Restricts a world to the few faults that expose a mutant. */
export type FaultProfile = {
  readonly kinds: readonly PlanKind[];
  readonly replicas?: readonly number[];
  readonly lastReplicas?: readonly number[];
  readonly writeWeight?: number;
  readonly minor?: number;
  /** A specific etcd version, such as one with a known bug. */
  readonly version?: string;
  readonly userChoice?: UserChoice;
  readonly unmanaged?: UnmanagedVolume;
  /** Random faults occur within this time, in ms. */
  readonly withinMs?: number;
  /** The ordinals that faults can affect. */
  readonly ordinals?: readonly number[];
  /** Faults that always occur. */
  readonly script?: readonly Fault[];
  readonly healAtMs?: number;
  /** The sizes that edits can set. */
  readonly sizes?: readonly number[];
  /** See `Plan`. */
  readonly mustRecoverUnaided?: true;
};

const SIZES = [0, 1, 1, 2, 3, 3, 3, 4, 5, 5, 7, 9] as const;
const ORDINALS = [0, 1, 2, 3, 4, 5] as const;
const FIRST_SIZES = [1, 3, 3, 3, 5] as const;
const LAST_SIZES = [1, 3, 3, 3, 5, 5, 7] as const;
const LENGTHS_MS = [6_000, 12_000, 20_000, 30_000] as const;
const FAULTS_MAX = 9;

/** The relative frequency of each kind. */
const WEIGHTS: Readonly<Record<PlanKind, number>> = {
  scale: 14,
  'edit-and-back': 8,
  'kill-etcd': 5,
  'kill-leader': 3,
  'kill-agent': 5,
  'crash-node': 4,
  'pause-etcd': 4,
  'pause-agent': 4,
  'starve-etcd': 2,
  'break-setup': 2,
  'inactive-peer': 3,
  'delete-pod': 5,
  'delete-all-pods': 3,
  'delete-set': 1,
  recreate: 0,
  restore: 0,
  hold: 0,
  'force-delete': 4,
  'lose-disk': 8,
  'damage-data': 2,
  'damage-marker': 2,
  'unreadable-volume': 1,
  'roll-back-disk': 0,
  isolate: 4,
  deaf: 1,
  mute: 1,
  split: 3,
  slow: 3,
  'api-outage': 4,
  'api-cut': 2,
  'dns-outage': 2,
  'dns-hidden': 2,
  'dns-frozen': 2,
  'dns-astray': 2,
  'foreign-answers': 2,
  'record-deleted': 1,
  'lost-answers': 4,
  'stale-api': 2,
  'agent-crashes': 6,
  standstills: 6,
};
/** The share of plans that roll disks back, after which acknowledged writes may be lost. */
const ROLL_BACK_PLANS = 0.06;
const ROLL_BACK_WEIGHT = 20;

/** Returns the plan of `seed`, with all kinds of faults or only those of `profile`. */
export function planOf(seed: number, profile?: FaultProfile): Plan {
  const random = createPrng(seed ^ 0x5eed);
  const healAtMs = profile?.healAtMs ?? random.pick(LENGTHS_MS);
  const kinds = drawWeights(random, profile);
  const among = { sizes: profile?.sizes ?? SIZES, ordinals: profile?.ordinals ?? ORDINALS };
  const faults: Fault[] = [...(profile?.script ?? [])];
  for (let left = kinds.length === 0 ? 0 : random.between(1, FAULTS_MAX); left > 0; left--) {
    const atMs = random.below(Math.min(healAtMs, profile?.withinMs ?? healAtMs));
    faults.push(...faultsOf(random, pickWeighted(random, kinds), atMs, among));
  }
  const drawnPlan = {
    seed,
    version: versionOf(random, profile),
    replicas: random.pick(profile?.replicas ?? FIRST_SIZES),
    writeWeight: profile?.writeWeight ?? random.pick([1, 1, 40, 700]),
    writeEveryMs: random.pick([150, 400, 1_000]),
    guardsDisks: random.chance(0.9),
    foreignOrdinal: profile === undefined && random.chance(0.03) ? random.below(3) : undefined,
    healAtMs,
    lastReplicas: random.pick(profile?.lastReplicas ?? LAST_SIZES),
    mustRecoverUnaided: profile?.mustRecoverUnaided === true,
  };
  const old =
    profile === undefined
      ? oldData(random, healAtMs)
      : { unmanaged: profile.unmanaged, userChoice: profile.userChoice };
  const more = profile === undefined ? moreFaults(random, old, healAtMs) : [];
  const all = [...faults, ...more];
  return {
    ...drawnPlan,
    unmanaged: drawnPlan.foreignOrdinal === undefined ? old.unmanaged : undefined,
    userChoice: old.userChoice,
    faults: all.toSorted((a, b) => a.atMs - b.atMs),
  };
}

type OldData = Pick<Plan, 'unmanaged' | 'userChoice'> & { readonly recreate?: FaultOf<'recreate'> };

/** Draws the old data. In one plan in eight, the volumes hold data of a deleted cluster or of an unmanaged etcd. */
function oldData(random: Prng, healAtMs: number): OldData {
  const chance = random.next();
  const choice = random.pick(USER_CHOICES);
  const userChoice = choice === 'nothing' ? undefined : choice;
  const record = random.pick(['Unformed', 'Blocked'] as const);
  if (chance < RECREATED_PLANS) {
    const atMs = random.between(RECREATED_MS_MIN, healAtMs);
    return { unmanaged: undefined, userChoice, recreate: { atMs, kind: 'recreate', record } };
  }
  const unmanaged = { ordinal: random.below(3), place: random.pick(PLACES), record };
  return { unmanaged: chance < RECREATED_PLANS + UNMANAGED_PLANS ? unmanaged : undefined, userChoice };
}

/** Draws the remaining faults. They are drawn last, so that they do not change the rest of any plan. */
function moreFaults(random: Prng, { recreate }: OldData, healAtMs: number): readonly Fault[] {
  const oneOf = (kind: 'restore' | 'hold'): readonly Fault[] =>
    faultsOf(random, kind, random.between(RECREATED_MS_MIN, healAtMs), { sizes: SIZES, ordinals: ORDINALS });
  const recreated = recreate === undefined ? [] : [recreate];
  const restored = recreate === undefined && random.chance(RESTORED_PLANS) ? oneOf('restore') : [];
  const held = random.chance(FENCED_PLANS) ? oneOf('hold') : [];
  return [...recreated, ...restored, ...held];
}

/** The share of plans in which a backup is restored and the restore is rolled back. */
const RESTORED_PLANS = 0.1;
/** The share of plans in which a recovery fences all members and is aborted. */
const FENCED_PLANS = 0.1;
const RECREATED_PLANS = 0.08;
/** Before this time, the cluster has almost no data to preserve. */
const RECREATED_MS_MIN = 2_000;
const UNMANAGED_PLANS = 0.05;
const PLACES = ['data', '.', 'default.etcd'] as const;
const USER_CHOICES = ['adopt', 'adopt', 'discard', 'nothing'] as const;

function versionOf(random: Prng, profile: FaultProfile | undefined): EtcdVersion {
  const versions = TESTED_ETCD_VERSIONS.flatMap((text) => parseEtcdVersion(text) ?? []);
  const fitting = versions.filter(({ minor }) => profile?.minor === undefined || minor === profile.minor);
  const picked = random.pick(fitting);
  return (profile?.version === undefined ? undefined : parseEtcdVersion(profile.version)) ?? picked;
}

function drawWeights(
  random: Prng,
  profile: FaultProfile | undefined,
): readonly (readonly [PlanKind, number])[] {
  const rollBack = random.chance(ROLL_BACK_PLANS) ? ROLL_BACK_WEIGHT : 0;
  if (profile !== undefined) {
    return profile.kinds.map((kind) => [kind, 1]);
  }
  return keysOf(WEIGHTS).map((kind) => [kind, kind === 'roll-back-disk' ? rollBack : WEIGHTS[kind]]);
}

function pickWeighted<T>(random: Prng, choices: readonly (readonly [item: T, weight: number])[]): T {
  let left = random.below(choices.reduce((sum, [, weight]) => sum + weight, 0));
  for (const [item, weight] of choices) {
    left -= weight;
    if (left < 0) {
      return item;
    }
  }
  throw new Error('nothing to pick from');
}
