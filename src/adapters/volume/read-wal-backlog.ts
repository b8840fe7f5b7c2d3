import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { WalBacklog } from '../../model/member-volume-state.ts';

/**
 * Counts the WAL segments that etcd started after its last raft snapshot. etcd names segments `SEQUENCE-FIRSTINDEX.wal`
 * and snapshots `TERM-INDEX.snap`, in hexadecimal (3.5 to 3.7). Returns undefined if there is no such segment, or if
 * the files cannot be listed.
 */
export async function readWalBacklog(dataDirectory: string): Promise<WalBacklog | undefined> {
  try {
    const starts = await indexesIn(join(dataDirectory, 'member/wal'), 'wal');
    if (starts.length < 2) {
      return undefined;
    }
    const snapshots = await indexesIn(join(dataDirectory, 'member/snap'), 'snap');
    const snapshotIndex = snapshots.reduce((last, index) => (index > last ? index : last), 0n);
    const segments = starts.filter((index) => index > snapshotIndex).length;
    return segments === 0 ? undefined : { snapshotIndex, segments };
  } catch {
    return undefined;
  }
}

async function indexesIn(directory: string, extension: string): Promise<readonly bigint[]> {
  return (await readdir(directory)).flatMap((name) => {
    const [, index, found] = /^[0-9a-f]{16}-([0-9a-f]{16})\.(\w+)$/.exec(name) ?? [];
    return found === extension ? [BigInt(`0x${index}`)] : [];
  });
}
