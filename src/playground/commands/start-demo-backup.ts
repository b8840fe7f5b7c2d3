/**
 * Runs a continuous backup of the demo cluster, like `quorate backup --continuous`, and restores any revision from it.
 */

import { join } from 'node:path';
import { openStore } from '../../adapters/backup-store/open-store.ts';
import { folderOf } from '../../backup-catalog/backup-names.ts';
import type { ArchiveNotification } from '../../jobs/continuous-backup/continuous-backup-loop.ts';
import {
  applyArchiveNotification,
  NO_ARCHIVE,
} from '../../jobs/continuous-backup/continuous-backup-state.ts';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import { unlessAborted } from '../../runtime/abort-signals.ts';
import type { DemoBackup } from '../demo/demo-backup.ts';
import type { EtcdBinaries } from '../install/etcd-binaries.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { archiveLocalCluster } from './back-up-cluster-continuously.ts';
import { buildLocalData } from './build-restored-data-directory.ts';

/** Short, so that the demo does not pause while the last changes are archived. */
const MAX_LAG_MS = 1_000;

/** The subdirectory of the cluster's state directory that contains the backup. */
const BACKUPS = 'backups';

/** Immediately starts a continuous backup of the cluster that is running in `folder`. */
export function startDemoBackup(folder: string, version: EtcdVersion, etcd: EtcdBinaries): DemoBackup {
  const stopping = new AbortController();
  const { signal } = stopping;
  const begun = Promise.withResolvers<bigint>();
  let state = NO_ARCHIVE;
  let nextNotification = Promise.withResolvers<void>();
  const onNotification = (each: ArchiveNotification): void => {
    state = applyArchiveNotification(state, each);
    if (each.kind === 'follows') {
      begun.resolve(state.newestRevision ?? 0n);
    }
    nextNotification.resolve();
    nextNotification = Promise.withResolvers();
  };
  const opened = openStore({ kind: 'folder', folder: join(folder, BACKUPS) });
  const named = fetchSnapshot(folder, signal).then(({ name }) => name);
  const running = Promise.all([opened, named]).then(([store, name]) =>
    archiveLocalCluster({ folder, name, store, maxLagMs: MAX_LAG_MS, onNotification }, signal),
  );
  running.catch(begun.reject);
  return {
    begun: begun.promise,
    dataAt: async (revision, target, callSignal) => {
      while ((state.newestRevision ?? 0n) < revision) {
        signal.throwIfAborted();
        await unlessAborted(Promise.race([nextNotification.promise, running]), callSignal);
      }
      const pick = {
        kind: 'newest',
        folder: folderOf({ namespace: null, name: await named }),
        untilRevision: Number(revision),
      } as const;
      return buildLocalData({ store: await opened, version, etcd }, pick, target, callSignal);
    },
    stop: async () => {
      stopping.abort();
      await running.catch(() => undefined);
      await (await opened).close();
    },
  };
}
