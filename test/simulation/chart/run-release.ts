/** One run: install a release, tell a story under random faults, stop the faults, and check the result. */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { lazyIssuer } from '../../../src/adapters/pki/lazy-issuer.ts';
import { issuerOf } from '../operator/authentication.ts';
import { createStage, startStepping } from '../operator/create-run.ts';
import type { RunResult } from '../operator/run-stage.ts';
import { NO_FAULTS, sleep } from '../operator/stage.ts';
import type { Prng } from '../prng.ts';
import { ACTIONS, change, type Story, settle, VERSIONS } from './actions.ts';
import { checkConvergence } from './convergence.ts';
import { note, type Release, spawn } from './release.ts';
import { ReleaseChecker } from './release-checker.ts';
import { DEFAULT_VALUES, FIRST_RESTORE } from './render-values.ts';
import { runJobs } from './run-jobs.ts';
import { runMembers } from './run-members.ts';

const TOOLS = ['helm', 'helm', 'helm-atomic', 'sync', 'sync-prune'] as const;
/** An expectation holds only at its place in a fixed story. */
const ACTION_NAMES = Object.keys(ACTIONS).filter(
  (name) => !name.startsWith('expect'),
) as (keyof typeof ACTIONS)[];

/** One in this many random stories has no persistence. */
const EPHEMERAL_EVERY = 5;

const THEMES: readonly Story['actions'][] = [
  ['restore', 'restore', 'recover', 'withdraw', 'revert', 'blockDownload', 'loseQuorum', 'unblock'],
  ['disableAuth', 'generatePassword', 'useSecret', 'setPassword', 'rotateSecret', 'revert'],
  [
    'upgrade',
    'downgrade',
    'scaleUp',
    'scaleToOne',
    'stop',
    'revert',
    'blockSetup',
    'blockMembers',
    'unblock',
  ],
];

/** Without a story, the seed chooses one. */
export async function runRelease(
  seed: number,
  given?: Story,
  trace?: (line: string) => void,
): Promise<Omit<RunResult, 'commits'>> {
  const isEphemeral = given === undefined ? seed % EPHEMERAL_EVERY === 0 : given.values?.isEphemeral === true;
  const stage = createStage(seed, { isEphemeral, onFact: (fact) => checker.onFact(fact) }, trace);
  const { world } = stage;
  const { random } = world;
  const story = given ?? drawStory(random);
  const release: Release = Object.assign(stage, {
    tool: story.tool ?? random.pick(TOOLS),
    values: { ...DEFAULT_VALUES, ...story.values, ...(isEphemeral && { isEphemeral }) },
    history: [],
    applied: [],
    withdrawn: new Set<string>(),
    obstacles: new Set<never>(),
    authStores: new Map(),
    faults: NO_FAULTS,
    faultRate: random.pick([0, 0.03, 0.1]),
    rechecks: new Set<string>(),
    seen: new Set<string>(),
    ignores: story.ignores,
  });
  Object.assign(lazyIssuer, issuerOf(stage));
  Object.assign(crypto, { randomUUID: () => `uuid-${world.kube.nextKey++}` });
  performance.now = () => world.nowMs;
  syncBuiltinESMExports();
  const checker = new ReleaseChecker(release);
  const until = startStepping(stage, () => checker.afterStep());
  runMembers(release, checker);
  runJobs(release, checker);
  let isOver = false;
  spawn(
    release,
    tell(release, checker, story)
      .then(() => checkConvergence(release, checker))
      .then(() => {
        isOver = true;
      }),
  );
  const result = () => ({ steps: world.steps, seen: [...release.seen] });
  try {
    await until(Number.POSITIVE_INFINITY, () => isOver);
    return result();
  } catch (error) {
    if (error instanceof Error && 'invariant' in error) {
      return { ...result(), violation: { invariant: String(error.invariant), message: error.message } };
    }
    throw error;
  }
}

function drawStory(random: Prng): Story {
  const some = <T>(names: readonly T[]): T[] => Array.from({ length: 3 }, () => random.pick(names));
  // Few kinds of actions in one run make their combinations more likely.
  const kinds = [...some(ACTION_NAMES), ...some(random.pick(THEMES)), ...some(random.pick(THEMES))];
  const auth = random.pick(['none', 'generated', 'existingSecret', { rootPassword: 'first' }] as const);
  const restore = random.chance(0.15) ? FIRST_RESTORE : null;
  return {
    values: {
      size: random.pick([1, 2, 3, 3]),
      version: random.pick(VERSIONS.slice(0, 2)),
      auth,
      restore,
      hasOwnTls: random.chance(0.15),
    },
    before: random.chance(0.8) ? ['provideSecrets'] : [],
    actions: Array.from({ length: random.between(3, 9) }, () => random.pick(kinds)),
  };
}

async function tell(
  release: Release,
  checker: ReleaseChecker,
  { before = ['provideSecrets'], actions }: Story,
): Promise<void> {
  const { random } = release.world;
  const act = async (name: keyof typeof ACTIONS): Promise<void> => {
    note(release, name);
    await ACTIONS[name](release, checker);
    await sleep(release, random.between(0, random.pick([1_000, 15_000])));
  };
  for (const name of before) {
    await act(name);
  }
  await change(release, {}, 60);
  await settle(release, 40);
  for (const name of actions) {
    if (random.chance(release.faultRate * 3)) {
      spawn(
        release,
        sleep(release, random.below(20_000)).then(() => ACTIONS.moveLeader(release)),
      );
    }
    await act(name);
  }
}
