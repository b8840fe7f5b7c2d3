import { quorumOf } from '../../model/member.ts';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import type { MemberStep, Step } from './demo-step-types.ts';

/** With fewer voters, losing one disk loses quorum, and with it the data. */
const SIZE_MIN_TO_LOSE_A_DISK = 3;

/**
 * Returns the default steps: add two members, kill the leader, wipe a follower, remove two members, scale down to one
 * and back, hibernate and resume, and restart all Pods.
 */
export function defaultSteps(size: number): readonly Step[] {
  const base = Math.max(size, SIZE_MIN_TO_LOSE_A_DISK);
  const other = base + 2 <= ORDINAL_MAX + 1 ? base + 2 : base - 2;
  return [
    { kind: 'form', text: 'form' },
    scaleTo(other),
    { kind: 'kill', container: 'etcd', who: 'leader', text: 'kill:leader' },
    { kind: 'wipe', who: 'follower', text: 'wipe:follower' },
    scaleTo(base),
    scaleTo(1),
    scaleTo(base),
    { kind: 'scale', replicas: 0, text: 'hibernate' },
    scaleTo(base),
    { kind: 'roll', text: 'roll' },
  ];
}

function scaleTo(replicas: number): Step {
  return { kind: 'scale', replicas, text: `scale:${replicas}` };
}

/**
 * Checks that each step is valid after the preceding steps, for a cluster that starts with `size` members. Prepends
 * `form` if it is missing. `invalid` is an error sentence for the user.
 */
export function planDemoSteps(
  steps: readonly Step[],
  size: number,
): readonly Step[] | { readonly invalid: string } {
  const planned: readonly Step[] =
    steps[0]?.kind === 'form' ? steps : [{ kind: 'form', text: 'form' }, ...steps];
  let before: Sizes = { now: size, members: size };
  let stored: Restorable = 'nothing';
  for (const [index, step] of planned.entries()) {
    const problem = problemOf(step, index, before) ?? problemOfHistory(step, stored);
    if (problem !== undefined) {
      return { invalid: `step ${index + 1}, "${step.text}": ${problem}.` };
    }
    before = sizesAfter(before, step);
    stored = storedAfter(stored, step);
  }
  return planned;
}

/** Returns the number of members after `steps`. If the cluster is then hibernated, this is the size that resumes it. */
export function memberCountAfter(steps: readonly Step[], size: number): number {
  return steps.reduce<Sizes>(sizesAfter, { now: size, members: size }).members;
}

type Sizes = {
  readonly now: number;
  /** The number of members, which hibernation does not change. */
  readonly members: number;
};

function sizesAfter(before: Sizes, step: Step): Sizes {
  if (step.kind !== 'scale') {
    return before;
  }
  return { now: step.replicas, members: step.replicas === 0 ? before.members : step.replicas };
}

function problemOf(step: Step, index: number, { now: size, members }: Sizes): string | undefined {
  switch (step.kind) {
    case 'form':
      return index === 0 ? undefined : 'form can only be the first step, because a cluster forms only once';
    case 'scale':
      return size === 0 && step.replicas > 0 && step.replicas < quorumOf(members)
        ? `the cluster is hibernated with ${members} members when this step runs, and needs at least ${quorumOf(members)} members to resume`
        : undefined;
    case 'wait':
      return undefined;
    case 'roll':
    case 'backup':
    case 'delete':
    case 'restore':
      return size === 0 ? HIBERNATED : undefined;
    case 'recover':
      return size < SIZE_MIN_TO_LOSE_A_DISK
        ? `the recover step wipes a majority of the members and keeps the leader, which is impossible at size ${size}; scale to ${SIZE_MIN_TO_LOSE_A_DISK} first`
        : undefined;
    default:
      return problemOfMember(step, size);
  }
}

const HIBERNATED = 'the cluster is hibernated when this step runs; scale it up first';

function problemOfMember(step: MemberStep, size: number): string | undefined {
  if (size === 0) {
    return HIBERNATED;
  }
  if (typeof step.who === 'number' && step.who >= size) {
    return `the highest ordinal when this step runs is ${size - 1}`;
  }
  if (step.who === 'follower' && size === 1) {
    return 'the cluster has only one member when this step runs, so there is no follower';
  }
  return step.kind === 'wipe' && size < SIZE_MIN_TO_LOSE_A_DISK
    ? `wiping a member would lose the data at size ${size}; scale to ${SIZE_MIN_TO_LOSE_A_DISK} first`
    : undefined;
}

/** What can be restored: nothing, any revision since a backup, or also the state before a deletion. */
type Restorable = 'nothing' | 'changes' | 'deletion';

function storedAfter(before: Restorable, { kind }: Step): Restorable {
  switch (kind) {
    case 'backup':
      return 'changes';
    case 'delete':
      return before === 'nothing' ? 'nothing' : 'deletion';
    case 'restore':
    case 'recover':
      return 'nothing';
    default:
      return before;
  }
}

function problemOfHistory(step: Step, stored: Restorable): string | undefined {
  if (step.kind === 'backup') {
    return stored === 'nothing'
      ? undefined
      : 'a continuous backup is already running from an earlier step; remove this step';
  }
  if (step.kind !== 'restore') {
    return undefined;
  }
  if (stored === 'nothing') {
    return 'there is no backup when this step runs; add a backup step before this step';
  }
  return step.revision === undefined && stored === 'changes'
    ? 'nothing was deleted since the backup; add a delete step before this step, or specify a revision, such as restore:5000'
    : undefined;
}
