/** Runs etcdutl, etcd's tool for data files, as a child process. Each etcd minor version has its own etcdutl. */

import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import { startIndexOf, startRevisionOf } from '../../model/restore-revision-bump.ts';
import { type CommandResult, runCommand } from '../../runtime/run-external-command.ts';
import { crc32c } from './crc32c.ts';
import type { HashKv } from './member-api.ts';
import { decodeProtobufFields, listProtobufFields } from './protobuf-fields.ts';
import { encodeMessage } from './protobuf-writer.ts';
import { overwriteBoltValue } from './read-bbolt-bucket.ts';
import { openWalAppender } from './wal-appender.ts';

export type SnapshotRestore = {
  /** The snapshot file, as received from a member. */
  readonly file: string;
  /** Must not exist yet. */
  readonly dataDirectory: string;
  /** The only member of the restored cluster. */
  readonly memberName: string;
  readonly peerUrl: string;
  /** The peer URL of a second, nonexistent voter. With it, etcd applies its WAL, but never leads or appends entries. */
  readonly absentVoterUrl?: string;
  readonly token: string;
  /**
   * Raises the revision far above any that a client has seen, and marks earlier revisions as compacted. Watchers then
   * list again, instead of missing the changes since the backup. Also raises the raft index.
   */
  readonly bumpsRevision: boolean;
  /** The highest revision that the target cluster has had. The raised revision is above it. */
  readonly revisionFloor?: number;
  /** The revision of the snapshot. If omitted, the revision is raised by the full `revisionFloor`. */
  readonly revision?: bigint;
  /** Set for a copied database file, which has no trailing hash. */
  readonly skipsHashCheck: boolean;
};

/** An etcdutl command failed. */
class EtcdutlError extends Error {
  readonly code = 'SNAPSHOT_UNUSABLE';
}

/** 538 MB takes 2 s on an idle machine (measured); 8 GiB on a slow disk takes minutes. */
const TIMEOUT_MS = 30 * 60_000;
const ERROR_CHARS_MAX = 300;

/**
 * Creates a data directory from a snapshot. Removes the partial directory on failure, because etcd would start from it.
 */
export async function restoreSnapshot(
  program: string,
  options: SnapshotRestore,
  signal: AbortSignal,
): Promise<void> {
  const { file, dataDirectory, memberName, peerUrl, absentVoterUrl, token } = options;
  const absent = absentVoterUrl === undefined ? '' : `,absent=${absentVoterUrl}`;
  const revision = Number(options.revision ?? 0);
  const added = startRevisionOf(revision, options.revisionFloor ?? 0) - revision;

  const args = [
    'snapshot',
    'restore',
    file,
    '--data-dir',
    dataDirectory,
    '--name',
    memberName,
    '--initial-cluster',
    `${memberName}=${peerUrl}${absent}`,
    '--initial-advertise-peer-urls',
    peerUrl,
    '--initial-cluster-token',
    token,
    ...(options.bumpsRevision ? ['--bump-revision', String(added), '--mark-compacted'] : []),
    ...(options.skipsHashCheck ? ['--skip-hash-check'] : []),
  ];

  try {
    await run(program, args, signal);
    if (options.bumpsRevision) {
      await raiseRaftIndex(dataDirectory, startIndexOf(revision + added));
    }
  } catch (error) {
    await rm(dataDirectory, { recursive: true, force: true });
    throw error;
  }
}

/** Rewrites the database of a stopped etcd without its free pages. Temporarily needs space for the new file. */
export async function defragment(program: string, dataDirectory: string, signal: AbortSignal): Promise<void> {
  await run(program, ['defrag', '--data-dir', dataDirectory], signal);
}

/** The first etcd minor version whose etcdutl can hash a database file. */
const HASHER_MINOR = 6;

/** Returns `program` if this version of etcdutl can hash a database, and otherwise undefined. */
export function hasherOf(program: string, { minor }: Pick<EtcdVersion, 'minor'>): string | undefined {
  return minor < HASHER_MINOR ? undefined : program;
}

const hashSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ hash: v.number(), hashRevision: v.number(), compactRevision: v.number() }),
);

/**
 * The failures of `hashkv` on intact data. The etcdutl of 3.6.16 crashes if any key has a lease, and a member can compact
 * the revision before it sends the snapshot.
 */
const CANNOT_HASH = /panic: no lessor to attach lease|mvcc: required revision has been compacted/;

/**
 * Returns the hash of all keys up to `revision`, as a member would, or undefined if this etcdutl cannot hash this data.
 * Modifies the file. Requires etcdutl 3.6 or later.
 */
export async function hashDatabase(
  program: string,
  file: string,
  revision: bigint,
  signal: AbortSignal,
): Promise<HashKv | undefined> {
  const args = ['hashkv', file, '--rev', revision.toString(), '--write-out', 'json'];
  const output = await run(program, args, signal).catch((error: unknown) => {
    if (error instanceof EtcdutlError && CANNOT_HASH.test(error.message)) {
      return undefined;
    }
    throw error;
  });
  if (output === undefined) {
    return undefined;
  }
  const { hash, hashRevision, compactRevision } = v.parse(hashSchema, jsonLineOf(output));
  return { hash, revision: BigInt(hashRevision), compactRevision: BigInt(compactRevision) };
}

/** The revision of a store without any writes. etcdutl derives the revision from the keys, so it reports 0. */
const FIRST_REVISION = 1;

const statusSchema = v.pipe(v.string(), v.parseJson(), v.object({ revision: v.number() }));

/** Returns the latest revision in a snapshot or database. Does not modify the file. */
export async function revisionIn(program: string, file: string, signal: AbortSignal): Promise<bigint> {
  const output = await run(program, ['snapshot', 'status', file, '--write-out', 'json'], signal);
  return BigInt(Math.max(FIRST_REVISION, v.parse(statusSchema, jsonLineOf(output)).revision));
}

/** Extracts the JSON result. Some versions print log lines around it. */
function jsonLineOf(output: string): string {
  return output.split('\n').find((line) => line.startsWith('{"hash"')) ?? '';
}

async function run(program: string, args: readonly string[], signal: AbortSignal): Promise<string> {
  const result = await runCommand(
    { file: program, args, environment: process.env, timeoutMs: TIMEOUT_MS },
    signal,
  );
  if (result.kind === 'exited' && result.code === 0) {
    return result.output;
  }
  throw new EtcdutlError(`etcdutl ${args.slice(0, 2).join(' ')}: ${describeFailure(result)}`);
}

/** Describes the failure. A corrupt file can crash etcdutl with a stack trace, whose first line gives the cause. */
function describeFailure(result: CommandResult): string {
  switch (result.kind) {
    case 'not-started':
      return `failed to start (${result.reason})`;
    case 'timed-out':
      return `timed out after ${TIMEOUT_MS / 60_000} minutes`;
    case 'exited': {
      const lines = result.output.split('\n').filter((line) => line.trim() !== '');
      const errorLine =
        lines.find((line) => /^(Error: |panic: |unexpected fault)/.test(line)) ?? lines.at(-1) ?? '';
      return `the snapshot cannot be used: ${errorLine.slice(0, ERROR_CHARS_MAX)}`;
    }
  }
}

/**
 * Raises the raft index of a data directory that etcdutl has just restored, where the index starts at 1. An
 * authentication token contains the index at which it was issued, and etcd waits for that index before it checks the
 * token (3.5 to 3.7). A client with a token from before the restore would time out instead of authenticating again.
 * The files must be copied or synced before they are used.
 * @throws Error if the directory has another layout
 */
async function raiseRaftIndex(dataDirectory: string, index: bigint): Promise<void> {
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
