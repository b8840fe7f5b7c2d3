/** A cluster whose members each have their own disk that can fail. */

import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { pathsOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import { type FaultyDisk, mountFaultyDisk } from '../../support/faulty-disk.ts';
import { makeFolder, type Scenario, type ScenarioOptions, startCluster } from './cluster-fixture.ts';
import { killIfRunning } from './kill-at-each-step.ts';

export type ScenarioOnDisks = Scenario & {
  readonly disk: (ordinal: number) => FaultyDisk;
  /** Kills both processes of these members, and discards their unsynced writes. */
  readonly cutPower: (...ordinals: readonly number[]) => void;
};

/** Starts a cluster with `disks` disks, by default one for each member. */
export async function startClusterOnDisks(
  t: TestContext,
  { disks: count, commitSeconds, ...options }: ScenarioOptions & { disks?: number; commitSeconds?: number },
): Promise<ScenarioOnDisks> {
  const folder = makeFolder();
  const disks = Array.from({ length: count ?? options.size }, () => mountFaultyDisk(t, commitSeconds));
  const disk = (ordinal: number) => disks[ordinal] ?? assert.fail(`member ${ordinal} has no disk`);
  mkdirSync(pathsOf(folder).volumes, { recursive: true });
  for (const [ordinal, { path }] of disks.entries()) {
    symlinkSync(path, pathsOf(folder).volumeOf(ordinal));
  }

  const scenario = await startCluster(t, { ...options, folder });
  // The kubelet runs in this process, so it cannot restart a container before this function returns.
  const cutPower = (...ordinals: readonly number[]): void => {
    for (const ordinal of ordinals) {
      killIfRunning(scenario, ordinal, 'etcd');
      killIfRunning(scenario, ordinal, 'agent');
      scenario.journal.statuses.delete(ordinal);
    }
    for (const ordinal of ordinals) {
      disk(ordinal).cutPower();
    }
  };
  return { ...scenario, disk, cutPower };
}
