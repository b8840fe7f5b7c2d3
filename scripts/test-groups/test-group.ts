/** A test group is a fixed list of steps: a part of the gate, or a shard. */
import { filesOfSuite, type Suite } from '../test-suites.ts';

export type Variables = Readonly<Record<string, string>>;

export type TestStep = {
  readonly suite: Suite;
  /** Paths below the suite's directory, without `.test.ts`. If omitted, the step runs the whole suite. */
  readonly files?: readonly string[];
  /** Files of the suite to leave out, in the same form. */
  readonly except?: readonly string[];
  /** Runs only the tests whose title contains one of these texts. Each text must match a test. */
  readonly titles?: readonly string[];
  readonly env?: Variables;
  /** Enforces the coverage thresholds of the unit suite, which slows the tests down. */
  readonly checksCoverage?: true;
};

/** A check that is not a node:test suite. */
type CommandStep = { readonly command: readonly string[] };

export type Step = TestStep | CommandStep;

export type TestGroup = {
  readonly name: string;
  readonly description: string;
  /** The time that the group is meant to fit in, on two cores with warm caches. */
  readonly budgetMinutes: number;
  readonly steps: readonly Step[];
  /** The version of the test cluster that `make qualify` starts for the e2e steps, unless it is the default. */
  readonly kubernetesVersion?: string;
};

/** A group fails if it exceeds its budget by this factor. The margin is for slow machines. */
const TIMEOUT_FACTOR = 2;

export function timeoutMinutesOf({ budgetMinutes }: TestGroup): number {
  return budgetMinutes * TIMEOUT_FACTOR;
}

/** Returns the files of a step, as paths from the repository root. */
export function filesOfStep(step: Step): readonly string[] {
  if ('command' in step) {
    return [];
  }
  const pathOf = (name: string): string => `test/${step.suite}/${name}.test.ts`;
  const excluded = (step.except ?? []).map(pathOf);
  return (step.files?.map(pathOf) ?? filesOfSuite(step.suite)).filter((file) => !excluded.includes(file));
}

/** Returns the name of a step in the output, such as `scenario (QUORATE_TEST_ETCD=3.6)`. */
export function labelOf(step: Step): string {
  if ('command' in step) {
    return step.command.join(' ');
  }
  const settings = Object.entries(step.env ?? {}).map(([name, value]) => `${name}=${value}`);
  return settings.length === 0 ? step.suite : `${step.suite} (${settings.join(' ')})`;
}

export function needsCluster(step: Step): boolean {
  return 'suite' in step && step.suite === 'e2e';
}

/** Returns why a step cannot run in `environment`, or undefined if it can. */
export function missingRequirement(step: Step, environment: NodeJS.ProcessEnv): string | undefined {
  return needsCluster(step) && !environment['KUBECONFIG']
    ? 'it needs a Kubernetes cluster, and KUBECONFIG is not set (see test/e2e/README.md)'
    : undefined;
}

/** These variables change which tests run or which inputs they get, so only a group's own steps may set them. */
const SELECTING_VARIABLES =
  /^(QUORATE_(TEST_(ETCD|SEED)|E2E_SECURITY|\w+_SEED|KILLS|RECOVERIES|SOAK)|SIM_(SEED|STEPS|MIGRATION_FACTOR)|HISTORY_(SEED|RUNS)|CAMPAIGN_(SEEDS?|STEPS))$/;

export function selectingVariablesIn(environment: NodeJS.ProcessEnv, others?: RegExp): readonly string[] {
  return Object.keys(environment).filter((name) => SELECTING_VARIABLES.test(name) || others?.test(name));
}
