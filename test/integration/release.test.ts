/** Checks that `make release` is reproducible from the commit alone, and that users can install its artifacts. */
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, describe, it, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { PINS_FILE } from '../../scripts/release/base-packages.ts';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../scripts/tools/go-tools.ts';
import { IMAGE_NODE, IMAGE_PROGRAM } from '../../src/resources/container-paths.ts';
import { commitAll, commitCopy } from '../support/committed-copy.ts';
import { serveHttp } from '../support/http-origin.ts';
import { readImageLayout } from '../support/image-layout.ts';
import { temporaryFolder } from '../support/local-cluster-fixture.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const VERSION = '12.3.4-rc.5';
/** Includes the time to build Helm on first use. The rest takes a minute on two idle CPU cores. */
const SETUP_TIMEOUT_MS = 25 * 60_000;

/** The differences between the two builds, in addition to their time and directory. */
const FIRST = { umask: '022', environment: { TZ: 'UTC', LC_ALL: 'C' } };
const SECOND = { umask: '077', environment: { TZ: 'Asia/Kolkata', LC_ALL: 'C.UTF-8', USER: 'another-user' } };

/** The working directory. It is on the file system of this checkout, because `node_modules` is hard-linked. */
let workDirectory: string;
let release: string;
before(
  async () => {
    await ensureGoTool(HELM);
    mkdirSync(join(ROOT, 'dist'), { recursive: true });
    workDirectory = mkdtempSync(join(ROOT, 'dist', 'release-test-'));
    commitCopy(join(workDirectory, 'origin'));
    release = await makeRelease('one', FIRST).catch(async (error) => {
      await updatePins(error);
      return makeRelease('one-more', FIRST);
    });
  },
  { timeout: SETUP_TIMEOUT_MS },
);
after(() => rmSync(workDirectory, { recursive: true, force: true }));

/** Clones the repository into `name`, builds the release there, and returns the release directory. */
async function makeRelease(name: string, { umask, environment }: typeof FIRST): Promise<string> {
  const clone = cloneTo(name);
  const folder = join(workDirectory, `${name}-release`);
  const command = `umask ${umask} && make release VERSION=${VERSION} DIR='${folder}'`;
  await run('/bin/sh', ['-c', command], clone, environment);
  assert.equal(execFileSync('git', ['status', '--porcelain'], { cwd: clone, encoding: 'utf8' }), '');
  return folder;
}

function cloneTo(name: string): string {
  const clone = join(workDirectory, name);
  execFileSync('git', ['clone', '--quiet', join(workDirectory, 'origin'), clone]);
  execFileSync('cp', ['--archive', '--link', join(ROOT, 'node_modules'), clone]);
  // This file tells make that the packages are newer than the lock file. Replace the hard link with a separate file.
  rmSync(join(clone, 'node_modules', '.installed'));
  writeFileSync(join(clone, 'node_modules', '.installed'), '');
  return clone;
}

/**
 * Runs `make release-base` if the error suggests it. Debian serves only the newest packages, so the pinned versions may
 * no longer exist.
 */
async function updatePins(error: unknown): Promise<void> {
  if (!String(Object(error).stderr).includes('`make release-base`')) {
    throw error;
  }
  const clone = cloneTo('pinned');
  await run('make', ['release-base'], clone);
  copyFileSync(join(clone, PINS_FILE), join(workDirectory, 'origin', PINS_FILE));
  commitAll(join(workDirectory, 'origin'));
}

async function run(
  program: string,
  args: readonly string[],
  cwd: string,
  environment: Readonly<Record<string, string>> = {},
): Promise<string> {
  const { stdout } = await promisify(execFile)(program, args, {
    cwd,
    env: { ...process.env, ...environment },
  });
  return stdout;
}

/** Returns everything that a web server would expose about the files: name, mode, modification time and content. */
function listing(folder: string): readonly string[] {
  return readdirSync(folder)
    .toSorted()
    .map((name) => {
      const { mode, mtimeMs } = statSync(join(folder, name));
      const digest = createHash('sha256')
        .update(readFileSync(join(folder, name)))
        .digest('hex');
      return `${name} ${mode.toString(8)} ${mtimeMs} ${digest}`;
    });
}

describe('a release', () => {
  it('is byte-identical when built from another clone, at another time, with another umask, time zone and locale', async () => {
    assert.deepEqual(listing(await makeRelease('another/one', SECOND)), listing(release));
  });

  it('has all its files, with a checksum for each', async () => {
    const names = [
      'SHA256SUMS',
      'admission.yaml',
      'crds.yaml',
      `etcd-${VERSION}.tgz`,
      `etcd-operator-${VERSION}.tgz`,
      'index.yaml',
      'install.yaml',
      ...(existsSync(join(ROOT, 'bin', 'kubectl-etcd'))
        ? ['krew.yaml', `kubectl-etcd-${VERSION}.tar.gz`]
        : []),
      'licences.txt',
      'network-policy.yaml',
      'prometheus-operator.yaml',
      `quorate-${VERSION}-image.tar`,
      `quorate-${VERSION}.tgz`,
      'sbom.cdx.json',
    ];
    assert.deepEqual(readdirSync(release).toSorted(), names);
    const checked = await run('sha256sum', ['--check', 'SHA256SUMS'], release);
    assert.deepEqual(
      checked.trim().split('\n'),
      names.slice(1).map((name) => `${name}: OK`),
    );
  });
});

describe('the release directory', () => {
  it('has an npm package that installs offline and prints its version', async (t) => {
    const folder = temporaryFolder(t);
    const file = join(release, `quorate-${VERSION}.tgz`);
    const offline = ['--offline', '--cache', join(folder, 'cache'), '--omit', 'optional'];
    await run('npm', ['install', '--global', '--prefix', folder, ...offline, file], folder);
    const path = `${dirname(process.execPath)}:${process.env['PATH']}`;
    const printed = await run(join(folder, 'bin', 'quorate'), ['--version'], folder, { PATH: path });
    assert.equal(printed, `${VERSION}\n`);
  });

  it('is a Helm repository at any URL, with a chart that uses the image of the release', async (t) => {
    const helm = await openHelm(t);
    const origin = await serveHttp(t, ({ url = '' }, response) => {
      const name = readdirSync(release).find((each) => url === `/charts/${each}`);
      response.statusCode = name === undefined ? 404 : 200;
      response.end(name === undefined ? undefined : readFileSync(join(release, name)));
    });
    await helm(['repo', 'add', 'quorate', `${origin}/charts`]);
    const chosen = ['quorate/etcd-operator', '--version', VERSION];
    await helm(['pull', ...chosen]);
    const objects = parseAllDocuments(await helm(['template', 'quorate', ...chosen])).map((each) =>
      each.toJS(),
    );
    const deployment = objects.find(({ kind }) => kind === 'Deployment');
    assert.equal(deployment.spec.template.spec.containers[0].image, `quorate:${VERSION}`);
  });

  it('refers to the image repository that REPOSITORY names, in install.yaml and in the chart', async (t) => {
    const repository = 'registry.example:5000/team/quorate';
    const folder = join(workDirectory, 'published-release');
    const settings = [`VERSION=${VERSION}`, `DIR=${folder}`, `REPOSITORY=${repository}`];
    await run('make', ['release', ...settings], cloneTo('published'));
    const helm = await openHelm(t);
    const rendered = await helm(['template', 'quorate', join(folder, `etcd-operator-${VERSION}.tgz`)]);
    for (const text of [rendered, readFileSync(join(folder, 'install.yaml'), 'utf8')]) {
      const objects = parseAllDocuments(text).map((each) => each.toJS());
      const deployment = objects.find(({ kind }) => kind === 'Deployment');
      assert.equal(deployment.spec.template.spec.containers[0].image, `${repository}:${VERSION}`);
    }
  });

  it('has the same operator as a kubectl manifest, and the CRDs in a separate file', () => {
    const kindsIn = (name: string): readonly string[] =>
      parseAllDocuments(readFileSync(join(release, name), 'utf8')).map((each) => String(each.get('kind')));
    assert.ok(readFileSync(join(release, 'install.yaml'), 'utf8').includes(`image: quorate:${VERSION}\n`));
    assert.ok(kindsIn('install.yaml').includes('Deployment'));
    assert.deepEqual([...new Set(kindsIn('crds.yaml'))], ['CustomResourceDefinition']);
  });

  it('has a complete image for two architectures', (t) => {
    const folder = temporaryFolder(t);
    execFileSync('tar', ['--extract', `--file=${join(release, `quorate-${VERSION}-image.tar`)}`], {
      cwd: folder,
    });
    const { annotations, variants } = readImageLayout(folder);
    assert.equal(annotations['io.containerd.image.name'], `docker.io/library/quorate:${VERSION}`);
    assert.deepEqual(
      variants.map(({ os, architecture }) => `${os}/${architecture}`),
      ['linux/amd64', 'linux/arm64'],
    );
    for (const { config } of variants) {
      assert.deepEqual(config.Entrypoint, [IMAGE_NODE, IMAGE_PROGRAM]);
      assert.match(config.User, /^[1-9]\d*:[1-9]\d*$/);
    }
  });
});

/** Returns a Helm command with an empty configuration, in an empty directory. */
async function openHelm(t: TestContext): Promise<(args: readonly string[]) => Promise<string>> {
  const folder = temporaryFolder(t);
  const program = await ensureGoTool(HELM);
  const homes = ['CACHE', 'CONFIG', 'DATA'].map((each) => [`HELM_${each}_HOME`, join(folder, each)]);
  return (args) => run(program, args, folder, Object.fromEntries(homes));
}
