/** The implementation of `quorate recover`. */
import type { Command } from 'commander';
import type { Survivor } from '../../model/surviving-member.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { isInstallProblem } from '../install/etcd-binaries.ts';
import { pathsOf } from '../local/cluster-paths-and-addresses.ts';
import { assertRecoverable, localClusterFacts } from '../local/cluster-state-for-restore.ts';
import { desiredSizeOf } from '../local/fake-api-state.ts';
import { formationAccess } from '../local/formation-config-map-client.ts';
import { checkEtcdVersion, openExisting } from '../local/load-or-initialize-cluster-state.ts';
import {
  type RestoreDataTarget,
  readState,
  restoreData,
  rollBackAbandonedRestore,
} from '../local/restore-local-cluster.ts';
import { buildLocalDataFromSurvivor } from './build-restored-data-directory.ts';
import { ensureEtcd } from './ensure-etcd.ts';
import { stateFolderOf } from './state-folder.ts';
import { memberControls } from './stop-and-start-members.ts';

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
