import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CHART } from '../generate-chart.ts';
import { ETCD_CHART } from '../generate-etcd-chart.ts';
import { runTool } from '../run-command.ts';

/** Exports files exactly as they are in the repository, regardless of the user's git configuration. */
const AS_COMMITTED = ['-c', 'core.autocrlf=false', '-c', 'core.eol=lf', '-c', 'tar.umask=022'];
const BUILD_SCRIPTS = ['scripts/bundle.ts', 'scripts/build-api-types.ts'];

/**
 * Exports the last commit of `root` to `folder`, sets its version to `version`, and builds the programs there. The
 * checkout is not modified. `folder` must be on the same file system as `root`.
 */
export async function stageSources(root: string, folder: string, version: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  const archive = join(folder, 'sources.tar');
  runTool('git', [...AS_COMMITTED, 'archive', `--output=${archive}`, 'HEAD'], root);
  runTool('tar', ['--extract', '--no-same-owner', `--file=${archive}`], folder);
  await rm(archive);
  // node_modules is about 500 MB and is not modified here, so hard-link it, which takes a second.
  runTool('cp', ['--archive', '--link', join(root, 'node_modules'), folder], root);
  await setVersion(folder, version);
  for (const script of BUILD_SCRIPTS) {
    runTool(process.execPath, [join(folder, script)], folder);
  }
}

/** Sets the version in the files from which all other version numbers are derived. */
async function setVersion(root: string, version: string): Promise<void> {
  await rewrite(join(root, 'package.json'), (text) => json({ ...JSON.parse(text), version }));
  await rewrite(join(root, 'package-lock.json'), (text) => {
    const lock = JSON.parse(text);
    const packages = { ...lock.packages, '': { ...lock.packages[''], version } };
    return json({ ...lock, version, packages });
  });
  for (const chart of [CHART, ETCD_CHART]) {
    await rewrite(join(root, chart, 'Chart.yaml'), (text) =>
      text.replace(/(?<=^(appV|v)ersion: ).*$/gm, () => version),
    );
  }
}

/** Makes `repository` the default image repository of both charts. install.yaml is rendered from the operator's chart. */
export async function setImageRepository(root: string, repository: string): Promise<void> {
  for (const chart of [CHART, ETCD_CHART]) {
    await rewrite(join(root, chart, 'values.yaml'), (text) =>
      text.replace(/(?<=^ +repository: )quorate$/m, () => JSON.stringify(repository)),
    );
  }
}

async function rewrite(path: string, change: (text: string) => string): Promise<void> {
  await writeFile(path, change(await readFile(path, 'utf8')));
}

function json(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}
