/** The implementation of `quorate backup`, with and without `--continuous`. */

import type { Command } from 'commander';
import { openStore } from '../../adapters/backup-store/open-store.ts';
import { parseStoreUrl } from '../../adapters/backup-store/parse-store-url.ts';
import { openBackupApis } from '../../adapters/etcd/etcd3-connect-for-backups.ts';
import { takeBackup } from '../../jobs/backup/take-backup.ts';
import type { ArchiveNotification } from '../../jobs/continuous-backup/continuous-backup-loop.ts';
import {
  applyArchiveNotification,
  NO_ARCHIVE,
} from '../../jobs/continuous-backup/continuous-backup-state.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { abortOnInterrupt } from '../../runtime/terminal/abort-on-interrupt.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { backUpClusterContinuously } from './back-up-cluster-continuously.ts';
import { parseBackupLocation } from './backup-location.ts';
import { type ClusterArguments, stateFlagOf, stateFolderOf } from './state-folder.ts';
import { statusReportOf } from './status-report.ts';

export type LocalBackupArguments = ClusterArguments & { readonly continuous?: boolean };

/**
 * Takes the backup and returns the exit code.
 * @throws LocalClusterError if no cluster is running; any error from the store or a member
 */
export function runBackup(text: string, options: LocalBackupArguments, command: Command): Promise<number> {
  const location = parseBackupLocation(text, process.env);
  if (location === undefined) {
    command.error(`"${text}" is not a valid backup location; specify a file path or s3://BUCKET/NAME`);
  }

  return abortOnInterrupt(async (signal) => {
    const folder = stateFolderOf(options.state, process.env);
    const { name, endpoints } = statusReportOf(await fetchSnapshot(folder, signal));
    const apis = openBackupApis();
    const store = await openStore(location.settings);

    try {
      const isFile = location.settings.kind === 'folder';
      const manifest = await takeBackup(
        {
          ...apis,
          store,
          key: undefined,
          compression: isFile ? 'none' : 'zstd',
          nameOf: () => location.name,
          onMember: () => {},
          onProgress: () => {},
          nowMs: Date.now,
        },
        { name, namespace: null, uid: null, generation: 1, schedule: null, clientUrls: endpoints },
        signal,
      );

      const { stored, etcd } = manifest;
      const restore = `quorate restore ${text}${stateFlagOf(options.state)}`;
      printResult(
        options.output,
        { place: store.place, ...manifest },
        `Backed up revision ${etcd.revision} to ${stored.name} (${stored.bytes} bytes), and verified it by reading it back.\nTo restore it, run: ${restore}\n`,
      );
      return EXIT.ok;
    } finally {
      apis.close();
      await store.close();
    }
  });
}

/** The same as the default in the API. */
const MAX_LAG_MS = 10_000;

/**
 * Archives changes until Ctrl-C, and returns the exit code.
 * @throws LocalClusterError if no cluster is running; StoreError
 */
export function runContinuousBackup(
  text: string,
  options: LocalBackupArguments,
  command: Command,
): Promise<number> {
  const settings = parseStoreUrl(text, process.env);
  if (settings === undefined) {
    command.error(
      `"${text}" is not a valid location for a continuous backup; specify a directory or s3://BUCKET/PATH`,
    );
  }

  return abortOnInterrupt(async (signal) => {
    const folder = stateFolderOf(options.state, process.env);
    // This fails early if no cluster is running.
    const { name } = await fetchSnapshot(folder, signal);
    const store = await openStore(settings);

    let state = NO_ARCHIVE;
    try {
      const onNotification = (notification: ArchiveNotification): void => {
        state = applyArchiveNotification(state, notification);
        const line = lineOf(notification);
        if (line !== undefined) {
          process.stderr.write(`${line}\n`);
        }
      };
      await backUpClusterContinuously({ folder, name, store, maxLagMs: MAX_LAG_MS, onNotification }, signal);
    } finally {
      await store.close();
    }

    const revision = Number(state.newestRevision ?? 0n);
    const restore = `quorate restore ${text} --revision ${revision}${stateFlagOf(options.state)}`;
    printResult(
      options.output,
      { place: store.place, revision, segments: state.segments },
      `Archived all changes up to revision ${revision}.\nYou can restore any archived revision. To restore the latest, run: ${restore}\n`,
    );
    return EXIT.ok;
  });
}

/** Returns the line to print for a notification, or undefined for routine notifications. */
function lineOf(notification: ArchiveNotification): string | undefined {
  switch (notification.kind) {
    case 'follows':
      return `Archiving every change from ${notification.member.clientUrl}. Press Ctrl-C to stop.`;
    case 'gap':
      return `The changes after revision ${notification.after} and before revision ${notification.before} were not archived, and cannot be restored.`;
    case 'needs-snapshot':
      return `Taking a snapshot, because ${notification.why}.`;
    case 'interrupted':
      return `The continuous backup was interrupted: ${notification.why}. Retrying.`;
    case 'upkeep-failed':
      return `Failed to take or delete a snapshot, or to update the index: ${notification.why}. Changes are still archived.`;
    default:
      return undefined;
  }
}
