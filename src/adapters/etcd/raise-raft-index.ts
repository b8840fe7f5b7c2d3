/**
 * Raises the raft index of a data directory that etcdutl has just restored, where the index starts at 1. An
 * authentication token contains the index at which it was issued, and etcd waits for that index before it checks the
 * token (3.5 to 3.7). A client with a token from before the restore would time out instead of authenticating again.
 */

import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32c } from './crc32c.ts';
import { decodeProtobufFields, listProtobufFields } from './protobuf-fields.ts';
import { encodeMessage } from './protobuf-writer.ts';
import { overwriteBoltValue } from './read-bbolt-bucket.ts';
import { openWalAppender } from './wal-appender.ts';

/** The files must be copied or synced before they are used. @throws Error if the directory has another layout */
export async function raiseRaftIndex(dataDirectory: string, index: bigint): Promise<void> {
  const directory = join(dataDirectory, 'member', 'snap');
  const [name, ...others] = (await readdir(directory)).filter((each) => each.endsWith('.snap'));
  if (name === undefined || others.length > 0) {
    throw new Error(`${directory} must contain exactly one raft snapshot`);
  }
  // snappb.Snapshot contains raftpb.Snapshot, which contains raftpb.SnapshotMetadata.
  const snapshot = bytesAt(await readFile(join(directory, name)), 2);
  const metadata = bytesAt(snapshot, 2);
  const raised = withField(snapshot, 2, withField(metadata, 2, index));
  const raisedName = name.replace(/-[0-9a-f]{16}/, `-${index.toString(16).padStart(16, '0')}`);
  await writeFile(
    join(directory, raisedName),
    encodeMessage([
      [1, BigInt(crc32c(0, raised))],
      [2, raised],
    ]),
  );
  await rm(join(directory, name));

  const consistentIndex = Buffer.alloc(8);
  consistentIndex.writeBigUInt64BE(index);
  await overwriteBoltValue(join(directory, 'db'), 'meta', 'consistent_index', consistentIndex);

  const wal = await openWalAppender(dataDirectory);
  await wal.skipTo(index, bytesAt(metadata, 1));
  await wal.finish();
}

function bytesAt(message: Uint8Array, field: number): Uint8Array {
  const value = decodeProtobufFields(message)?.get(field);
  if (!(value instanceof Uint8Array)) {
    throw new Error('the raft snapshot that etcdutl wrote has an unknown format');
  }
  return value;
}

function withField(message: Uint8Array, field: number, value: bigint | Uint8Array): Buffer {
  const fields = listProtobufFields(message) ?? [];
  return encodeMessage(fields.map(([number, old]) => [number, number === field ? value : old]));
}
