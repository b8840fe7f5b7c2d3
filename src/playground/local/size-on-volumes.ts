import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readWal } from '../../adapters/etcd/wal.ts';
import { MARKER_FILE, parseMarker } from '../../model/marker.ts';
import { ORDINAL_MAX } from '../../model/naming.ts';
import type { ClusterPaths } from './cluster-layout.ts';

type Volumes = Pick<ClusterPaths, 'volumeOf' | 'dataOf'>;

/**
 * Returns the smallest size that gives a Pod to every volume with member data, except for members that are known to
 * have left. With fewer Pods, the cluster might not reach quorum.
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
      ? wal.memberId !== (await readRemovedMemberId(volumes, ordinal))
      : wal.kind !== 'none';
  } catch {
    // An unreadable volume may still contain data. Its Pod will report the error.
    return true;
  }
}

async function readRemovedMemberId({ volumeOf }: Volumes, ordinal: number): Promise<string | undefined> {
  const marker = parseMarker(await readFile(join(volumeOf(ordinal), MARKER_FILE), 'utf8'));
  return 'invalid' in marker ? undefined : marker.removedMember;
}
