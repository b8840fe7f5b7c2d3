/** Campaigns in files. Those in `saved` once failed, and are kept as regression tests. */

import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Campaign } from './draw-campaign.ts';

/** Returns the campaigns by the names of their files. */
export function readCampaigns(
  files: readonly string[] = globSync(join(import.meta.dirname, 'saved', '*.json')).toSorted(),
): readonly (readonly [name: string, Campaign])[] {
  return files.map((file) => [basename(file, '.json'), JSON.parse(readFileSync(file, 'utf8'))]);
}
