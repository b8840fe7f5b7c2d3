import type { EtcdVersion } from '../../model/etcd-version.ts';
import type { ProgressStream } from '../../runtime/terminal/progress-line.ts';
import type { EtcdBinaries, InstallProblem } from '../install/etcd-binaries.ts';
import { installEtcd } from '../install/find-etcd.ts';
import { installDeps } from '../install/install-deps.ts';
import { installProgress } from './install-progress.ts';

/**
 * Finds `version`, or installs it and shows the progress on `stream`. The caller must report a returned problem.
 * @throws the signal's reason if it is aborted
 */
export async function ensureEtcd(
  version: EtcdVersion,
  stream: ProgressStream,
  signal: AbortSignal,
): Promise<EtcdBinaries | InstallProblem> {
  const progress = installProgress(stream, process.env);
  try {
    return await installEtcd(version, installDeps(process.env, progress.report), signal);
  } finally {
    progress.stop();
  }
}
