/** Finds the etcd binaries in another container of the Pod (`src/resources/backup/job-pod.ts`). */
import { access, readdir, readFile, readlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { GATE_PATH } from '../../resources/container-paths.ts';
import { pause } from '../../runtime/abort-signals.ts';

/** Paths of `etcd` and `etcdutl`. */
export type EtcdBinaryPaths = { readonly etcd: string; readonly etcdutl: string };

/** The container that provides the binaries is not running, or its files are not accessible. */
class EtcdProgramsMissingError extends Error {
  readonly code = 'ETCD_PROGRAMS_MISSING';
}

/** If the containers start in parallel, the etcd image might still have to be pulled. */
const WAIT_MS_MAX = 5 * 60_000;
const POLL_MS = 200;

/** Waits for the etcd container, and returns the paths of its binaries. @throws EtcdProgramsMissingError */
export async function findEtcdContainerBinaries(signal: AbortSignal): Promise<EtcdBinaryPaths> {
  for (let waitedMs = 0; waitedMs < WAIT_MS_MAX && !signal.aborted; waitedMs += POLL_MS) {
    for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
      if (await isEtcdContainerProcess(`/proc/${pid}`)) {
        return binariesOf(`/proc/${pid}`);
      }
    }
    await pause(POLL_MS, signal);
  }
  throw new EtcdProgramsMissingError(
    'the container "etcd" of this Pod, which provides the etcd binaries, is not running; check why that container does not start',
  );
}

async function isEtcdContainerProcess(folder: string): Promise<boolean> {
  // A process can exit while it is being inspected.
  const [program = '', ...args] = (await readFile(join(folder, 'cmdline'), 'utf8').catch(() => '')).split(
    '\0',
  );
  return basename(program) === 'etcd' && args.includes(`--config-file=${GATE_PATH}`);
}

async function binariesOf(folder: string): Promise<EtcdBinaryPaths> {
  try {
    const etcd = join(folder, 'root', await readlink(join(folder, 'exe')));
    const etcdutl = join(dirname(etcd), 'etcdutl');
    await access(etcdutl);
    return { etcd, etcdutl };
  } catch (error) {
    throw new EtcdProgramsMissingError(
      `cannot access the files of the container "etcd" (${error instanceof Error ? error.message : error}); allow the containers of this Pod to access each other's files, or use an image that has etcdutl in the same directory as etcd`,
    );
  }
}
