/** The seed's download of restored data. */
import { tokenOf } from '../../src/model/cluster-formation-record.ts';
import { createRestoredData } from './foreign-cluster.ts';
import type { Pod } from './kube-state.ts';
import type { World } from './world.ts';

/** Puts the data on the volume of `pod`, next to `data/`, if the cluster is still forming. */
export function fetchBackup(world: World, { ordinal, volume }: Pod): void {
  const { record } = world.kube.api;
  if (record?.phase !== 'Forming') {
    throw new Error('no Job serves the restored data');
  }
  // An agent that was killed before it installed the data finds the earlier download.
  volume.fetched ??= createRestoredData(world, ordinal, tokenOf(record, record.seed.attempt));
}
