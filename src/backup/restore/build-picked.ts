import type { BackupPick } from '../../resources/restore/restore-order.ts';
import { storedHistories } from '../archive/stored-history.ts';
import { buildData, type DataWish } from './build-data.ts';
import { type BuildDataAtDeps, type BuiltData, buildDataAt } from './build-data-at.ts';
import { pickBackup } from './pick-backup.ts';
import { resolvePick } from './resolve-pick.ts';
import { newestPointOf, type PointWish } from './restore-point.ts';

/**
 * Makes the data that `pick` asks for: that of a backup; or, where all changes were stored, exactly that of the revision or
 * the time, and of the last moment there is unless one was asked for. @throws whatever `pickBackup`, `buildData` and `buildDataAt` throw
 */
export async function buildPicked(
  deps: BuildDataAtDeps,
  requested: BackupPick,
  wish: DataWish,
  workFolder: string,
  signal: AbortSignal,
): Promise<BuiltData> {
  const pick = await resolvePick(deps.store, requested, signal);
  if (pick.kind === 'newest') {
    const histories = await storedHistories(deps.store, pick.folder, signal);
    const point = pointIn(pick) ?? newestPointOf(histories);
    if (point !== undefined && histories.some(({ segments }) => segments.length > 0)) {
      return buildDataAt(deps, histories, point, wish, workFolder, signal);
    }
  }
  const manifest = await pickBackup(deps.store, pick, signal);
  await buildData(deps, manifest, wish, workFolder, signal);
  return { manifest, revision: BigInt(manifest.etcd.revision) };
}

/** A time that is yet to come asks for all there is. */
function pointIn(pick: Extract<BackupPick, { kind: 'newest' }>): PointWish | undefined {
  if (pick.untilRevision !== undefined) {
    return { revision: BigInt(pick.untilRevision) };
  }
  return pick.untilMs === undefined || pick.untilMs > Date.now() ? undefined : { timeMs: pick.untilMs };
}
