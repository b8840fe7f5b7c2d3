import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readWal } from '../../adapters/etcd/wal.ts';
import { MARKER_FILE, parseMarker } from '../../model/marker.ts';
import { ORDINAL_MAX } from '../../model/naming.ts';
import type { ClusterPaths } from './cluster-layout.ts';

type Volumes = Pick<ClusterPaths, 'volumeOf' | 'dataOf'>;

/**
 * As many Pods as take up every volume that holds data of a member, but for members that are known to have left. Where
 * fewer start, those that are missing may be what a quorum needs.
 */
export async function sizeOnVolumes(volumes: Volumes, signal: AbortSignal): Promise<number> {
  for (let ordinal = ORDINAL_MAX; ordinal >= 0; ordinal--) {
    if (await mayHoldMember(volumes, ordinal, signal)) {
      return ordinal + 1;
    }
  }
  return 0;
}

async function mayHoldMember(volumes: Volumes, ordinal: number, signal: AbortSignal): Promise<boolean> {
  try {
    const wal = await readWal(volumes.dataOf(ordinal), signal);
    return wal.kind === 'present'
      ? wal.memberId !== (await removedAt(volumes, ordinal))
      : wal.kind !== 'none';
  } catch {
    // What cannot be read is not proven to be nothing; its Pod will tell why.
    return true;
  }
}

async function removedAt({ volumeOf }: Volumes, ordinal: number): Promise<string | undefined> {
  const marker = parseMarker(await readFile(join(volumeOf(ordinal), MARKER_FILE), 'utf8'));
  return 'invalid' in marker ? undefined : marker.removedMember;
}
