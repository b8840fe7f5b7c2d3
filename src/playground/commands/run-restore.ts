/** The implementation of `quorate restore` and `quorate recover`, which replace the data of the local cluster. */

import { statSync } from 'node:fs';
import type { Command } from 'commander';
import { openStore } from '../../adapters/backup-store/open-store.ts';
import { parseStoreUrl } from '../../adapters/backup-store/parse-store-url.ts';
import { folderOf } from '../../backup-catalog/backup-names.ts';
import type { Survivor } from '../../model/surviving-member.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { abortOnInterrupt } from '../../runtime/terminal/abort-on-interrupt.ts';
import { pathsOf } from '../local/cluster-paths-and-addresses.ts';
import { assertRecoverable, localClusterFacts } from '../local/cluster-state-for-restore.ts';
import { desiredSizeOf } from '../local/fake-api-state.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import {
  type BuiltRevision,
  type RestoreDataDeps,
  type RestoreDataTarget,
  readState,
  restoreLocalCluster,
  rollBackAbandonedRestore,
} from '../local/restore-local-cluster.ts';
import { checkEtcdVersion, openExisting, openState } from '../local/state-directory.ts';
import { parseBackupLocation } from './backup-location.ts';
import {
  buildLocalData,
  buildLocalDataFromSurvivor,
  type LocalBackupPick,
} from './build-restored-data-directory.ts';
import { stopLocalCluster } from './run-down.ts';
import { etcdForCommand } from './run-etcd-install.ts';
import { runUp } from './run-up.ts';
import { type ClusterArguments, stateFolderOf } from './state-folder.ts';

export type LocalRestoreArguments = ClusterArguments & {
  readonly revision?: number;
  /** In milliseconds since the epoch. */
  readonly time?: number;
  readonly history?: string;
  readonly skipHashCheck?: boolean;
};

/**
 * Restores the cluster and returns the exit code.
 * @throws if the backup is unusable, in which case the cluster is unchanged
 */
export async function runRestore(
  text: string,
  options: LocalRestoreArguments,
  command: Command,
): Promise<number> {
  const { revision, time, history } = options;
  const isPointInTime = revision !== undefined || time !== undefined || history !== undefined;
  const backup = parseBackupLocation(text, process.env);
  const settings = isPointInTime ? parseStoreUrl(text, process.env) : backup?.settings;
  if (settings === undefined) {
    command.error(`"${text}" is not a valid backup location; specify a file path or s3://BUCKET/NAME`);
  }
  if (!isPointInTime && statSync(text, { throwIfNoEntry: false })?.isDirectory() === true) {
    command.error(`"${text}" is a directory; specify the point in time to restore with --revision or --time`);
  }

  const folder = stateFolderOf(options.state, process.env);
  return abortOnInterrupt(async (signal) => {
    const { file } = openState(pathsOf(folder), {}, Date.now());
    const version = checkEtcdVersion(file.etcdVersion);
    const etcd = await etcdForCommand('restore', version, signal);
    if (etcd === undefined) {
      return EXIT.failure;
    }

    const pick: LocalBackupPick =
      isPointInTime || backup === undefined
        ? pointInTimeOf(file.name, options)
        : { kind: 'named', name: backup.file };
    const store = await openStore(settings);
    try {
      const source = { store, version, etcd, skipsHashCheck: options.skipHashCheck === true };
      const build = async (data: RestoreDataTarget): Promise<BuiltRevision> => {
        const built = await buildLocalData(source, pick, data, signal);
        for (const line of [`Prepared the data at revision ${built.revision}.`, ...built.remarks]) {
          process.stderr.write(`${line}\n`);
        }
        return built;
      };
      await replaceData({ kind: 'Replace', build }, options, command, signal);
      return EXIT.ok;
    } finally {
      await store.close();
    }
  });
}

function pointInTimeOf(cluster: string, { revision, time, history }: LocalRestoreArguments): LocalBackupPick {
  return {
    kind: 'newest',
    folder: folderOf({ namespace: null, name: cluster }),
    ...(revision === undefined ? {} : { untilRevision: revision }),
    ...(time === undefined ? {} : { untilMs: time }),
    ...(history === undefined ? {} : { history }),
  };
}

/**
 * Recovers the cluster and returns the exit code.
 * @throws LocalClusterError if the cluster cannot be recovered, in which case its data is unchanged
 */
export function runRecover(options: ClusterArguments, command: Command): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  return abortOnInterrupt(async (signal) => {
    const paths = pathsOf(folder);
    const { file, api } = openExisting(paths);
    await rollBackAbandonedRestore(folder);
    const { stored } = readState(folder);
    assertRecoverable(await localClusterFacts(folder, stored, 'old'), desiredSizeOf(api));
    const version = checkEtcdVersion(file.etcdVersion);
    const etcd = await etcdForCommand('recover', version, signal);
    if (etcd === undefined) {
      return EXIT.failure;
    }
    const build = async (data: RestoreDataTarget, ordinal: number) => {
      const { survivors } = await localClusterFacts(folder, stored, 'stopped');
      const chosen = `Recovering from ${data.memberName}, which has the newest raft log.\n`;
      process.stderr.write(`${survivors.map(textOf).join('')}${chosen}`);
      const source = { dataDirectory: paths.dataOf(ordinal), maxLearners: stored.formation.maxLearners };
      const revision = await buildLocalDataFromSurvivor(etcd, version, source, data, signal);
      process.stderr.write(`Prepared the data at revision ${revision}.\n`);
      return { revision };
    };
    await replaceData({ kind: 'Survivor', build }, options, command, signal);
    return EXIT.ok;
  });
}

function textOf({ name, last }: Survivor): string {
  return last !== undefined && 'index' in last
    ? `${name}: the raft log ends at index ${last.index}, term ${last.term}\n`
    : `${name}: the raft log cannot be read (${last?.unreadable})\n`;
}

/** Runs a restore that stops and starts the members like `quorate down` and `quorate up`. */
function replaceData(
  source: Pick<RestoreDataDeps, 'kind' | 'build'>,
  options: ClusterArguments,
  command: Command,
  signal: AbortSignal,
): Promise<void> {
  const folder = stateFolderOf(options.state, process.env);
  const stop = async (): Promise<void> => void (await stopLocalCluster(folder, signal));
  const start = async (): Promise<void> => {
    if ((await runUp({ ...options, foreground: false }, command)) !== EXIT.ok) {
      throw new LocalClusterError(
        'RESTORE_FAILED',
        'the members did not start; run `quorate status` for details',
      );
    }
  };
  return restoreLocalCluster(folder, { ...source, stop, start }, signal);
}
