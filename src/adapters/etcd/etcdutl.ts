/** etcd's own tool for its files, as a child process. Each minor brings its own. */

import { rm } from 'node:fs/promises';
import * as v from 'valibot';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import { startRevisionOf } from '../../model/revision-bump.ts';
import { type CommandResult, runCommand } from '../../runtime/run-command.ts';
import type { HashKv } from './member-api.ts';

export type SnapshotRestore = {
  /** The snapshot, as a member sent it. */
  readonly file: string;
  /** Must not exist yet. */
  readonly dataDirectory: string;
  /** The only member of the cluster that the data is for. */
  readonly memberName: string;
  readonly peerUrl: string;
  /** The peer URL of a second voter that does not exist: etcd then applies its log, and neither leads nor adds to it. */
  readonly absentVoterUrl?: string;
  readonly token: string;
  /**
   * Raises the revision far above any that a client has seen, and marks all before as compacted: watchers list anew, in
   * place of missing what was written since the backup.
   */
  readonly bumpsRevision: boolean;
  /** The highest revision that the target cluster has had. The raised revision is above it. */
  readonly revisionFloor?: number;
  /** The revision of the snapshot. Without it, the revision is raised by the whole floor. */
  readonly revision?: bigint;
  /** For a copied database, which has no hash at its end. */
  readonly skipsHashCheck: boolean;
};

/** etcdutl did not do what it was asked. */
class EtcdutlError extends Error {
  readonly code = 'SNAPSHOT_UNUSABLE';
}

/** 538 MB take 2 s on an idle machine (measured); 8 GiB on a slow disk take minutes. */
const TIMEOUT_MS = 30 * 60_000;
const COMPLAINT_CHARS_MAX = 300;

/** Makes a data directory of a snapshot. What a refused one leaves behind is removed, since etcd would start on it. */
export async function restoreSnapshot(
  program: string,
  wish: SnapshotRestore,
  signal: AbortSignal,
): Promise<void> {
  const { file, dataDirectory, memberName, peerUrl, absentVoterUrl, token } = wish;
  const absent = absentVoterUrl === undefined ? '' : `,absent=${absentVoterUrl}`;
  const revision = Number(wish.revision ?? 0);
  const added = startRevisionOf(revision, wish.revisionFloor ?? 0) - revision;
  const args = [
    ...['snapshot', 'restore', file, '--data-dir', dataDirectory, '--name', memberName],
    ...['--initial-cluster', `${memberName}=${peerUrl}${absent}`, '--initial-advertise-peer-urls', peerUrl],
    ...['--initial-cluster-token', token],
    ...(wish.bumpsRevision ? ['--bump-revision', String(added), '--mark-compacted'] : []),
    ...(wish.skipsHashCheck ? ['--skip-hash-check'] : []),
  ];
  try {
    await run(program, args, signal);
  } catch (error) {
    await rm(dataDirectory, { recursive: true, force: true });
    throw error;
  }
}

/** The first minor whose etcdutl makes hashes of files. */
const HASHER_MINOR = 6;

/** `program`, where etcdutl of this version can hash a database. */
export function hasherOf(program: string, { minor }: Pick<EtcdVersion, 'minor'>): string | undefined {
  return minor < HASHER_MINOR ? undefined : program;
}

const hashSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ hash: v.number(), hashRevision: v.number(), compactRevision: v.number() }),
);

/** The hash of all keys up to `revision`, as a member gives it. It changes the file; etcdutl has it since 3.6. */
export async function hashDatabase(
  program: string,
  file: string,
  revision: bigint,
  signal: AbortSignal,
): Promise<HashKv> {
  const args = ['hashkv', file, '--rev', revision.toString(), '--write-out', 'json'];
  const output = await run(program, args, signal);
  const { hash, hashRevision, compactRevision } = v.parse(hashSchema, jsonLineOf(output));
  return { hash, revision: BigInt(hashRevision), compactRevision: BigInt(compactRevision) };
}

/** That of a store which nobody wrote to. etcdutl goes by the keys, and says 0 of it. */
const FIRST_REVISION = 1;

const statusSchema = v.pipe(v.string(), v.parseJson(), v.object({ revision: v.number() }));

/** The last revision that a snapshot or a database holds. It does not change the file. */
export async function revisionIn(program: string, file: string, signal: AbortSignal): Promise<bigint> {
  const output = await run(program, ['snapshot', 'status', file, '--write-out', 'json'], signal);
  return BigInt(Math.max(FIRST_REVISION, v.parse(statusSchema, jsonLineOf(output)).revision));
}

/** Some versions write their log around it. */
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
  throw new EtcdutlError(`etcdutl ${args.slice(0, 2).join(' ')}: ${complaintOf(result)}`);
}

/** A damaged file makes it crash with a trace at times: the first line says why. */
function complaintOf(result: CommandResult): string {
  switch (result.kind) {
    case 'not-started':
      return `it cannot be started (${result.reason})`;
    case 'timed-out':
      return `it was not done after ${TIMEOUT_MS / 60_000} minutes`;
    case 'exited': {
      const lines = result.output.split('\n').filter((line) => line.trim() !== '');
      const said =
        lines.find((line) => /^(Error: |panic: |unexpected fault)/.test(line)) ?? lines.at(-1) ?? '';
      return `the snapshot cannot be used: ${said.slice(0, COMPLAINT_CHARS_MAX)}`;
    }
  }
}
