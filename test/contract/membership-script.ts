/** Scripts of membership changes, for which the model of etcd and real etcd must give the same results. */
import type { Refusal } from '../../src/adapters/etcd/member-api.ts';
import type { EtcdVersion } from '../../src/model/etcd-version.ts';
import { isStarted, type Member } from '../../src/model/member.ts';

/** One action on the cluster. Members are numbered by their URLs. */
export type Step =
  | { readonly do: 'start'; readonly member: number; readonly as: 'seed' | 'joiner' }
  | { readonly do: 'kill' | 'wipe' | 'exits'; readonly member: number }
  | {
      readonly do: 'add-learner' | 'add-voter' | 'promote' | 'remove';
      readonly member: number;
      readonly via?: number;
    }
  | { readonly do: 'move-leader'; readonly to: number; readonly via?: number }
  /** The member gets the peer URL of `to`, and has that number afterwards. */
  | { readonly do: 'update-url'; readonly member: number; readonly to: number; readonly via?: number }
  | { readonly do: 'wait'; readonly ms: number };

export type Change = Extract<
  Step,
  { readonly do: 'add-learner' | 'add-voter' | 'promote' | 'remove' | 'move-leader' | 'update-url' }
>;

/** The result of a change; `unknown` if there was no response. */
export type Outcome = 'done' | 'unknown' | Refusal;

/** The interface of both the real cluster and the model. */
export type ContractCluster = AsyncDisposable & {
  /** Starts etcd on the member's existing directory, and waits a few seconds for it to serve clients or exit. */
  start(member: number, as: 'seed' | 'joiner'): Promise<'serves' | 'exits' | 'waits'>;
  /** Sends SIGKILL. */
  kill(member: number): Promise<void>;
  /** Sends SIGKILL and deletes the data directory. */
  wipe(member: number): Promise<void>;
  /** Returns whether the process exits on its own within a few seconds. */
  exits(member: number): Promise<boolean>;
  change(step: Change, via: number): Promise<Outcome>;
  /** Returns the member list, such as `0 1L 2L?` (`L`: learner, `?`: never started), or undefined without a quorum. */
  list(): Promise<string | undefined>;
  leader(): Promise<number>;
  wait(ms: number): Promise<void>;
};

/** Raft can drop a change silently, so each change is attempted up to this many times. */
const ATTEMPTS_MAX = 6;
const RETRY_MS = 400;
/** An election takes 1 to 2 s, and a poll without a response takes 1 s. */
const POLLS_MAX = 4;

/** Runs `steps` in order, and returns a line with the result of each. */
export async function transcribe(
  cluster: ContractCluster,
  steps: readonly Step[],
): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const step of steps) {
    const outcome = await runStep(cluster, step);
    const list = step.do === 'wait' ? undefined : await settledList(cluster);
    lines.push(`${nameOf(step)}: ${outcome}; ${list ?? 'no quorum'}`);
  }
  return lines;
}

async function runStep(cluster: ContractCluster, step: Step): Promise<string> {
  switch (step.do) {
    case 'start':
      return cluster.start(step.member, step.as);
    case 'kill':
      await cluster.kill(step.member);
      return 'killed';
    case 'wipe':
      await cluster.wipe(step.member);
      return 'wiped';
    case 'exits':
      return (await cluster.exits(step.member)) ? 'ended' : 'keeps running';
    case 'wait':
      await cluster.wait(step.ms);
      return 'waited';
    default:
      return changeWithRetries(cluster, step);
  }
}

/** Retries a change that got no response, unless the member list shows that it was applied. */
async function changeWithRetries(cluster: ContractCluster, step: Change): Promise<Outcome> {
  for (let attempt = 1; ; attempt++) {
    const before = await cluster.list();
    const outcome = await cluster.change(step, step.via ?? (await cluster.leader()));
    if (outcome !== 'unknown' || attempt === ATTEMPTS_MAX || before === undefined) {
      return outcome;
    }
    if ((await cluster.list()) !== before) {
      return 'done';
    }
    await cluster.wait(RETRY_MS);
  }
}

/** Returns the member list once two consecutive polls agree, because elections and member names take time. */
async function settledList(cluster: ContractCluster): Promise<string | undefined> {
  let before = await cluster.list();
  for (let attempt = 1; attempt < POLLS_MAX; attempt++) {
    await cluster.wait(RETRY_MS);
    const now = await cluster.list();
    if (now !== undefined && now === before) {
      return now;
    }
    before = now;
  }
  return before;
}

function nameOf(step: Step): string {
  const { do: verb, ...rest } = step;
  return [verb, ...Object.entries(rest).map(([key, value]) => `${key} ${value}`)].join(' ');
}

export type Script = {
  readonly name: string;
  readonly steps: readonly Step[];
  readonly only?: (version: EtcdVersion) => boolean;
};

const SEED: Step = { do: 'start', member: 0, as: 'seed' };
/** etcd counts a peer connection as healthy only after `HealthInterval`. */
const HEALTHY: Step = { do: 'wait', ms: 5_500 };

function joined(member: number): readonly Step[] {
  return [
    { do: 'add-learner', member },
    { do: 'start', member, as: 'joiner' },
    { do: 'promote', member },
  ];
}

/** Reproduces a bug of etcd before 3.5.31 and 3.6.12: a learner is listed as a voter after its URL changes (F33). */
export const URLS_CHANGE: Script = {
  name: 'peer URLs of voters and learners change, and the members keep their roles',
  steps: [
    SEED,
    { do: 'update-url', member: 0, to: 3 },
    { do: 'update-url', member: 3, to: 3 },
    { do: 'add-learner', member: 3 },
    { do: 'update-url', member: 3, to: 0 },
    { do: 'add-learner', member: 1 },
    { do: 'update-url', member: 0, to: 1 },
    { do: 'update-url', member: 1, to: 2 },
    { do: 'update-url', member: 2, to: 1 },
    { do: 'start', member: 1, as: 'joiner' },
    { do: 'update-url', member: 1, to: 1, via: 1 },
    { do: 'update-url', member: 1, to: 1 },
    { do: 'promote', member: 1 },
    { do: 'update-url', member: 1, to: 1 },
    { do: 'update-url', member: 2, to: 3 },
  ],
};

export const SCRIPTS: readonly Script[] = [
  {
    name: 'learners are added, rejected, promoted and removed',
    steps: [
      SEED,
      { do: 'add-learner', member: 1 },
      { do: 'add-learner', member: 1 },
      { do: 'promote', member: 1 },
      { do: 'add-learner', member: 2 },
      { do: 'start', member: 1, as: 'joiner' },
      { do: 'add-learner', member: 3, via: 1 },
      { do: 'move-leader', to: 1 },
      { do: 'promote', member: 1 },
      { do: 'promote', member: 1 },
      { do: 'remove', member: 2 },
      { do: 'promote', member: 2 },
    ],
  },
  {
    name: 'new peer connections block an addition, but not the removal of a learner',
    steps: [
      SEED,
      ...joined(1),
      { do: 'add-learner', member: 2 },
      HEALTHY,
      ...joined(2),
      { do: 'add-learner', member: 3 },
      { do: 'remove', member: 2 },
      HEALTHY,
      { do: 'add-learner', member: 3 },
      { do: 'remove', member: 3 },
      { do: 'remove', member: 2 },
      { do: 'exits', member: 2 },
      { do: 'start', member: 2, as: 'joiner' },
    ],
  },
  {
    name: 'a dead voter blocks additions until it is removed',
    steps: [
      SEED,
      ...joined(1),
      HEALTHY,
      ...joined(2),
      HEALTHY,
      { do: 'wipe', member: 2 },
      { do: 'add-learner', member: 3 },
      { do: 'remove', member: 2 },
      { do: 'add-learner', member: 2 },
      { do: 'start', member: 2, as: 'joiner' },
      { do: 'promote', member: 2 },
    ],
  },
  {
    name: 'leadership moves, the leader is removed, and the last member cannot be removed',
    steps: [
      SEED,
      ...joined(1),
      HEALTHY,
      { do: 'move-leader', to: 1, via: 1 },
      { do: 'move-leader', to: 1 },
      { do: 'remove', member: 1 },
      { do: 'exits', member: 1 },
      { do: 'remove', member: 0 },
      { do: 'start', member: 1, as: 'joiner' },
    ],
  },
  {
    name: 'a wiped member starts under its old ID, and etcd does not detect it',
    steps: [
      SEED,
      ...joined(1),
      HEALTHY,
      ...joined(2),
      { do: 'wipe', member: 2 },
      { do: 'start', member: 2, as: 'joiner' },
      { do: 'start', member: 3, as: 'joiner' },
    ],
  },
  {
    name: 'a dead learner is promoted, and the dead one of two voters cannot be removed',
    steps: [
      SEED,
      { do: 'add-learner', member: 1 },
      { do: 'start', member: 1, as: 'joiner' },
      { do: 'kill', member: 1 },
      { do: 'promote', member: 1 },
      { do: 'remove', member: 1 },
      { do: 'start', member: 1, as: 'joiner' },
    ],
  },
  {
    name: 'an unstarted voter blocks all changes until it starts',
    steps: [
      SEED,
      { do: 'add-voter', member: 1 },
      { do: 'promote', member: 1 },
      { do: 'start', member: 1, as: 'joiner' },
    ],
  },
  {
    name: 'members restart with their data',
    steps: [
      SEED,
      ...joined(1),
      { do: 'kill', member: 0 },
      { do: 'start', member: 0, as: 'joiner' },
      { do: 'kill', member: 1 },
      { do: 'start', member: 1, as: 'joiner' },
    ],
  },
  URLS_CHANGE,
];

/** Formats the member list in short form, ordered by number. */
export function describeList(
  members: readonly Member[] | undefined,
  numberOf: (member: Member) => number,
): string | undefined {
  return members
    ?.map((member) => `${numberOf(member)}${member.isLearner ? 'L' : ''}${isStarted(member) ? '' : '?'}`)
    .toSorted()
    .join(' ');
}
