/**
 * Runs the end-to-end tests against the cluster in KUBECONFIG:
 *
 *     node scripts/e2e/run-e2e.ts [TEST FILE]… [--only REGEXP]
 *
 * Loads the images, installs the operator, runs the tests, and cleans up. `e2e-settings.ts` describes the settings.
 */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { filesOfSuite } from '../test-suites.ts';
import { prepareTools } from '../tools/test-tools.ts';
import { beginPermissionCheck, endPermissionCheck, type PermissionCheck } from './check-permissions.ts';
import { clearNamespaces } from './clear-namespaces.ts';
import { type E2eSettings, readSettings } from './e2e-settings.ts';
import { type InstalledOperator, installOperator, MANIFEST } from './install-operator.ts';
import { layOutImage, provideEtcd, provideEtcd34, provideImage, provideS3 } from './load-images.ts';
import type { E2eRunInfo } from './run-info.ts';

/** The timeout for all tests of one file. Each test has its own, much shorter timeout. */
const FILE_MS_MAX = 2 * 60 * 60_000;
const root = join(import.meta.dirname, '..', '..');
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { only: { type: 'string' } },
});
const settings = readSettings(process.env, existsSync(MANIFEST));
if ('problems' in settings) {
  process.stderr.write(`${settings.problems.map((problem) => `e2e: ${problem}`).join('\n')}\n`);
  process.exit(2);
}
// The on-call and application tests need a route to Pods and Services, so they run only if they are named explicitly.
const files =
  positionals.length > 0
    ? positionals.map((path) => relative(root, resolve(path)))
    : filesOfSuite('e2e').filter((file) => !/^test\/e2e\/(on-call|applications)\//.test(file));
const unknown = files.filter((file) => !filesOfSuite('e2e').includes(file));
if (unknown.length > 0) {
  process.stderr.write(`e2e: not an end-to-end test file: ${unknown.join(', ')}\n`);
  process.exit(2);
}
const tools = await prepareTools(files);
const interrupt = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) {
  process.on(name, () => interrupt.abort());
}
process.exit(await runAll(settings));

async function runAll(settings: E2eSettings): Promise<number> {
  const run = randomBytes(3).toString('hex');
  const scratch = mkdtempSync(join(tmpdir(), 'quorate-e2e-image-'));
  const artefacts = settings.artefacts ?? join(tmpdir(), `quorate-e2e-${run}`);
  mkdirSync(artefacts, { recursive: true });
  const failures = join(artefacts, 'failures.txt');
  writeFileSync(failures, '');
  let installed: InstalledOperator | undefined;
  try {
    const image = await provideImages(settings, scratch);
    const permissionCheck =
      settings.auditLog === undefined ? undefined : beginPermissionCheck(settings.auditLog);
    installed = installOperator(settings, image);
    const facts = runInfoOf(settings, { run, image, scratch, artefacts, installed });
    const file = join(artefacts, 'run.json');
    writeFileSync(file, `${JSON.stringify(facts, undefined, 2)}\n`);
    print(
      `run ${run}, image ${image}, ${describeOperator(facts)}; failed tests save their artifacts in ${artefacts}`,
    );
    printSkippedChecks(settings);
    const code = await runFiles(settings, { QUORATE_E2E_RUN: file, QUORATE_E2E_FAILURES: failures });
    return checkPermissions(permissionCheck, installed) ? code : 1;
  } catch (error) {
    print(error instanceof Error ? error.message : String(error));
    return 1;
  } finally {
    if (settings.keep) {
      print(
        `QUORATE_E2E_KEEP=1: keeping the namespaces of run ${run}. To list them: kubectl get namespaces -l quorate.test/run=${run}`,
      );
    } else {
      const left = clearNamespaces(settings.kubectl, run);
      print(left === '' ? 'deleted all test namespaces' : `failed to delete the test namespaces: ${left}`);
      installed?.remove();
    }
    rmSync(scratch, { recursive: true, force: true });
    process.stdout.write(readFileSync(failures, 'utf8'));
  }
}

/** Prints the RBAC check, and returns whether it passed. A partial run is not checked for unused permissions. */
function checkPermissions(
  permissionCheck: PermissionCheck | undefined,
  { deployment }: InstalledOperator,
): boolean {
  if (permissionCheck === undefined) {
    return true;
  }
  const isWhole = positionals.length === 0 && values.only === undefined;
  const { summary, problems } = endPermissionCheck(permissionCheck, deployment, isWhole);
  for (const line of [...summary, ...problems.map((problem) => `FAILED ${problem}`)]) {
    print(`RBAC: ${line}`);
  }
  return problems.length === 0;
}

async function provideImages(settings: E2eSettings, scratch: string): Promise<string> {
  const folder = join(scratch, 'image');
  layOutImage(folder);
  const image = provideImage(settings, folder);
  await provideEtcd(settings, join(scratch, 'etcd'));
  if (files.includes('test/e2e/etcd-3.4-source.test.ts')) {
    provideEtcd34(settings, join(scratch, 'etcd-3.4'));
  }
  await provideS3(settings, join(scratch, 's3'));
  return image;
}

type RunSetup = {
  readonly run: string;
  readonly image: string;
  readonly scratch: string;
  readonly artefacts: string;
  readonly installed: InstalledOperator;
};

function runInfoOf(
  settings: E2eSettings,
  { run, image, scratch, artefacts, installed }: RunSetup,
): E2eRunInfo {
  const { kubectl, keep, security, nodectl, restartApi, loadImage } = settings;
  const { deployment } = installed;
  return {
    run,
    kubectl,
    image,
    program: join(scratch, 'image', 'app', 'bin', 'quorate.cjs'),
    security,
    keep,
    artefacts,
    ...(deployment === undefined ? {} : { deployment }),
    ...(nodectl === undefined ? {} : { nodectl }),
    ...(loadImage === undefined ? {} : { loadImage }),
    ...(restartApi === undefined ? {} : { restartApi }),
  };
}

/** The paths of the run info file and the failures file, for the tests and their reporter. */
type Environment = { readonly QUORATE_E2E_RUN: string; readonly QUORATE_E2E_FAILURES: string };

/**
 * Runs the test files in their order, several at a time. Tests that stop the operator or take nodes down run alone,
 * after the others.
 */
async function runFiles(settings: E2eSettings, environment: Environment): Promise<number> {
  const runsAlone = (file: string): boolean => /^test\/e2e\/(exclusive|applications|on-call)\//.test(file);
  const codes: number[] = [];
  const runQueues = async (...queues: readonly string[][]): Promise<void> => {
    for (const queue of queues) {
      for (let file = queue.shift(); file !== undefined; file = queue.shift()) {
        codes.push(await runFile(file, environment));
      }
    }
  };

  // One worker prefers the files that mostly wait, so that they overlap with files that need the CPU.
  const waiting = files.filter((file) => file.startsWith('test/e2e/waiting/'));
  const busy = files.filter((file) => !runsAlone(file) && !waiting.includes(file));
  await Promise.all(
    Array.from({ length: settings.filesAtOnce }, (_, worker) =>
      worker === 0 ? runQueues(waiting, busy) : runQueues(busy, waiting),
    ),
  );
  await runQueues(files.filter(runsAlone));
  return codes.find((code) => code !== 0) ?? 0;
}

async function runFile(file: string, environment: Environment): Promise<number> {
  if (interrupt.signal.aborted) {
    return 1;
  }
  const flags = [
    '--test',
    `--test-reporter=${join(root, 'scripts', 'e2e', 'e2e-reporter.ts')}`,
    '--test-reporter-destination=stdout',
    `--test-timeout=${FILE_MS_MAX}`,
    ...(values.only === undefined ? [] : [`--test-name-pattern=/${values.only}/`]),
  ];
  const child = spawn(process.execPath, [...flags, file], {
    cwd: root,
    stdio: 'inherit',
    env: { ...process.env, ...tools, ...environment },
  });
  const stop = (): void => void child.kill();
  interrupt.signal.addEventListener('abort', stop);
  const [code] = await once(child, 'exit');
  interrupt.signal.removeEventListener('abort', stop);
  return code ?? 1;
}

function describeOperator({ deployment }: E2eRunInfo): string {
  return deployment === undefined
    ? 'one local operator for each test'
    : `operator in ${deployment.namespace}/${deployment.name}`;
}

function printSkippedChecks({ nodectl, restartApi, auditLog, operator }: E2eSettings): void {
  if (operator === 'host') {
    print('QUORATE_E2E_OPERATOR is host: treating the cluster as shared, so no node is drained');
  }
  if (nodectl === undefined) {
    print('QUORATE_E2E_NODECTL is not set: no node is stopped or partitioned');
  }
  if (restartApi === undefined) {
    print('QUORATE_E2E_API_RESTART is not set: the API server is not restarted');
  }
  if (auditLog === undefined) {
    print('QUORATE_E2E_AUDIT_LOG is not set: RBAC permissions are not compared with the API calls');
  }
}

function print(text: string): void {
  process.stdout.write(`e2e: ${text}\n`);
}
