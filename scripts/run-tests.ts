/**
 * Runs one test suite, or some of its files:
 *
 *     node scripts/run-tests.ts SUITE [TEST FILE]… [--only REGEXP]
 *
 * `fast` is `unit` without the coverage check. `e2e` needs a Kubernetes cluster, which `e2e/run-e2e.ts` sets up.
 */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { filesOfSuite, SUITES } from './test-suites.ts';
import { prepareTools } from './tools/test-tools.ts';

const root = join(import.meta.dirname, '..');
/** Tuned for two cores. Contract tests and unit tests often wait, whereas scenario tests start many processes. */
const FILES_AT_ONCE: Readonly<Record<string, number>> = { contract: 3, fast: 3 };
const FILES_AT_ONCE_DEFAULT = 2;
/** The timeout for every test. The slowest tests form a cluster on a loaded machine. */
const TEST_TIMEOUT_MS = 300_000;

/** Checks only lines and functions, because branch coverage is miscounted for type-stripped TypeScript. */
const COVERAGE = [
  '--experimental-test-coverage',
  '--test-coverage-include=src/**',
  '--test-coverage-lines=87',
  '--test-coverage-functions=86',
];

const { values, positionals } = parseArgs({ allowPositionals: true, options: { only: { type: 'string' } } });
const [suite = 'unit', ...named] = positionals;
if (suite === 'e2e') {
  // A signal to the process group also reaches the child. Wait until the child has cleaned up the cluster.
  process.on('SIGTERM', () => undefined).on('SIGINT', () => undefined);
  run([join(root, 'scripts', 'e2e', 'run-e2e.ts'), ...process.argv.slice(3)], {});
}
const files =
  named.length > 0
    ? named.map((path) => relative(root, resolve(path)))
    : filesOfSuite(suite === 'fast' ? 'unit' : suite);
if (files.length === 0) {
  process.stderr.write(`There is no test suite "${suite}". Use one of: fast, ${SUITES.join(', ')}.\n`);
  process.exit(2);
}
run([...flagsOf(suite), ...files], { ...compileCacheOf(suite), ...(await prepareTools(files)) });

/** Lets the hundreds of unit test processes share compiled modules. Each run starts empty, so coverage is repeatable. */
function compileCacheOf(name: string): Readonly<Record<string, string>> {
  if (name !== 'unit' && name !== 'fast') {
    return {};
  }
  const directory = join(root, '.cache', 'compiled-tests');
  rmSync(directory, { recursive: true, force: true });
  return { NODE_COMPILE_CACHE: directory };
}

function run(args: readonly string[], environment: Readonly<Record<string, string>>): never {
  const env = { ...process.env, ...environment };
  process.exit(spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit', env }).status ?? 1);
}

function flagsOf(name: string): string[] {
  return [
    '--test',
    `--test-reporter=${join(root, 'scripts', 'test-reporter.ts')}`,
    '--test-reporter-destination=stdout',
    `--test-timeout=${TEST_TIMEOUT_MS}`,
    `--test-concurrency=${FILES_AT_ONCE[name] ?? FILES_AT_ONCE_DEFAULT}`,
    ...(values.only === undefined ? [] : [`--test-name-pattern=/${values.only}/`]),
    ...(name === 'unit' ? COVERAGE : []),
  ];
}
