/** What `quorate backup --continuous` does once its command line is read. */

import type { Command } from 'commander';
import { openStore } from '../../adapters/storage/open-store.ts';
import { storeOfUrl } from '../../adapters/storage/store-of-url.ts';
import { afterNews, NO_ARCHIVE } from '../../jobs/archive/archive-state.ts';
import type { ArchiveNews } from '../../jobs/archive/record-changes.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/interruptible.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { recordLocalCluster } from './record-local-cluster.ts';
import type { BackupArguments } from './run-backup.ts';
import { stateFlagOf, stateFolderOf } from './state-folder.ts';
import { statusReportOf } from './status-report.ts';

/** As the API's default. */
const MAX_LAG_MS = 10_000;

/** Gives the exit code after Ctrl-C. @throws LocalClusterError where no cluster runs; StoreError */
export function runContinuousBackup(
  text: string,
  options: BackupArguments,
  command: Command,
): Promise<number> {
  const settings = storeOfUrl(text, process.env);
  if (settings === undefined) {
    command.error(`"${text}" is no place for changes; give a folder, or s3://BUCKET/PATH`, {
      exitCode: EXIT.usage,
    });
  }
  return interruptible(async (signal) => {
    const folder = stateFolderOf(options.state, process.env);
    // Tells at once where there is no cluster.
    const { name } = statusReportOf(await fetchSnapshot(folder, signal));
    const store = await openStore(settings);
    let state = NO_ARCHIVE;
    try {
      const onNews = (news: ArchiveNews): void => {
        state = afterNews(state, news);
        const line = lineOf(news);
        if (line !== undefined) {
          process.stderr.write(`${line}\n`);
        }
      };
      await recordLocalCluster({ folder, name, store, maxLagMs: MAX_LAG_MS, onNews }, signal);
    } finally {
      await store.close();
    }
    const revision = Number(state.newestRevision ?? 0n);
    const restore = `quorate restore ${text} --revision ${revision}${stateFlagOf(options.state)}`;
    printResult(
      options.output,
      { place: store.place, revision, segments: state.segments },
      `All changes up to revision ${revision} are stored.\nBring any of them back, such as the last one, with: ${restore}\n`,
    );
    return EXIT.ok;
  });
}

/** Undefined for what happens all the time. */
function lineOf(news: ArchiveNews): string | undefined {
  switch (news.kind) {
    case 'follows':
      return `Every change is stored as it comes, from ${news.member.clientUrl}; Ctrl-C ends it.`;
    case 'gap':
      return `What happened after revision ${news.after} and before ${news.before} was not archived, and cannot be restored.`;
    case 'needs-snapshot':
      return `Taking a snapshot, because ${news.why}.`;
    case 'interrupted':
      return `Interrupted, and tried again: ${news.why}.`;
    default:
      return undefined;
  }
}
