/**
 * Runs test groups from `test/test-groups.ts`, or lists them:
 *
 *     node scripts/run-test-groups.ts NAME… [--allow-not-run]
 *     node scripts/run-test-groups.ts --all [--allow-not-run]
 *     node scripts/run-test-groups.ts --list [NAME…]
 *
 * A skipped test, or a step that needs a missing Kubernetes cluster, fails the run, unless `--allow-not-run` is given.
 * The closing lines name both in either case.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ALLOWED_SKIPS, GATE, groupsNamed, SHARDS } from '../test/test-groups.ts';
import { resultsDirectoryOf } from './test-groups/results-directory.ts';
import { prepareProcess, runGroup } from './test-groups/run-group.ts';
import { type GroupResult, summaryOf, testListOf } from './test-groups/summary.ts';
import { filesOfStep, labelOf, type TestGroup } from './test-groups/test-group.ts';

const GROUPS = [...GATE, ...SHARDS];
const flag = { type: 'boolean', default: false } as const;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { all: flag, list: flag, 'allow-not-run': flag },
});
const groups = values.all ? GROUPS : [...new Set(positionals.flatMap(findGroups))];

if (values.list) {
  process.stdout.write(groups.length === 0 ? overview() : groups.map(listOf).join(''));
} else if (groups.length === 0) {
  reject('No test group was named.');
} else {
  process.exitCode = (await runGroups()) ? 0 : 1;
}

async function runGroups(): Promise<boolean> {
  const run = {
    ...prepareProcess(),
    ...(values['allow-not-run'] ? {} : { allowedSkips: Object.keys(ALLOWED_SKIPS) }),
  };
  const results: GroupResult[] = [];
  for (const group of groups) {
    const directory = resultsDirectoryOf(group.name);
    const steps = await runGroup(group, { ...run, directory });
    writeFileSync(join(directory, 'tests.txt'), testListOf(steps));
    results.push({ group, steps });
    if (run.signal.aborted) {
      break;
    }
  }
  process.stdout.write(summaryOf(results));
  return results
    .flatMap(({ steps }) => steps)
    .every(
      ({ problems, notRunBecause }) =>
        problems.length === 0 && (notRunBecause === undefined || values['allow-not-run']),
    );
}

function findGroups(name: string): readonly TestGroup[] {
  const found = groupsNamed(name);
  return found.length > 0 ? found : reject(`There is no test group "${name}".`);
}

function reject(problem: string): never {
  process.stderr.write(`${problem} Run make test-shard NAME=… with one of these names:\n${overview()}`);
  process.exit(2);
}

function overview(): string {
  const width = Math.max(...GROUPS.map(({ name }) => name.length));
  return GROUPS.map(({ name, description }) => `  ${name.padEnd(width)}  ${description}\n`).join('');
}

function listOf({ name, steps }: TestGroup): string {
  const lines = steps.flatMap((step) => [
    `${name}: ${labelOf(step)}`,
    ...filesOfStep(step).map((file) => `  ${file}`),
    ...('titles' in step ? (step.titles ?? []) : []).map((title) => `  only: ${title}`),
  ]);
  return `${lines.join('\n')}\n`;
}
