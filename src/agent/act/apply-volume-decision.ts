import { join } from 'node:path';
import {
  type DownloadOptions,
  downloadDataDirectory,
} from '../../adapters/transfer/download-data-directory.ts';
import {
  completeDownload,
  discardDownload,
  downloadPlaceOf,
  findDownload,
  PARTIAL_PLACE,
} from '../../adapters/volume/downloaded-data.ts';
import type { VolumeStore } from '../../adapters/volume/member-volume-interface.ts';
import type { DecisionOf } from '../../model/agent-decision.ts';
import { assertNever } from '../../model/assert-never.ts';
import type { RestoredDataLocation } from '../../model/restored-data-location.ts';
import type { Log } from '../../runtime/logger.ts';
import type { ActionResult } from './action-result.ts';

export type VolumeDecisionDeps = {
  readonly volume: VolumeStore;
  /** Downloads the files of a restored cluster to the volume. The download succeeds only if it is complete. */
  readonly fetchRestored: (source: RestoredDataLocation, signal: AbortSignal) => Promise<FetchRestoredResult>;
  readonly logger: Log;
};

type VolumeDecision = DecisionOf<
  | 'write-marker'
  | 'set-data-aside'
  | 'take-in-data'
  | 'take-back-data'
  | 'take-restored-data'
  | 'prune-quarantine'
  | 'install-snapshot'
  | 'commit-removal'
  | 'delete-temporary-files'
>;

/**
 * Applies a decision that changes the contents of the volume.
 * @throws {VolumeUnwritableError}
 */
export async function applyVolumeDecision(
  deps: VolumeDecisionDeps,
  decision: VolumeDecision,
  signal: AbortSignal,
): Promise<ActionResult> {
  const { volume, logger } = deps;
  switch (decision.kind) {
    case 'write-marker':
      await volume.writeMarker(decision.marker);
      return { kind: 'done' };
    case 'set-data-aside': {
      const { reason, message, place, generation } = decision;
      logger.warn(
        { place: await volume.quarantineData(reason, message, place, generation) },
        'moved the data to quarantine',
      );
      return { kind: 'done' };
    }
    case 'take-in-data':
      await volume.adoptData(decision.place);
      logger.warn({ place: decision.place }, 'adopted the data of an unmanaged etcd by moving it to data/');
      return { kind: 'done' };
    case 'take-back-data':
      await volume.restoreDiscardedData(decision.place);
      logger.warn({ place: decision.place }, 'moved the pre-restore data back to data/');
      return { kind: 'done' };
    case 'take-restored-data':
      return installRestoredData(deps, decision.source, signal);
    case 'install-snapshot':
      await volume.installSnapshot(decision.file);
      return { kind: 'done' };
    case 'commit-removal':
      await volume.commitLog();
      return { kind: 'done' };
    case 'delete-temporary-files':
      await volume.deleteTemporaryFiles();
      return { kind: 'done' };
    case 'prune-quarantine':
      logger.info(
        { pruned: await volume.pruneQuarantine(decision.keep) },
        'deleted old copies of etcd data from the quarantine directory',
      );
      return { kind: 'done' };
    default:
      return assertNever(decision);
  }
}

async function installRestoredData(
  { fetchRestored, volume, logger }: VolumeDecisionDeps,
  source: RestoredDataLocation,
  signal: AbortSignal,
): Promise<ActionResult> {
  const fetched = await fetchRestored(source, signal);
  if (fetched.kind === 'no-room') {
    return { kind: 'failed', reason: 'RestoreLacksRoom', why: fetched.why };
  }
  await volume.adoptData(fetched.place);
  logger.warn({ generation: source.generation }, 'installed the restored data');
  return { kind: 'done' };
}

/** `volume` is the mount path of the volume. */
type FetchOptions = DownloadOptions & { readonly volume: string };

type FetchRestoredResult =
  /** All files match the file list and are flushed to disk. */
  | { readonly kind: 'fetched'; readonly place: string }
  /** The volume has too little free space. Nothing was written. */
  | { readonly kind: 'no-room'; readonly why: string };

/**
 * Downloads the prepared files of a restored cluster to the member's volume, unless they are already there.
 * @throws Error if the download fails. The next call starts from the beginning, with the source recorded at that time.
 */
export async function fetchRestored(
  source: RestoredDataLocation,
  { volume, ...options }: FetchOptions,
  signal: AbortSignal,
): Promise<FetchRestoredResult> {
  const { listSha256 } = source;
  if ((await findDownload(volume))?.listSha256 !== listSha256) {
    await discardDownload(volume);
    const why = await downloadDataDirectory(source, join(volume, PARTIAL_PLACE), options, signal);
    if (why !== undefined) {
      return { kind: 'no-room', why };
    }
    await completeDownload(volume, listSha256);
  }
  return { kind: 'fetched', place: downloadPlaceOf(listSha256) };
}
