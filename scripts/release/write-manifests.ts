import { readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { renderInstall } from '../chart/render-install.ts';
import type { Release } from './release.ts';

const CRDS = join('manifests', 'crd');

/** Writes the manifests for `kubectl apply`: those that are rendered from the chart, and crds.yaml with only the CRDs. */
export async function writeManifests({ root, folder, helm }: Release): Promise<void> {
  for (const [path, text] of await renderInstall(root, helm)) {
    await writeFile(join(folder, basename(path)), text);
  }
  const names = (await readdir(join(root, CRDS))).toSorted();
  const texts = await Promise.all(names.map((name) => readFile(join(root, CRDS, name), 'utf8')));
  await writeFile(join(folder, 'crds.yaml'), texts.join('---\n'));
}
