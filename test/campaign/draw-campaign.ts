/** Draws the life of one cluster from a seed. The test cluster and the simulator run the same campaigns. */

import { createPrng, type Prng } from '../simulation/prng.ts';
import type { AnyModel } from '../support/any-object.ts';
import { type Commit, type CommitStep, nextCommit, withFields } from './commits.ts';
import {
  DEFECTS,
  type Defect,
  type Fields,
  GENERATORS,
  PASSWORD_SECRET,
  STORAGE_CLASSES,
  VERSIONS,
} from './field-generators.ts';

/** Faults of one cluster, and faults of the platform, which affect every cluster. */
const MEMBER_FAULTS = ['deletePod', 'killEtcd', 'freeze', 'loseVolume', 'loseQuorum', 'orphanPods'] as const;
export const PLATFORM_FAULTS = [
  'stopNode',
  'cutNode',
  'killOperator',
  'restartApiServer',
  'failDns',
] as const;

export type Fault = (typeof MEMBER_FAULTS | typeof PLATFORM_FAULTS)[number];

/** The commands of the plugin that change a cluster. `member` is an ordinal, modulo the number of Pods. */
export type Command =
  | { readonly kind: 'restoreKeys' }
  | { readonly kind: 'replace'; readonly member: number };

export type Operation =
  | CommitStep
  | { readonly kind: 'pause' | 'resume' | 'backup' | 'restore' | 'changePassword' | 'rotateCa' }
  | Command
  /** `member` is an ordinal, modulo the number of Pods. */
  | { readonly kind: 'fault'; readonly fault: Fault; readonly member: number; readonly forMs: number };

/** `settle` ends the faults and the pause, corrects the defect, and checks the end state. */
export type Step = (Operation | { readonly kind: 'settle' }) & { readonly afterMs: number };

export type Campaign = {
  readonly seed: number;
  readonly spec: AnyModel;
  readonly hasSchedule: boolean;
  readonly steps: readonly Step[];
};

const OPERATIONS_PER_SEED = 25;

export function drawCampaign(seed: number): Campaign {
  const random = createPrng(seed);
  const spec = drawFirstSpec(random);
  const steps: Step[] = [];

  let head: Commit = { spec };
  for (let left = OPERATIONS_PER_SEED; left > 0; ) {
    const round: Step[] = [];
    for (const length = Math.min(left, random.between(4, 9)); round.length < length; ) {
      for (const step of drawMove(random, head)) {
        round.push(step);
        head = isCommit(step) ? nextCommit(head, step) : head;
      }
    }
    steps.push(...round, { kind: 'settle', afterMs: drawDelay(random) });
    head = { spec: head.spec };
    left -= round.length;
  }
  return { seed, spec, hasSchedule: random.chance(0.6), steps };
}

export function isCommit(step: Step): step is Step & CommitStep {
  return step.kind === 'edit' || step.kind === 'revert' || step.kind === 'correct';
}

function drawFirstSpec(random: Prng): AnyModel {
  const spec = {
    size: random.pick([1, 3, 3, 3, 5]),
    version: random.pick([VERSIONS[0], VERSIONS[0], VERSIONS[1]]),
    storage: random.chance(0.1)
      ? { size: '1Gi', medium: 'Ephemeral' }
      : { size: '1Gi', storageClassName: STORAGE_CLASSES[0] },
    security: { networkPolicy: true },
    connectionSecret: {},
  };
  const auth = { enabled: true, rootPasswordSecret: { name: PASSWORD_SECRET } };
  const tls = { enabled: true, rotationPeriod: '1m' };
  return withFields(
    spec,
    random.pick([{}, {}, { 'security.tls': tls }, { 'security.tls': tls, 'security.auth': auth }]),
  );
}

/** Most steps arrive while the previous one is being applied, and some after it has got stuck or finished. */
function drawDelay(random: Prng): number {
  return random.below(random.pick([1_000, 5_000, 15_000, 40_000]));
}

/** Returns one step, or a few steps that people or faults often combine. */
function drawMove(random: Prng, head: Commit): readonly Step[] {
  const soon = (operation: Operation): Step => ({ ...operation, afterMs: drawDelay(random) });
  const edit = (): Step => soon(drawEdit(random, head.spec));
  const hasAuth = head.spec.security?.auth?.enabled === true;

  return pickWeighted<() => readonly Step[]>(random, [
    [30, () => [edit()]],
    [14, () => [edit(), soon({ kind: 'revert' })]],
    [head.parent === undefined ? 0 : 4, () => [soon({ kind: 'revert' })]],
    [
      head.defect === undefined ? 0 : 20,
      () => [soon({ kind: random.pick(['correct', 'restore'] as const) })],
    ],
    [head.spec.size === 0 ? 30 : 0, () => [edit(), soon({ kind: 'edit', fields: { size: 3 } })]],
    [4, () => [soon({ kind: 'backup' })]],
    [7, () => [soon({ kind: 'restore' })]],
    [hasAuth ? 8 : 0, () => [soon({ kind: 'changePassword' })]],
    [head.spec.security?.tls === undefined ? 0 : 1, () => [soon({ kind: 'rotateCa' })]],
    [
      7,
      () => [
        soon({ kind: 'pause' }),
        ...drawMove(random, head),
        { kind: 'resume', afterMs: random.below(150_000) },
      ],
    ],
    [8, () => [soon(drawCommand(random))]],
    [12, () => [soon(drawFault(random))]],
    // The fault must be too recent for any report to show it.
    [
      8,
      () => [
        soon(drawFault(random, ['freeze', 'cutNode'])),
        { ...edit(), afterMs: random.between(0, 8_000) },
      ],
    ],
  ])();
}

function drawEdit(random: Prng, spec: AnyModel): CommitStep {
  const generators = [...GENERATORS.values()].map(({ weight, draw }) => [weight, draw] as const);
  let fields: Fields = {};
  for (let count = random.between(1, 3); count > 0; count--) {
    fields = { ...fields, ...pickWeighted(random, generators)(random, spec) };
  }
  const defects = ['request', 'request', ...Object.keys(DEFECTS)] as Defect[];
  return { kind: 'edit', fields, ...(random.chance(0.3) && { defect: random.pick(defects) }) };
}

export function drawCommand(random: Prng): Command {
  return random.chance(0.4) ? { kind: 'restoreKeys' } : { kind: 'replace', member: random.below(5) };
}

export function drawFault(
  random: Prng,
  faults: readonly Fault[] = [...MEMBER_FAULTS, ...PLATFORM_FAULTS],
): Extract<Operation, { kind: 'fault' }> {
  const fault = random.pick(faults);
  return { kind: 'fault', fault, member: random.below(5), forMs: random.between(10_000, 45_000) };
}

export function pickWeighted<T>(random: Prng, choices: readonly (readonly [weight: number, T])[]): T {
  let rest = random.next() * choices.reduce((sum, [weight]) => sum + weight, 0);
  const choice = choices.find(([weight]) => {
    rest -= weight;
    return rest < 0;
  });
  return (choice ?? random.pick(choices))[1];
}

/** What the campaigns of the operator and of the chart have in common. */
export type Steps = { readonly seed: number; readonly steps: readonly object[] };

/** Formats a campaign as JSON with one step on each line. */
export function formatCampaign({ steps, ...start }: Steps): string {
  const lines = steps.map((step) => `  ${JSON.stringify(step)}`);
  return `${JSON.stringify(start).slice(0, -1)},"steps":[\n${lines.join(',\n')}\n]}`;
}
