import type { TestContext } from 'node:test';
import type { RevisionHistory } from '../../../src/backup-catalog/backup-revision-history.ts';
import { rangesOf } from '../../../src/backup-catalog/restorable-ranges.ts';
import { BackupWorld } from './backup-world.ts';

export async function aRunningArchive(
  t: TestContext,
  prepare: (world: BackupWorld) => unknown = () => {},
): Promise<BackupWorld> {
  const world = new BackupWorld();
  t.after(() => world.stopArchive().catch(() => undefined));
  await prepare(world);
  await world.startArchive();
  return world;
}

/** Returns each history as `ID: FIRST-LAST …`, and the number of snapshots. */
export async function stored(world: BackupWorld): Promise<readonly (string | number)[]> {
  const histories = await world.histories();
  const ranges = (history: RevisionHistory) =>
    rangesOf(history).map(({ first, last }) => `${first.revision}-${last.revision}`);
  return [
    ...histories.map((each) => `${each.id}: ${ranges(each).join(' ')}`).toSorted(),
    histories.flatMap(({ snapshots }) => snapshots).length,
  ];
}
