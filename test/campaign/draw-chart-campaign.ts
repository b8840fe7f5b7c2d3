/** Draws the life of one release of the etcd chart from a seed. The chart is a dependency of an application's chart. */

import { createPrng, type Prng } from '../simulation/prng.ts';
import {
  type Command,
  drawCommand,
  drawFault,
  type Fault,
  type Operation,
  pickWeighted,
} from './draw-campaign.ts';
import { type Fields, VERSIONS } from './field-generators.ts';

/** The etcd versions as the value `version` spells them. */
export const CHART_VERSIONS = VERSIONS.map((version) => version.slice(1));

export type Upgrade = {
  readonly kind: 'upgrade';
  /** The values that change. */
  readonly fields: Fields;
  /** Applies to this upgrade only. */
  readonly defect?: 'unschedulable' | 'missingImage' | 'failingHook';
  readonly mode: 'wait' | 'noWait' | 'timeout' | 'atomic';
};

export type ChartStep = (
  | Upgrade
  | Command
  | Extract<Operation, { readonly kind: 'fault' }>
  /** Returns to the revision that is `back` revisions before the last one. */
  | { readonly kind: 'rollback'; readonly back: number }
  | { readonly kind: 'backup' | 'settle' }
) & { readonly afterMs: number };

export type ChartCampaign = {
  readonly seed: number;
  readonly values: Fields;
  readonly steps: readonly ChartStep[];
};

const OPERATIONS_PER_SEED = 17;

const FAULTS: readonly Fault[] = [
  'deletePod',
  'killEtcd',
  'freeze',
  'loseVolume',
  'stopNode',
  'cutNode',
  'failDns',
];

const CHANGES: readonly (readonly [weight: number, (random: Prng) => Fields])[] = [
  [5, (random) => ({ replicaCount: random.pick([1, 1, 3, 3, 3, 5]) })],
  [3, (random) => ({ version: random.pick(CHART_VERSIONS) })],
  [3, (random) => ({ 'auth.rbac.create': random.chance(0.6) })],
  [2, (random) => ({ 'auth.rbac.rootPassword': `password-${random.below(1_000_000)}` })],
  [1, () => ({ 'tls.enabled': true })],
  [2, (random) => ({ 'restore.name': `restore-${random.below(1_000_000)}` })],
  [2, (random) => ({ 'resources.requests.cpu': random.pick(['50m', '100m']) })],
  [1, (random) => ({ autoCompactionRetention: random.pick(['1h', '2h', '']) })],
  [1, (random) => ({ 'networkPolicy.allowExternalEgress': random.chance(0.5) })],
  [1, (random) => ({ 'pdb.create': random.chance(0.5) })],
];

export function drawChartCampaign(seed: number): ChartCampaign {
  const random = createPrng(seed);
  const values = {
    replicaCount: random.pick([1, 1, 3]),
    version: random.pick(CHART_VERSIONS.slice(0, 2)),
    'auth.rbac.create': random.chance(0.5),
    'tls.enabled': random.chance(0.2),
  };

  const steps: ChartStep[] = [];
  for (let left = OPERATIONS_PER_SEED; left > 0; ) {
    const round: ChartStep[] = [];
    for (const length = Math.min(left, random.between(4, 7)); round.length < length; ) {
      round.push(...drawMove(random));
    }
    steps.push(...round, { kind: 'settle', afterMs: 0 });
    left -= round.length;
  }
  return { seed, values, steps };
}

function drawMove(random: Prng): readonly ChartStep[] {
  const afterMs = (): number => random.below(random.pick([1_000, 5_000, 20_000]));
  const upgrade = (): ChartStep => ({ ...drawUpgrade(random), afterMs: afterMs() });
  const rollback = (back: number): ChartStep => ({ kind: 'rollback', back, afterMs: afterMs() });

  return pickWeighted<() => readonly ChartStep[]>(random, [
    [8, () => [upgrade()]],
    [4, () => [upgrade(), rollback(1)]],
    [2, () => [rollback(random.between(1, 4))]],
    [2, () => [{ kind: 'backup', afterMs: afterMs() }]],
    [3, () => [{ ...drawCommand(random), afterMs: afterMs() }]],
    [4, () => [{ ...drawFault(random, FAULTS), afterMs: afterMs() }]],
  ])();
}

function drawUpgrade(random: Prng): Upgrade {
  let fields: Fields = {};
  for (let count = random.between(1, 3); count > 0; count--) {
    fields = { ...fields, ...pickWeighted(random, CHANGES)(random) };
  }
  const defect = random.pick(['unschedulable', 'missingImage', 'failingHook'] as const);
  const mode = random.pick(['wait', 'wait', 'noWait', 'timeout', 'atomic'] as const);
  return { kind: 'upgrade', fields, mode, ...(random.chance(0.25) && { defect }) };
}
