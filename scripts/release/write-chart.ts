import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { CHART } from '../generate-chart.ts';
import { ETCD_CHART } from '../generate-etcd-chart.ts';
import { runTool } from '../run-command.ts';
import type { Release } from './release.ts';
import { unpackArchive, writeArchive } from './write-archive.ts';

/** Writes the chart archives, and the index that makes the release directory a Helm repository. */
export async function writeCharts(release: Release): Promise<void> {
  const { root, folder, scratch, version, epochSeconds, helm } = release;
  const [packed, repository] = [join(scratch, 'chart'), join(scratch, 'chart-repository')];
  await mkdir(packed);
  await mkdir(repository);
  for (const chart of [CHART, ETCD_CHART]) {
    const name = `${basename(chart)}-${version}.tgz`;
    runTool(helm, ['package', join(root, chart), '--destination', packed], root);
    // Repack the chart, because Helm sets the file timestamps to the current time.
    const unpacked = await unpackArchive(join(packed, name), join(scratch, `${name}-files`));
    await writeArchive({ folder: unpacked, file: join(repository, name), epochSeconds, isCompressed: true });
    await writeFile(join(folder, name), await readFile(join(repository, name)));
  }
  runTool(helm, ['repo', 'index', repository], root);
  const index = await readFile(join(repository, 'index.yaml'), 'utf8');
  await writeFile(join(folder, 'index.yaml'), withFixedTimestamps(index, release.created));
}

/** Replaces the two timestamps that Helm sets to the current time. */
function withFixedTimestamps(index: string, created: string): string {
  return index.replaceAll(/(?<=^ *(created|generated): ).*$/gm, `"${created}"`);
}
