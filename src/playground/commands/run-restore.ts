/** The implementation of `quorate restore` and `quorate recover`, which replace the data of the local cluster. */
import { statSync } from 'node:fs';
import type { Command } from 'commander';
import { openStore } from '../../adapters/backup-store/open-store.ts';
import { parseStoreUrl } from '../../adapters/backup-store/parse-store-url.ts';
import type { StoreSettings } from '../../adapters/backup-store/store-settings.ts';
import { folderOf } from '../../backup-catalog/backup-names.ts';
import type { Survivor } from '../../model/surviving-member.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { isInstallProblem } from '../install/etcd-binaries.ts';
import { pathsOf } from '../local/cluster-paths-and-addresses.ts';
import { assertRecoverable, formationAccess, localClusterFacts } from '../local/cluster-state-for-restore.ts';
import { desiredSizeOf } from '../local/fake-api-state.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import {
  type BuiltRevision,
  type RestoreDataDeps,
  type RestoreDataTarget,
  readState,
  restoreData,
  rollBackAbandonedRestore,
} from '../local/restore-local-cluster.ts';
import { checkEtcdVersion, openExisting, openState } from '../local/state-directory.ts';
import { parseBackupLocation } from './backup-location.ts';
import {
  type BackupPick,
  buildLocalData,
  buildLocalDataFromSurvivor,
} from './build-restored-data-directory.ts';
import { stopLocalCluster } from './run-down.ts';
import { ensureEtcd } from './run-etcd-install.ts';
import { runUp, type UpArguments } from './run-up.ts';
import { stateFolderOf } from './state-folder.ts';

export type RestoreArguments = {
  readonly revision?: number;
  /** In milliseconds since the epoch. */
  readonly time?: number;
  readonly history?: string;
  readonly skipHashCheck?: boolean;
  readonly state?: string;
  readonly output: OutputFormat;
};

/**
 * Restores the cluster and returns the exit code.
 * @throws if the backup is unusable, in which case the cluster is unchanged
 */
export async function runRestore(text: string, options: RestoreArguments, command: Command): Promise<number> {
  const { revision, time, history } = options;
  const isPointInTime = revision !== undefined || time !== undefined || history !== undefined;
  const backup = parseBackupLocation(text, process.env);
  const settings = isPointInTime ? parseStoreUrl(text, process.env) : backup?.settings;
  if (settings === undefined) {
    command.error(`"${text}" is not a valid backup location; specify a file path or s3://BUCKET/NAME`, {
      exitCode: EXIT.usage,
    });
  }
  if (!isPointInTime && statSync(text, { throwIfNoEntry: false })?.isDirectory() === true) {
    command.error(
      `"${text}" is a directory; specify the point in time to restore with --revision or --time`,
      {
        exitCode: EXIT.usage,
      },
    );
  }
  const folder = stateFolderOf(options.state, process.env);
  const pickFor = (cluster: string): BackupPick =>
    isPointInTime || backup === undefined
      ? {
          kind: 'newest',
          folder: folderOf({ namespace: null, name: cluster }),
          ...(revision === undefined ? {} : { untilRevision: revision }),
          ...(time === undefined ? {} : { untilMs: time }),
          ...(history === undefined ? {} : { history }),
        }
      : { kind: 'named', name: backup.file };
  const isRestored = await interruptible((signal) =>
    restore(
      folder,
      { settings, pickFor, skipsHashCheck: options.skipHashCheck === true },
      memberControls(folder, options, command, signal),
      signal,
    ),
  );
  return isRestored ? EXIT.ok : EXIT.failure;
}

type RestoreInput = {
  readonly settings: StoreSettings;
  readonly pickFor: (cluster: string) => BackupPick;
  readonly skipsHashCheck: boolean;
};

async function restore(
  folder: string,
  { settings, pickFor, skipsHashCheck }: RestoreInput,
  controls: Pick<RestoreDataDeps, 'stop' | 'start'>,
  signal: AbortSignal,
): Promise<boolean> {
  const { file } = openState(pathsOf(folder), {}, Date.now());
  const version = checkEtcdVersion(file.etcdVersion);
  const etcd = await ensureEtcd(version, process.stderr, signal);
  if (isInstallProblem(etcd)) {
    process.stderr.write(`quorate restore: ${etcd.code}: ${etcd.message}\n`);
    return false;
  }
  const store = await openStore(settings);
  try {
    const build = async (data: RestoreDataTarget): Promise<BuiltRevision> => {
      const built = await buildLocalData(
        { store, version, etcd, skipsHashCheck },
        pickFor(file.name),
        data,
        signal,
      );
      process.stderr.write(`Prepared the data at revision ${built.revision}.\n`);
      for (const remark of built.remarks) {
        process.stderr.write(`${remark}\n`);
      }
      return built;
    };
    await restoreData(folder, { kind: 'Replace', build, ...controls }, signal);
    return true;
  } finally {
    await store.close();
  }
}

export type RecoverArguments = { readonly state?: string; readonly output: OutputFormat };

/**
 * Recovers the cluster and returns the exit code.
 * @throws LocalClusterError if the cluster cannot be recovered, in which case its data is unchanged
 */
export function runRecover(options: RecoverArguments, command: Command): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  return interruptible(async (signal) => {
    const paths = pathsOf(folder);
    const { file, api } = openExisting(paths);
    await rollBackAbandonedRestore(folder);
    const { stored } = await readState(formationAccess(folder));
    assertRecoverable(await localClusterFacts(folder, stored, 'old'), desiredSizeOf(api));
    const version = checkEtcdVersion(file.etcdVersion);
    const etcd = await ensureEtcd(version, process.stderr, signal);
    if (isInstallProblem(etcd)) {
      process.stderr.write(`quorate recover: ${etcd.code}: ${etcd.message}\n`);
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
    await restoreData(
      folder,
      { kind: 'Survivor', build, ...memberControls(folder, options, command, signal) },
      signal,
    );
    return EXIT.ok;
  });
}

function textOf({ name, last }: Survivor): string {
  return last !== undefined && 'index' in last
    ? `${name}: the raft log ends at index ${last.index}, term ${last.term}\n`
    : `${name}: the raft log cannot be read (${last?.unreadable})\n`;
}

/** Returns the functions with which a restore stops and starts the members, like `quorate down` and `quorate up`. */
function memberControls(
  folder: string,
  options: Pick<UpArguments, 'state' | 'output'>,
  command: Command,
  signal: AbortSignal,
): Pick<RestoreDataDeps, 'stop' | 'start'> {
  return {
    stop: async () => void (await stopLocalCluster(folder, signal)),
    start: async () => {
      if ((await runUp({ ...options, foreground: false }, command)) !== EXIT.ok) {
        throw new LocalClusterError(
          'RESTORE_FAILED',
          'the members did not start; run `quorate status` for details',
        );
      }
    },
  };
}
