/** The kinds of damage that power failures have left in etcd's database file. */

import assert from 'node:assert/strict';
import { readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';

/** Changes the file at `path`. `stale` is its content from before the last raft snapshot, and `value` a stored value. */
type Damage = (path: string, earlier: { readonly stale: Buffer; readonly value: string }) => void;

const PAGE_BYTES = 4_096;

export const DATABASE_DAMAGE = {
  'a stale database': (path, { stale }) => writeFileSync(path, stale),
  'an empty database': (path) => truncateSync(path, 0),
  'a missing database': (path) => rmSync(path),
  'a database that is cut to one page': (path) => truncateSync(path, PAGE_BYTES),
  'a database that is cut in the middle': (path) => truncateSync(path, rootPageOf(path) * PAGE_BYTES),
  'a database with zeroed pages': (path) => writeFileSync(path, readFileSync(path).fill(0, 2 * PAGE_BYTES)),
  'a database without its header': (path) =>
    writeFileSync(path, readFileSync(path).fill(0, 0, 2 * PAGE_BYTES)),
  'a database with a garbled record': (path, { value }) => {
    const bytes = readFileSync(path);
    assert.ok(bytes.includes(value));
    for (let at = bytes.indexOf(value); at >= 0; at = bytes.indexOf(value, at + 1)) {
      // The protobuf tag and length of the value.
      bytes.fill(0xff, at - 2, at);
    }
    writeFileSync(path, bytes, { flag: 'r+' });
  },
} satisfies Record<string, Damage>;

/** Reads the newer of the two meta pages. A cut elsewhere may remove only free pages. */
function rootPageOf(path: string): number {
  const bytes = readFileSync(path);
  const transactionAt = (meta: number) => bytes.readBigUInt64LE(meta + 64);
  return Number(bytes.readBigUInt64LE((transactionAt(0) > transactionAt(PAGE_BYTES) ? 0 : PAGE_BYTES) + 32));
}
