/**
 * Writes all release artifacts into one directory. The build is reproducible: the same commit gives the same bytes.
 *
 *     node scripts/build-release.ts --version=1.2.3 [--folder=DIRECTORY] [--url=ADDRESS] [--repository=NAME]
 *
 * `--url` is the address at which the directory will be served. `--repository` is the image repository that the chart
 * and install.yaml refer to. `make release` runs this script.
 */
import { rmSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, rename } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { normalizeFileAttributes } from './image/normalize-file-attributes.ts';
import { checkReleasePreconditions } from './release/preconditions.ts';
import type { Release } from './release/release.ts';
import { setImageRepository, stageSources } from './release/stage-sources.ts';
import { writeCharts } from './release/write-chart.ts';
import { writeChecksums } from './release/write-checksums.ts';
import { writeImage } from './release/write-image.ts';
import { writeManifests } from './release/write-manifests.ts';
import { writePackage } from './release/write-package.ts';
import { writePlugin } from './release/write-plugin.ts';
import { writeSbom } from './release/write-sbom.ts';
import { runTool } from './run-command.ts';
import { QUALIFICATION_FILE, readQualification } from './test-groups/qualification.ts';
import { ensureGoTool } from './tools/ensure-go-tool.ts';
import { HELM } from './tools/go-tools.ts';

const root = join(import.meta.dirname, '..');
const { values } = parseArgs({
  options: {
    version: { type: 'string', default: '' },
    folder: { type: 'string', default: '' },
    repository: { type: 'string', default: '' },
    url: { type: 'string', default: '' },
  },
});
const { version, repository } = values;
const folder = resolve(values.folder || join(root, 'dist', 'release', version));

const problem = checkReleasePreconditions({ version, repository, folder, root });
if (problem !== undefined) {
  process.stderr.write(`${problem}\n`);
  process.exit(2);
}
try {
  normalizeEnvironment();
  await build();
  process.stdout.write(`${folder}\n`);
} catch (error) {
  process.stderr.write(`The release build failed: ${error instanceof Error ? error.message : error}\n`);
  process.exitCode = 1;
}

/** Makes child processes behave the same on every machine, and run on the Node version from the lock file. */
function normalizeEnvironment(): void {
  process.umask(0o022);
  const path = `${dirname(process.execPath)}:${process.env['PATH']}`;
  Object.assign(process.env, { LC_ALL: 'C', TZ: 'UTC', PATH: path });
  // Remove variables from the calling make, and user settings that affect tar and Node.
  for (const name of ['MAKEFLAGS', 'MAKELEVEL', 'VERSION', 'TAR_OPTIONS', 'NODE_OPTIONS']) {
    delete process.env[name];
  }
}

async function build(): Promise<void> {
  const helm = await ensureGoTool(HELM);
  const lastCommit = runTool('git', ['log', '-1', '--no-show-signature', '--format=%H %ct'], root);
  const [commit = '', time = ''] = lastCommit.split(' ');
  const epochSeconds = Number(time);
  await mkdir(join(root, 'dist'), { recursive: true });
  await mkdir(dirname(folder), { recursive: true });
  // The workspace must be on the same file system as node_modules, which is hard-linked. The artifacts must be on the
  // same file system as the release, which appears in one atomic rename.
  const workspace = await mkdtemp(join(root, 'dist', '.release-'));
  const artifacts = await mkdtemp(join(dirname(folder), '.release-'));
  removeOnExit([workspace, artifacts]);
  await buildArtifacts({
    version,
    root: join(workspace, 'sources'),
    folder: artifacts,
    scratch: join(workspace, 'scratch'),
    commit,
    epochSeconds,
    created: new Date(epochSeconds * 1_000).toISOString().replace('.000', ''),
    helm,
    url: values.url || undefined,
  });
  await normalizeFileAttributes(artifacts, epochSeconds);
  await rename(artifacts, folder);
}

/** Removes the directories when this process exits for any reason other than SIGKILL. */
function removeOnExit(folders: readonly string[]): void {
  process.once('exit', () => {
    for (const each of folders) {
      rmSync(each, { recursive: true, force: true });
    }
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.once(signal, () => process.exit(1));
  }
}

async function buildArtifacts(release: Release): Promise<void> {
  const { scratch, folder: artifacts } = release;
  await mkdir(scratch);
  printStep('the sources');
  await stageSources(root, release.root, version);
  if (repository !== '') {
    await setImageRepository(release.root, repository);
  }
  printStep('the image');
  await writeImage(release);
  printStep('the npm package, charts, manifests and plugin');
  await writePackage(release);
  await writeCharts(release);
  await writeManifests(release);
  await writePlugin(release);
  await writeSbom(release);
  await writeChecksums(artifacts);
  await addQualification(release);
}

/** The report has durations, so it has no entry in the checksums, which are reproducible. */
async function addQualification({ commit, folder: artifacts }: Release): Promise<void> {
  const report = readQualification();
  if (report?.commit === commit && report.isPassed) {
    await copyFile(QUALIFICATION_FILE, join(artifacts, 'qualification.json'));
  } else {
    process.stderr.write(
      'The release has no qualification.json, because `make qualify` has not passed on this commit.\n',
    );
  }
}

function printStep(what: string): void {
  process.stderr.write(`Building ${what} …\n`);
}
