/**
 * Writes all that a release has into one folder, the same bytes from the same commit, whoever runs it:
 *
 *     node scripts/build-release.ts --version=1.2.3 [--folder=FOLDER] [--url=ADDRESS] [--repository=NAME]
 *
 * `--url`: where that folder will be served. `--repository`: the image repository that the chart and
 * install.yaml refer to. `make release` runs this script.
 */
import { rmSync } from 'node:fs';
import { mkdir, mkdtemp, rename } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { settleAttributes } from './image/settle-attributes.ts';
import { releaseRefusal } from './release/refusals.ts';
import type { Release } from './release/release.ts';
import { runTool } from './release/run-tool.ts';
import { setImageRepository, stageSources } from './release/stage-sources.ts';
import { writeBill } from './release/write-bill.ts';
import { writeChart } from './release/write-chart.ts';
import { writeChecksums } from './release/write-checksums.ts';
import { writeImage } from './release/write-image.ts';
import { writeManifests } from './release/write-manifests.ts';
import { writePackage } from './release/write-package.ts';
import { writePlugin } from './release/write-plugin.ts';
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

const refusal = await releaseRefusal({ version, repository, folder, root });
if (refusal !== undefined) {
  process.stderr.write(`${refusal}\n`);
  process.exit(2);
}
try {
  settleEnvironment();
  await build();
  process.stdout.write(`${folder}\n`);
} catch (error) {
  process.stderr.write(`No release: ${error instanceof Error ? error.message : error}\n`);
  process.exitCode = 1;
}

/** Whatever is run from here on does as it does everywhere, on the Node of the lock file. */
function settleEnvironment(): void {
  process.umask(0o022);
  const path = `${dirname(process.execPath)}:${process.env['PATH']}`;
  Object.assign(process.env, { LC_ALL: 'C', TZ: 'UTC', PATH: path });
  // Of the make that runs this, and what people give to each tar and each Node.
  for (const name of ['MAKEFLAGS', 'MAKELEVEL', 'VERSION', 'TAR_OPTIONS', 'NODE_OPTIONS']) {
    delete process.env[name];
  }
}

async function build(): Promise<void> {
  const helm = await ensureGoTool(HELM);
  const facts = await runTool('git', ['log', '-1', '--no-show-signature', '--format=%H %ct'], root);
  const [commit = '', time = ''] = facts.split(' ');
  const epochSeconds = Number(time);
  await mkdir(join(root, 'dist'), { recursive: true });
  await mkdir(dirname(folder), { recursive: true });
  // On the disk of node_modules, which is linked, and on that of the release, which is there at once or not at all.
  const workshop = await mkdtemp(join(root, 'dist', '.release-'));
  const parts = await mkdtemp(join(dirname(folder), '.release-'));
  removeAtEnd([workshop, parts]);
  await buildParts({
    version,
    root: join(workshop, 'sources'),
    folder: parts,
    scratch: join(workshop, 'scratch'),
    commit,
    epochSeconds,
    created: new Date(epochSeconds * 1_000).toISOString().replace('.000', ''),
    helm,
    url: values.url || undefined,
  });
  await settleAttributes(parts, epochSeconds);
  await rename(parts, folder);
}

/** However this process ends, unless it is killed. */
function removeAtEnd(folders: readonly string[]): void {
  process.once('exit', () => {
    for (const each of folders) {
      rmSync(each, { recursive: true, force: true });
    }
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.once(signal, () => process.exit(1));
  }
}

async function buildParts(release: Release): Promise<void> {
  const { scratch, folder: parts } = release;
  await mkdir(scratch);
  tell('the sources');
  await stageSources(root, release.root, version);
  if (repository !== '') {
    await setImageRepository(release.root, repository);
  }
  tell('the image');
  await writeImage(release);
  tell('package, chart, manifests and plugin');
  await writePackage(release);
  await writeChart(release);
  await writeManifests(release);
  await writePlugin(release);
  await writeBill(release);
  await writeChecksums(parts);
}

function tell(what: string): void {
  process.stderr.write(`Building ${what} …\n`);
}
