/** Stores what becomes of a demo's cluster, as `quorate backup --continuous` does, and brings any moment of it back. */

import { join } from 'node:path';
import { openStore } from '../../adapters/storage/open-store.ts';
import { folderOf } from '../../catalog/backup-names.ts';
import { afterNews, NO_ARCHIVE } from '../../jobs/archive/archive-state.ts';
import type { ArchiveNews } from '../../jobs/archive/record-changes.ts';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import type { Recording } from '../demo/recording.ts';
import { unlessAborted } from '../demo/unless-aborted.ts';
import type { EtcdBinaries } from '../install/etcd-binaries.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { buildLocalData } from './build-local-data.ts';
import { recordLocalCluster } from './record-local-cluster.ts';

/** Whoever looks at a tour does not want to wait for the last changes. */
const MAX_LAG_MS = 1_000;

/** Beside the cluster's own things in its state folder. */
const BACKUPS = 'backups';

/** Begins at once with the cluster that runs in `folder`. */
export function startRecording(folder: string, version: EtcdVersion, etcd: EtcdBinaries): Recording {
  const stopping = new AbortController();
  const { signal } = stopping;
  const begun = Promise.withResolvers<bigint>();
  let state = NO_ARCHIVE;
  let news = Promise.withResolvers<void>();
  const onNews = (each: ArchiveNews): void => {
    state = afterNews(state, each);
    if (each.kind === 'follows') {
      begun.resolve(state.newestRevision ?? 0n);
    }
    news.resolve();
    news = Promise.withResolvers();
  };
  const opened = openStore({ kind: 'folder', folder: join(folder, BACKUPS) });
  const named = fetchSnapshot(folder, signal).then(({ name }) => name);
  const running = Promise.all([opened, named]).then(([store, name]) =>
    recordLocalCluster({ folder, name, store, maxLagMs: MAX_LAG_MS, onNews }, signal),
  );
  running.catch(begun.reject);
  return {
    begun: begun.promise,
    dataAt: async (revision, wish, given) => {
      while ((state.newestRevision ?? 0n) < revision) {
        signal.throwIfAborted();
        await unlessAborted(Promise.race([news.promise, running]), given);
      }
      const pick = {
        kind: 'newest',
        folder: folderOf({ namespace: null, name: await named }),
        untilRevision: Number(revision),
      } as const;
      await buildLocalData({ store: await opened, version, etcd }, pick, wish, given);
    },
    stop: async () => {
      stopping.abort();
      await running.catch(() => undefined);
      await (await opened).close();
    },
  };
}
