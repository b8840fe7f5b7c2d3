/**
 * Installs `quorate` with npm, without a checkout. At run time it needs only a shell, three coreutils and a cached
 * etcd.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { commitCopy } from '../support/committed-copy.ts';
import { temporaryFolder } from '../support/local-cluster-fixture.ts';
import { createPathDirectory } from '../support/path-directory.ts';

const ROOT = join(import.meta.dirname, '..', '..');
/** For a git URL, npm installs 170 packages again, on a machine that may be busy. */
const LIMITS = { timeout: 600_000 };
/** Parts of git are shell scripts. */
const FOR_GIT = ['git', 'sh', 'sed', 'basename', 'uname'];

test('the archive from `npm pack` installs a quorate whose demo works', LIMITS, async (t) => {
  const folder = temporaryFolder(t);
  await run(t, 'npm', ['pack', '--pack-destination', folder], ROOT);
  const [archive = ''] = readdirSync(folder);
  await run(t, 'npm', ['install', '--global', '--prefix', folder, join(folder, archive)], folder);
  await checkInstalled(t, join(folder, 'bin', 'quorate'));
});

test('a git URL installs a quorate whose demo works, without make or a compiler', LIMITS, async (t) => {
  const folder = temporaryFolder(t);
  const repository = join(folder, 'repository');
  commitCopy(repository);
  const project = join(folder, 'project');
  mkdirSync(project);
  const path = createPathDirectory(join(folder, 'PATH'), [...FOR_GIT, 'env', 'node', 'npm']);
  await run(t, 'npm', ['install', '--prefix', project, `git+file://${repository}`], project, path);
  await checkInstalled(t, join(project, 'node_modules', '.bin', 'quorate'));
});

test('a fresh checkout installs the plugin', LIMITS, async (t) => {
  const folder = temporaryFolder(t);
  const repository = join(folder, 'repository');
  commitCopy(repository);
  await run(t, 'npm', ['install', '--global', '--prefix', folder, '.'], repository);
  assert.match((await run(t, join(folder, 'bin', 'kubectl-etcd'), ['--help'], folder)).stdout, /why/);
});

/**
 * Checks that the demo works, and that the bundles are identical to those of this checkout, which shows that they
 * contain the library versions of the lock file.
 */
async function checkInstalled(t: TestContext, program: string): Promise<void> {
  const installed = dirname(dirname(realpathSync(program)));
  for (const bundle of ['quorate.cjs', 'operator.cjs', 'playground.cjs']) {
    const [ours, theirs] = [ROOT, installed].map((root) => readFileSync(join(root, 'dist', 'bin', bundle)));
    assert.ok(ours?.equals(theirs ?? Buffer.alloc(0)), bundle);
  }
  const path = createPathDirectory(join(temporaryFolder(t), 'PATH'), ['sh', 'readlink', 'dirname', 'mkfifo']);
  const { stdout } = await run(t, program, ['demo', '--size', '1', '--steps', 'form'], installed, path);
  assert.match(stdout, /^All checks passed\.$/m);
}

/** Runs a program with `path` as its PATH. */
function run(
  t: TestContext,
  program: string,
  args: readonly string[],
  cwd: string,
  path = process.env['PATH'],
): Promise<{ readonly stdout: string }> {
  return promisify(execFile)(program, args, { cwd, env: { ...process.env, PATH: path }, signal: t.signal });
}
