/**
 * Runs the gate and every shard on the current commit, and records the results. Run it again to resume.
 *
 *     node scripts/qualify.ts [--only='GROUP…'] [--affected='SHARD…']
 *
 * With `--affected`, the results of an earlier commit are kept, except for the gate, these shards, changed test files
 * and what has failed.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { checkUncommittedChanges } from './release/preconditions.ts';
import { runCommand, runTool } from './run-command.ts';
import {
  continueQualification,
  formatQualification,
  QUALIFICATION_FILE,
  type Qualification,
  readQualification,
  remainingOf,
  verdictOf,
  withResult,
  writeQualification,
} from './test-groups/qualification.ts';
import { resultsDirectoryOf } from './test-groups/results-directory.ts';
import { prepareProcess, runGroup, type StepResult } from './test-groups/run-group.ts';
import { needsCluster, type TestGroup } from './test-groups/test-group.ts';

const root = join(import.meta.dirname, '..');
const text = { type: 'string', default: '' } as const;
const { values } = parseArgs({ options: { only: text, affected: text, 'in-cluster': { type: 'boolean' } } });
const commit = headOf();
const stored = readQualification();
const earlier = stored?.commit === commit || values.affected !== '' ? stored : undefined;

// The groups read their seed when they are loaded.
process.env['GROUP_SEED'] = String(earlier?.seed ?? '');
const { SEED } = await import('../test/e2e-shards.ts');
const { ALLOWED_SKIPS, GATE, groupsNamed, SHARDS } = await import('../test/test-groups.ts');
const GROUPS = [...GATE, ...SHARDS];
const selected = values.only === '' ? GROUPS : groupsIn(values.only);

/** These could replace the program under test, or change the cluster or the number of runs. */
const IGNORED_VARIABLES = /^(QUORATE_(?!E2E_(ARTEFACTS|BITNAMI)$)|KUBE_|SIM_|POWER_CUTS$)/;
const run = prepareProcess(values['in-cluster'] ? undefined : IGNORED_VARIABLES);

const problem = checkUncommittedChanges(root) ?? checkMachine();
if (problem !== undefined) {
  reject(problem);
}
let record = openRecord();
if (stored !== undefined && earlier === undefined) {
  copyFileSync(QUALIFICATION_FILE, `${QUALIFICATION_FILE}.previous`);
}
writeQualification(record);

for (const group of selected) {
  await qualify(group);
}
if (!values['in-cluster']) {
  const isPassed = (group: TestGroup): boolean => verdictOf(group, record) === 'passed';
  writeQualification({ ...record, isPassed: GROUPS.every(isPassed) });
  process.stdout.write(`\n${formatQualification(GROUPS, record)}The report is ${QUALIFICATION_FILE}.\n`);
  process.exitCode = selected.every(isPassed) ? 0 : 1;
}

function reject(message: string): never {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

function groupsIn(names: string): readonly TestGroup[] {
  return names
    .split(/\s+/)
    .filter((name) => name !== 'none')
    .flatMap((name) => {
      const found = groupsNamed(name);
      const exact = found.filter((group) => group.name === name);
      if (found.length === 0) {
        reject(`There is no test group "${name}". Run make test-list.`);
      }
      return exact.length > 0 ? exact : found;
    });
}

/** Every other tool is installed by the tests that need it. */
function checkMachine(): string | undefined {
  const has = (program: string): boolean =>
    runCommand(['sh', '-c', 'command -v "$1"', 'sh', program]).code === 0;
  if (process.getuid?.() !== 0) {
    return 'The qualification starts Kubernetes clusters and mounts file systems. Run it as root on a virtual machine.';
  }
  if (!has('strace') || !has('ip')) {
    const install = 'apt-get install -y -qq --no-install-recommends strace iproute2';
    runCommand(['sh', '-c', `apt-get update -qq && ${install}`]);
  }
  const missing = ['go', 'micromamba', 'strace', 'ip'].filter((program) => !has(program));
  return missing.length === 0 ? undefined : `The qualification needs ${missing.join(' and ')} on the PATH.`;
}

function headOf(): string {
  return runTool('git', ['rev-parse', 'HEAD'], root).trim();
}

function rejectChangedCheckout(): void {
  if (headOf() !== record.commit || checkUncommittedChanges(root) !== undefined) {
    reject(
      `The checkout has changed, so the last step does not count. Return to ${record.commit}, and resume.`,
    );
  }
}

function openRecord(): Qualification {
  if (values['in-cluster']) {
    return earlier ?? reject('The checkout has changed while the cluster was starting.');
  }
  if (values.affected === '') {
    return continueQualification(commit, earlier ?? { seed: SEED });
  }
  return continueQualification(
    commit,
    earlier ?? reject('There are no earlier results to keep. Omit AFFECTED.'),
    [...GATE, ...groupsIn(values.affected)].map(({ name }) => name),
    (since) => runTool('git', ['diff', '--name-only', since, commit], root).split('\n'),
  );
}

async function qualify(group: TestGroup): Promise<void> {
  const remaining = remainingOf(group, record);
  if (remaining.steps.length === 0 || run.signal.aborted) {
    return;
  }
  rejectChangedCheckout();
  if (remaining.steps.some(needsCluster) && !values['in-cluster']) {
    await withNewCluster(group);
    record = readQualification() ?? record;
    return;
  }

  process.stdout.write(`\n==== ${group.name}\n`);
  const allowedSkips = Object.keys(ALLOWED_SKIPS);
  const onResult = (result: StepResult): void => {
    rejectChangedCheckout();
    record = withResult(record, group.name, result, allowedSkips);
    writeQualification(record);
  };
  const { KUBE_VERSION: _, ...environment } = run.environment;
  const isResumed = record.groups[group.name] !== undefined;
  const directory = resultsDirectoryOf(group.name);
  await runGroup(remaining, { ...run, environment, directory, isResumed, allowedSkips, onResult });
}

/** Each group gets its own cluster, so that it does not depend on what another group has left behind. */
async function withNewCluster({ name, kubernetesVersion }: TestGroup): Promise<void> {
  const command = [process.execPath, import.meta.filename, '--in-cluster', `--only=${name}`];
  const env = { ...run.environment, ...(kubernetesVersion && { KUBE_VERSION: kubernetesVersion }) };
  const child = spawn(join(root, '.ci', 'with-kubernetes'), command, {
    env,
    stdio: 'inherit',
    detached: true,
  });
  const stop = (): void => void (child.pid && process.kill(-child.pid, 'SIGTERM'));
  run.signal.addEventListener('abort', stop);
  await once(child, 'exit');
  run.signal.removeEventListener('abort', stop);
}
