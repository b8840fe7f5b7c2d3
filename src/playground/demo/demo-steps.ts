/** The steps of a demo, which are applied to a local cluster in order: their syntax, and which sequences are valid. */

import { quorumOf } from '../../model/member.ts';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';

/** The member that a step targets. `leader` and `follower` are resolved when the step runs. */
export type MemberSelector = 'leader' | 'follower' | number;

type StepAction =
  /** Creates the cluster. This is always the first step. */
  | { readonly kind: 'form' }
  /** Scales the cluster. 0 hibernates it: all Pods are deleted, but no member is removed. */
  | { readonly kind: 'scale'; readonly replicas: number }
  /** Sends SIGKILL to the member's etcd or agent process. */
  | { readonly kind: 'kill'; readonly container: 'etcd' | 'agent'; readonly who: MemberSelector }
  /** Suspends etcd for a while, as if the machine hung, and then resumes it. */
  | { readonly kind: 'freeze'; readonly who: MemberSelector }
  /** Erases the member's volume and deletes its Pod. */
  | { readonly kind: 'wipe'; readonly who: MemberSelector }
  /** Deletes the Pod gracefully, starting with the preStop hook, as a node drain does. */
  | { readonly kind: 'delete-pod'; readonly who: MemberSelector }
  /** Replaces every Pod, one at a time, from the highest ordinal down. The leader is last. */
  | { readonly kind: 'roll' }
  | { readonly kind: 'wait'; readonly seconds: number }
  /** Takes a snapshot, and archives every later change until a restore. */
  | { readonly kind: 'backup' }
  /** Deletes every key that the client has written so far. */
  | { readonly kind: 'delete' }
  /** Restores the state at `revision`, or by default the state just before the last `delete`. */
  | { readonly kind: 'restore'; readonly revision: bigint | undefined }
  /** Erases the volumes of all members except the leader, and recovers a new cluster from the leader's data. */
  | { readonly kind: 'recover' };

/** An action and its original text, such as `scale:5`. */
export type DemoStep = StepAction & { readonly text: string };

/** A step that targets one member. */
export type MemberStep = Extract<DemoStep, { readonly who: MemberSelector }>;

/** A step that replaces the cluster's data, or prepares for that. */
export type BackupStep = Extract<DemoStep, { readonly kind: 'backup' | 'delete' | 'restore' | 'recover' }>;

export function isBackupStep(step: DemoStep): step is BackupStep {
  return ['backup', 'delete', 'restore', 'recover'].includes(step.kind);
}

/** The report and the dashboard list every step, so a longer demo must be split. */
const STEPS_MAX = 200;

/** The maximum number of members in a cluster. */
const SIZE_MAX = ORDINAL_MAX + 1;

/** One hour. */
const WAIT_SECONDS_MAX = 3600;

const VALID_MEMBERS = `leader, follower or an ordinal from 0 to ${ORDINAL_MAX}`;

/** One line per step, for `--help`. */
export const STEP_HELP = [
  'form               create the cluster (always the first step)',
  `scale:N            scale to N members, from 0 to ${SIZE_MAX}; 0 hibernates the cluster`,
  'hibernate          stop all members and keep their data (same as scale:0)',
  "kill:MEMBER        kill a member's etcd process with SIGKILL",
  "kill-agent:MEMBER  kill a member's agent process with SIGKILL",
  "freeze:MEMBER      suspend a member's etcd process for 5 s",
  "wipe:MEMBER        erase a member's volume to simulate a lost disk",
  "delete-pod:MEMBER  delete a member's Pod, as a node drain does",
  'roll               replace every Pod, one at a time (rolling restart)',
  `wait:SECONDS       wait for this many seconds, up to ${WAIT_SECONDS_MAX}`,
  'backup             take a snapshot, and archive every change from then on',
  'delete             delete every key that the client has written so far',
  'restore            restore the state from just before the delete step',
  'restore:REVISION   restore the state at any revision since the backup step',
  'recover            erase the volumes of all followers, and recover from the leader',
  `MEMBER is ${VALID_MEMBERS}.`,
] as const;

/** Parses a list of steps such as `form,scale:5,kill:leader`. `invalid` is an error sentence for the user. */
export function parseSteps(text: string): readonly DemoStep[] | { readonly invalid: string } {
  const words = text.split(',').map((word) => word.trim());
  if (words.length > STEPS_MAX) {
    return { invalid: `has ${words.length} steps, but the maximum is ${STEPS_MAX}.` };
  }
  const steps: DemoStep[] = [];
  for (const [index, word] of words.entries()) {
    const action = parseAction(word);
    if ('invalid' in action) {
      return { invalid: `step ${index + 1}, "${word}": ${action.invalid}.` };
    }
    steps.push({ ...action, text: word });
  }
  return steps;
}

type Parsed = StepAction | { readonly invalid: string };

/** Parses the value after the colon, which is undefined if the step has no colon. */
type StepParser = (name: string, value: string | undefined) => Parsed;

const PARSERS = new Map<string, StepParser>([
  ['form', withoutValue({ kind: 'form' })],
  ['scale', withNumber(SIZE_MAX, 5, (replicas) => ({ kind: 'scale', replicas }))],
  ['hibernate', withoutValue({ kind: 'scale', replicas: 0 })],
  ['kill', withMember((who) => ({ kind: 'kill', container: 'etcd', who }))],
  ['kill-agent', withMember((who) => ({ kind: 'kill', container: 'agent', who }))],
  ['freeze', withMember((who) => ({ kind: 'freeze', who }))],
  ['wipe', withMember((who) => ({ kind: 'wipe', who }))],
  ['delete-pod', withMember((who) => ({ kind: 'delete-pod', who }))],
  ['roll', withoutValue({ kind: 'roll' })],
  ['wait', withNumber(WAIT_SECONDS_MAX, 10, (seconds) => ({ kind: 'wait', seconds }))],
  ['backup', withoutValue({ kind: 'backup' })],
  ['delete', withoutValue({ kind: 'delete' })],
  ['restore', parseRestore],
  ['recover', withoutValue({ kind: 'recover' })],
]);

const NAMES =
  'form, scale:N, hibernate, kill:MEMBER, kill-agent:MEMBER, freeze:MEMBER, wipe:MEMBER, delete-pod:MEMBER, roll, wait:SECONDS, backup, delete, restore, restore:REVISION and recover';

function parseAction(word: string): Parsed {
  if (word === '') {
    return { invalid: 'the step is empty; separate steps with a single comma' };
  }
  const [, name = word, value] = /^(.*?):(.*)$/s.exec(word) ?? [];
  return PARSERS.get(name)?.(name, value) ?? { invalid: `unknown step; valid steps are ${NAMES}` };
}

function withoutValue(action: StepAction): StepParser {
  return (name, value) => (value === undefined ? action : { invalid: `${name} takes no value` });
}

function withNumber(max: number, example: number, make: (value: number) => StepAction): StepParser {
  return (name, value) => {
    if (value === undefined) {
      return { invalid: `the step needs a number, such as ${name}:${example}` };
    }
    return /^(0|[1-9][0-9]{0,5})$/.test(value) && Number(value) <= max
      ? make(Number(value))
      : { invalid: `"${value}" must be an integer from 0 to ${max}` };
  };
}

function withMember(make: (who: MemberSelector) => StepAction): StepParser {
  return (name, value) => {
    if (value === undefined) {
      return { invalid: `the step needs a member, such as ${name}:leader` };
    }
    if (value === 'leader' || value === 'follower') {
      return make(value);
    }
    const isOrdinal = /^[0-9]$/.test(value) && Number(value) <= ORDINAL_MAX;
    return isOrdinal ? make(Number(value)) : { invalid: `"${value}" must be ${VALID_MEMBERS}` };
  };
}

function parseRestore(_name: string, value: string | undefined): Parsed {
  return value === undefined || /^[1-9][0-9]{0,17}$/.test(value)
    ? { kind: 'restore', revision: value === undefined ? undefined : BigInt(value) }
    : { invalid: `"${value}" must be a revision (a positive integer)` };
}

/** With fewer voters, losing one disk loses quorum, and with it the data. */
const SIZE_MIN_TO_LOSE_A_DISK = 3;

/**
 * Returns the default steps: add two members, kill the leader, wipe a follower, remove two members, scale down to one
 * and back, hibernate and resume, and restart all Pods.
 */
export function defaultSteps(size: number): readonly DemoStep[] {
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

function scaleTo(replicas: number): DemoStep {
  return { kind: 'scale', replicas, text: `scale:${replicas}` };
}

/**
 * Checks that each step is valid after the preceding steps, for a cluster that starts with `size` members. Prepends
 * `form` if it is missing. `invalid` is an error sentence for the user.
 */
export function planDemoSteps(
  steps: readonly DemoStep[],
  size: number,
): readonly DemoStep[] | { readonly invalid: string } {
  const planned: readonly DemoStep[] =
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
export function memberCountAfter(steps: readonly DemoStep[], size: number): number {
  return steps.reduce<Sizes>(sizesAfter, { now: size, members: size }).members;
}

type Sizes = {
  readonly now: number;
  /** The number of members, which hibernation does not change. */
  readonly members: number;
};

function sizesAfter(before: Sizes, step: DemoStep): Sizes {
  if (step.kind !== 'scale') {
    return before;
  }
  return { now: step.replicas, members: step.replicas === 0 ? before.members : step.replicas };
}

function problemOf(step: DemoStep, index: number, { now: size, members }: Sizes): string | undefined {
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

function storedAfter(before: Restorable, { kind }: DemoStep): Restorable {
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

function problemOfHistory(step: DemoStep, stored: Restorable): string | undefined {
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
