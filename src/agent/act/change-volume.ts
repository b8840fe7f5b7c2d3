import type { VolumeStore } from '../../adapters/volume/volume-store.ts';
import { assertNever } from '../../model/assert-never.ts';
import type { DecisionOf } from '../../model/decision.ts';
import type { RestoreSource } from '../../model/restore-source.ts';
import type { Log } from '../../runtime/logger.ts';
import type { Performed } from './action-result.ts';
import type { Fetched } from './fetch-restored.ts';

export type ChangeVolumeDeps = {
  readonly volume: VolumeStore;
  /** Puts the files of a restored cluster on the volume, whole or not at all. */
  readonly fetchRestored: (source: RestoreSource, signal: AbortSignal) => Promise<Fetched>;
  readonly logger: Log;
};

type Change = DecisionOf<
  | 'write-marker'
  | 'set-data-aside'
  | 'take-in-data'
  | 'take-back-data'
  | 'take-restored-data'
  | 'prune-quarantine'
>;

/** Carries out a decision about what lies on the volume. @throws {VolumeUnwritableError} */
export async function changeVolume(
  deps: ChangeVolumeDeps,
  decision: Change,
  signal: AbortSignal,
): Promise<Performed> {
  const { volume, logger } = deps;
  switch (decision.kind) {
    case 'write-marker':
      await volume.writeMarker(decision.marker);
      return { kind: 'done' };
    case 'set-data-aside': {
      const { reason, message, place, generation } = decision;
      logger.warn({ place: await volume.setDataAside(reason, message, place, generation) }, 'data set aside');
      return { kind: 'done' };
    }
    case 'take-in-data':
      await volume.takeInData(decision.place);
      logger.warn({ place: decision.place }, 'data of a plain etcd moved to data/');
      return { kind: 'done' };
    case 'take-back-data':
      await volume.takeBackData(decision.place);
      logger.warn({ place: decision.place }, 'data from before the restore moved back to data/');
      return { kind: 'done' };
    case 'take-restored-data':
      return takeRestored(deps, decision.source, signal);
    case 'prune-quarantine':
      logger.info({ pruned: await volume.pruneQuarantine(decision.keep) }, 'quarantine pruned');
      return { kind: 'done' };
    default:
      return assertNever(decision);
  }
}

async function takeRestored(
  { fetchRestored, volume, logger }: ChangeVolumeDeps,
  source: RestoreSource,
  signal: AbortSignal,
): Promise<Performed> {
  const fetched = await fetchRestored(source, signal);
  if (fetched.kind === 'no-room') {
    return { kind: 'failed', reason: 'RestoreLacksRoom', why: fetched.why };
  }
  await volume.takeInData(fetched.place);
  logger.warn({ generation: source.generation }, 'data of a backup taken');
  return { kind: 'done' };
}
