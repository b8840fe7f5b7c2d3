/** Campaigns in files. Those in `saved` once failed, and are kept as regression tests. */

import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Campaign } from './draw-campaign.ts';

export function savedFiles(directory: string): readonly string[] {
  return globSync(join(import.meta.dirname, directory, '*.json')).toSorted();
}

/** Returns the campaigns by the names of their files. */
export function readCampaigns<C = Campaign>(
  files = savedFiles('saved'),
): readonly (readonly [name: string, C])[] {
  return files.map((file) => [basename(file, '.json'), JSON.parse(readFileSync(file, 'utf8'))]);
}
