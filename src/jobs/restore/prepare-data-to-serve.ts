/** Builds the data directory that the restore Job serves, from a backup or from a surviving member. */

import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { rename, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { checkRestoredDataDirectory } from '../../adapters/etcd/check-restored-data-directory.ts';
import { hasherOf } from '../../adapters/etcd/etcdutl.ts';
import { serveData } from '../../adapters/transfer/serve-data-directory.ts';
import { parseEtcdVersion } from '../../model/etcd-version.ts';
import type { EtcdId } from '../../model/member.ts';
import type { RecordedSelection } from '../../model/restore-progress-record.ts';
import { startRevisionOf } from '../../model/restore-revision-bump.ts';
import {
  POD_ADDRESS_VARIABLE,
  parseRestoreJobConfig,
  RESTORE_CONFIG_VARIABLE,
  RESTORE_PORT,
  type RestoreJobConfig,
  WORK_PATH,
} from '../../resources/restore/restore-job-config.ts';
import type { StreamDigest } from '../../runtime/byte-stream.ts';
import { systemClock } from '../../runtime/clock.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { measureStream } from '../backup-format/stream-checksums.ts';
import { type OpenedStore, openJobStore } from '../job-runtime/open-job-store.ts';
import type { JobEnvironment } from '../job-runtime/status-writer.ts';
import type { BuildDataOptions } from './build-data-directory.ts';
import { type BuiltData, buildFromRestorePoint, describeComparison } from './build-from-restore-point.ts';
import { buildFromSnapshotFile } from './build-from-snapshot-file.ts';
import { buildFromSurvivor, downloadFromSurvivor } from './build-from-surviving-member.ts';
import { findEtcdContainerBinaries } from './find-etcd-binaries.ts';
import { createPrivateEtcd, createSurvivorEtcd } from './temporary-etcd.ts';
import { tooLargeError } from './unpack-snapshot.ts';

export type PreparedCopy = {
  /** Undefined if the source is a surviving member, or the snapshot of another tool. */
  readonly manifest: BuiltData['manifest'];
  /** The revision of the source. */
  readonly revision: number;
  /** The first revision that clients see. */
  readonly startRevision: number;
  readonly clusterId: EtcdId;
  readonly dataDirectory: string;
  /** Undefined if the data does not come from a backup store. */
  readonly selection: RecordedSelection | undefined;
  /** Sentences about what was verified, and about backups that were passed over. */
  readonly remarks: readonly string[];
};

type OnSelected = (selection: RecordedSelection) => Promise<void>;

export async function prepareCopy(
  config: RestoreJobConfig,
  token: string,
  identity: TlsMaterial | undefined,
  onSelected: OnSelected,
  signal: AbortSignal,
): Promise<PreparedCopy> {
  const { version: text, ...target } = config.target;
  const version = parseEtcdVersion(text);
  if (version === undefined) {
    throw new Error(`"${text}" is not an etcd version`);
  }
  const dataDirectory = join(WORK_PATH, 'data');
  // A restarted container may have left files.
  await rm(dataDirectory, { recursive: true, force: true });
  const data = { ...target, token, version, dataDirectory };
  const built = await build(config, data, identity, onSelected, signal);
  const { manifest, selection, revisionFloor = target.revisionFloor } = built;
  const revision = Number(built.revision);
  const startRevision = target.bumpsRevision ? startRevisionOf(revision, revisionFloor) : revision;
  const clusterId = await checkRestoredDataDirectory(dataDirectory, config.isSecure, signal);
  const remarks = [
    describeComparison(built),
    built.dispute === undefined ? '' : `Warning: ${built.dispute}.`,
    ...built.remarks,
  ].filter((each) => each !== '');
  return { manifest, revision, startRevision, clusterId, dataDirectory, selection, remarks };
}

async function build(
  config: RestoreJobConfig,
  data: BuildDataOptions,
  identity: TlsMaterial | undefined,
  onSelected: OnSelected,
  signal: AbortSignal,
): Promise<BuiltData> {
  const { etcd, etcdutl } = await findEtcdContainerBinaries(signal);
  const programs = { etcdutl, etcd: createPrivateEtcd(etcd) };
  const workFolder = join(WORK_PATH, 'fetched');
  const withoutBackup = { manifest: undefined, comparedRevision: undefined, remarks: [] };
  const { pick, snapshot, pinned, targetFolder, selectWith } = config;

  if (pick.kind === 'survivor') {
    const { url, member, maxLearners } = pick;
    const options = { identity, checkFreeSpace, clock: systemClock };
    const copyData = (folder: string): Promise<void> =>
      downloadFromSurvivor({ url, member }, folder, options, signal);
    const deps = { etcdutl, etcd: createSurvivorEtcd(etcd, { ...data.version, maxLearners }) };
    return { ...withoutBackup, revision: await buildFromSurvivor(deps, copyData, data, workFolder, signal) };
  }
  if (pick.kind === 'upload') {
    const title = 'the uploaded file';
    const rules = snapshot ?? { skipsHashCheck: false, bytesMax: 0 };
    if (pick.bytes > rules.bytesMax) {
      throw tooLargeError(title, rules.bytesMax);
    }
    const file = { title, bytes: readUpload(signal), rules };
    const revision = await buildFromSnapshotFile(programs, file, data, workFolder, signal);
    return { ...withoutBackup, revision };
  }

  await using opened = await openRestoreStore(config);
  const hasher = hasherOf(etcdutl, data.version);
  const deps = { ...opened, ...programs, hasher, snapshot, pinned, onSelected, targetFolder, selectWith };
  return await buildFromRestorePoint(deps, pick, data, workFolder, signal);
}

/** The work volume of the etcd chart can be the disk of the node, which must not be filled. */
async function checkFreeSpace(bytes: number): Promise<string | undefined> {
  const { bavail, bsize } = await statfs(WORK_PATH);
  const [needed, free] = [bytes, bavail * bsize].map((each) => Math.ceil(each / 2 ** 20));
  return bytes > bavail * bsize
    ? `the data of the surviving member has ${needed} MiB, but the work volume has only ${free} MiB free; in the etcd chart, set jobs.workVolume`
    : undefined;
}

/** Serves a prepared copy to the first member. `url` has the address of this Pod. */
export async function serveCopy(
  { dataDirectory }: PreparedCopy,
  identity: TlsMaterial | undefined,
  environment: JobEnvironment,
) {
  const served = await serveData(dataDirectory, { host: '0.0.0.0', port: RESTORE_PORT, identity });
  const host = urlHostOf(environment[POD_ADDRESS_VARIABLE] ?? '');
  return { ...served, url: `${identity === undefined ? 'http' : 'https'}://${host}:${RESTORE_PORT}` };
}

export function openRestoreStore({ store, ...config }: RestoreJobConfig): Promise<OpenedStore> {
  if (store === null) {
    throw new Error('the job config from the operator does not specify a backup store');
  }
  return openJobStore({ ...config, store });
}

const UPLOAD_PATH = join(WORK_PATH, 'upload');
const UPLOAD_POLL_MS = 250;

/**
 * The task that receives the file of `kubectl etcd restore --from-file`, which `kubectl exec` streams to its stdin. The
 * file appears under its final name only if it is the expected one.
 */
export async function receiveUpload(
  environment: JobEnvironment,
  _logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const { pick } = parseRestoreJobConfig(environment[RESTORE_CONFIG_VARIABLE] ?? '');
  if (pick.kind !== 'upload') {
    throw new Error('this restore does not expect an upload');
  }
  const partial = `${UPLOAD_PATH}.${process.pid}`;
  const received = Promise.withResolvers<StreamDigest>();
  try {
    await pipeline(measureStream(process.stdin, received.resolve), createWriteStream(partial), { signal });
    const { sha256, bytes } = await received.promise;
    if (sha256 !== pick.sha256) {
      throw new Error(
        `received ${bytes} of ${pick.bytes} bytes, which do not have the SHA-256 in spec.upload`,
      );
    }
    await rename(partial, UPLOAD_PATH);
  } finally {
    await rm(partial, { force: true });
  }
}

/** Waits for the upload, and deletes the file after it was read, because the work volume has no space to spare. */
async function* readUpload(signal: AbortSignal): AsyncGenerator<Uint8Array> {
  while (!existsSync(UPLOAD_PATH)) {
    await delay(UPLOAD_POLL_MS, undefined, { signal });
  }
  yield* createReadStream(UPLOAD_PATH, { signal });
  await rm(UPLOAD_PATH);
}
